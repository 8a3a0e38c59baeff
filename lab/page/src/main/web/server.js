// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Draws a server with its role, term and election timer.
import {menuButton, set, svg, write} from './dom.js';
import {SERVER_RADIUS, epochClass, translate} from './geometry.js';

export class Server {
  constructor(run, name, position, onSelect) {
    Object.assign(this, {run, name});
    this.timer = svg('circle', {class: 'timer', r: SERVER_RADIUS + 7, pathLength: 100, transform: 'rotate(-90)'});
    this.role = svg('text', {class: 'role', y: 9});
    this.epoch = svg('text', {y: 28});
    this.badge = svg('text', {class: 'badge', y: SERVER_RADIUS + 26});
    this.node = menuButton(svg('g', {transform: translate(position), 'data-target': name},
      svg('circle', {class: 'halo', r: SERVER_RADIUS + 16}),
      svg('circle', {class: 'track', r: SERVER_RADIUS + 7}),
      this.timer,
      svg('circle', {class: 'body', r: SERVER_RADIUS}),
      svg('path', {class: 'crown', d: 'M-15-51l-3-17 10 8 8-11 8 11 10-8-3 17z'}),
      svg('text', {class: 'name', y: -12}, name),
      this.role, this.epoch, this.badge), node => onSelect({name}, node));
  }

  draw(ms, isHighlighted) {
    const {run, name} = this;
    const state = run.at(name, ms);
    const left = run.roleName(state) === 'learner' ? null : run.timerLeft(name, ms);
    write(this.role, state.life === 'frozen' ? 'paused' : run.roleName(state));
    write(this.epoch, state.life === 'down' ? '' : `${run.words.epoch} ${state.epoch}`);
    const isStalled = state.life !== 'down' && run.hasOutage(`stall ${name}`, ms);
    write(this.badge, isStalled ? 'disk stalled' : [state.value, state.voters && `voters ${state.voters}`].filter(Boolean).join(', '));
    set(this.badge, {class: isStalled ? 'badge' : 'badge state'});
    set(this.timer, {'stroke-dasharray': `${(left * 100).toFixed(1)} 100`});
    set(this.node, {
      class: ['server', run.present(ms).includes(name) ? state.life : 'absent', state.role, epochClass(state.epoch), left !== null && 'timed', isHighlighted && 'highlight'].filter(Boolean).join(' '),
      'aria-label': [name, ...[this.role, this.epoch, this.badge].map(text => text.textContent)].filter(Boolean).join(', '),
    });
  }
}
