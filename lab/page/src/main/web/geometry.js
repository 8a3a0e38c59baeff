// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Computes the layout of the cluster diagram.

export const WIDTH = 600;
export const HEIGHT = 460;
export const SERVER_RADIUS = 48;
const MARGIN = 72;

/** Places the servers clockwise on a ring that fills the diagram, with the bucket in the middle. */
export function layOut(names) {
  const angles = names.map((_, i) => 2 * Math.PI * i / names.length);
  const stretch = (values, size) => {
    const [min, max] = [Math.min(...values), Math.max(...values)];
    return values.map(value => (max - min < .01 ? size / 2 : MARGIN + (value - min) / (max - min) * (size - 2 * MARGIN)));
  };
  const xs = stretch(angles.map(Math.sin), WIDTH);
  const ys = stretch(angles.map(angle => -Math.cos(angle)), HEIGHT);
  return {
    ...Object.fromEntries(names.map((name, i) => [name, {x: xs[i], y: ys[i]}])),
    client: {x: 50, y: 34},
    store: {x: names.length < 3 ? WIDTH - MARGIN : WIDTH / 2, y: ys.reduce((sum, y) => sum + y) / ys.length},
  };
}

/** Returns the point at the given fraction of the line between the edges of two nodes. */
export function between(from, to, fraction) {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const distance = SERVER_RADIUS + fraction * (length - 2 * SERVER_RADIUS);
  return {x: from.x + dx * distance, y: from.y + dy * distance};
}

export const translate = ({x, y}) => `translate(${x.toFixed(1)} ${y.toFixed(1)})`;

/** Returns the CSS class with the colour of a term. */
export const epochClass = epoch => (epoch ? `e${(epoch - 1) % 5 + 1}` : 'e0');
