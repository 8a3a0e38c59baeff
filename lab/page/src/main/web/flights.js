// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Draws the messages that are in flight.
import {keepingFocus, menuButton, set, svg} from './dom.js';
import {between, translate} from './geometry.js';
import {canChange} from './message-faults.js';

const CHARACTER_WIDTH = 8.6;

/** Returns the fraction of its path that a message has covered. Lost and delayed ones stop early. */
function progress({ms, travelMs, goneMs, lost}, nowMs) {
  const sent = (nowMs - ms) / travelMs;
  return lost ? Math.min(sent, .4) : Math.max(Math.min(sent, .5), 1 - (goneMs - nowMs) / travelMs);
}

/** Returns a labelled box with an arrowhead that points at the receiver. */
function shape({label, detail}, from, to) {
  if (!label) return [svg('circle', {r: 6})];
  const width = Math.max(label.length, detail?.length ?? 0) * CHARACTER_WIDTH + 18;
  const height = detail ? 42 : 26;
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const edge = Math.min(width / 2 / Math.abs(Math.cos(angle)), height / 2 / Math.abs(Math.sin(angle)));
  return [
    svg('path', {d: `M0-2H${edge + 9}v-6l13 8-13 8v-6H0z`, transform: `rotate(${angle * 180 / Math.PI})`}),
    svg('rect', {x: -width / 2, y: -height / 2, width, height, rx: 10}),
    svg('text', {y: detail ? -4 : 5}, label),
    svg('text', {y: 14, class: 'detail'}, detail ?? ''),
  ];
}

export class Flights {
  constructor(run, positions, onSelect) {
    Object.assign(this, {run, positions, onSelect, node: svg('g'), nodes: new Map()});
    this.trails = svg('path', {class: 'trail'}); // the client has no permanent links
  }

  /** Returns the messages to draw. If several overlap, prefers the latest non-heartbeat message. */
  visible(ms) {
    const isMinor = message => message.category === 'heartbeat';
    const shown = [];
    for (const message of this.run.inFlight(ms).reverse().sort((one, other) => isMinor(one) - isMinor(other))) {
      const isCovered = shown.some(other => other.from === message.from && other.to === message.to
        && Math.abs(progress(other, ms) - progress(message, ms)) < .25);
      if (!isCovered) shown.push(message);
    }
    return shown;
  }

  create(message) {
    const {from, to, label} = message;
    const node = svg('g', {}, ...shape(message, this.positions[from], this.positions[to]));
    if (canChange(this.run, message)) {
      set(menuButton(node, () => this.onSelect({message}, node)), {'aria-label': `${label || 'Reply'} from ${from} to ${to}`});
    }
    this.nodes.set(message, node);
    if (message.category === 'heartbeat') this.node.prepend(node); else this.node.append(node);
    return node;
  }

  draw(ms) {
    const visible = ms < this.run.violationMs ? this.visible(ms) : [];
    const point = name => `${this.positions[name].x} ${this.positions[name].y}`;
    set(this.trails, {d: visible.filter(({category}) => category === 'client').map(({from, to}) => `M${point(from)}L${point(to)}`).join('')});
    for (const [message, node] of this.nodes) {
      if (visible.includes(message)) continue;
      keepingFocus(this.node, () => node.remove());
      this.nodes.delete(message);
    }
    for (const message of visible) {
      const fraction = progress(message, ms);
      set(this.nodes.get(message) ?? this.create(message), {
        class: `message ${message.category}${message.lost && fraction >= .4 ? ' lost' : ''}`,
        transform: translate(between(this.positions[message.from], this.positions[message.to], fraction)),
      });
    }
  }
}
