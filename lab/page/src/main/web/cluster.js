// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Draws a cluster: servers, links, partitions, the client and the bucket.
import {menuButton, set, svg} from './dom.js';
import {Flights} from './flights.js';
import {HEIGHT, WIDTH, between, layOut, translate} from './geometry.js';
import {Server} from './server.js';

/** Returns the sets of servers that can reach each other, directly or through others. */
function sidesOf(run, ms) {
  let sides = [];
  for (const name of run.present(ms)) {
    const joined = sides.filter(side => side.some(other => run.linkState(name, other, ms) !== 'cut'));
    sides = [...sides.filter(side => !joined.includes(side)), [...joined.flat(), name].sort()];
  }
  return sides;
}

function client(position) {
  return svg('g', {class: 'outsider', transform: translate(position)},
    svg('rect', {x: -38, y: -22, width: 76, height: 44, rx: 6}), svg('path', {d: 'M-46 28h92'}), svg('text', {y: 5}, 'client'));
}

function bucket(position) {
  return svg('g', {class: 'outsider bucket', transform: translate(position)},
    svg('path', {d: 'M-42-28l9 58a33 9 0 0 0 66 0l9-58'}), svg('ellipse', {cy: -28, rx: 42, ry: 10}), svg('text', {y: 14}, 'bucket'));
}

export class Cluster {
  constructor(run, onSelect) {
    const positions = layOut(run.replicas);
    const store = run.protocol === 's3' ? ['store'] : [];
    Object.assign(this, {run, positions, sides: svg('g', {class: 'sides'})});
    this.servers = run.replicas.map(name => new Server(run, name, positions[name], onSelect));
    this.links = run.replicas.flatMap((from, i) => [...run.replicas.slice(i + 1), ...store].map(to => this.link(from, to, onSelect)));
    this.flights = new Flights(run, positions, onSelect);
    this.node = svg('svg', {class: 'cluster', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'group', 'aria-label': `${run.words.name} cluster`},
      this.sides, this.flights.trails, ...this.links.map(({node}) => node), client(positions.client), ...store.map(() => bucket(positions.store)),
      ...this.servers.map(({node}) => node), this.flights.node);
  }

  link(from, to, onSelect) {
    const [start, middle, end] = [0, .5, 1].map(fraction => between(this.positions[from], this.positions[to], fraction));
    const d = `M${start.x} ${start.y}L${end.x} ${end.y}`;
    const node = svg('g', {'data-target': `${from}-${to}`}, svg('path', {class: 'hit', d}), svg('path', {class: 'wire', d}),
      svg('path', {class: 'cross', d: 'M-7-7L7 7M7-7L-7 7', transform: translate(middle)}));
    return {from, to, node: menuButton(node, () => onSelect({from, to}, node))};
  }

  draw(ms, highlights) {
    for (const server of this.servers) server.draw(ms, highlights.includes(server.name));
    const ends = [...this.run.present(ms), 'store'];
    for (const {from, to, node} of this.links) {
      const state = ends.includes(from) && ends.includes(to) ? this.run.linkState(from, to, ms) : 'absent';
      set(node, {class: `link ${state}`, 'aria-label': `Link between ${from} and ${to === 'store' ? 'the bucket' : to}, ${state || 'working'}`});
    }
    this.drawSides(sidesOf(this.run, ms));
    this.flights.draw(ms);
  }

  /** Draws a background shape behind the servers on each side of a network partition. */
  drawSides(sides) {
    const key = sides.join('|');
    if (key === this.drawnSides) return;
    this.drawnSides = key;
    this.sides.replaceChildren(...(sides.length > 1 ? sides : []).map(side =>
      svg('path', {d: `M${side.map(name => `${this.positions[name].x} ${this.positions[name].y}`).join('L')}z`})));
  }
}
