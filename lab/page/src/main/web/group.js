// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// One group: its logs now, its diagram, and what happened last.
import {Counters} from './counters.js';
import {Diagram} from './diagram.js';
import {element, moment, write} from './dom.js';
import {Logs} from './logs.js';
import {place} from './run.js';

const TOLD = 4;
const TRACED = 200;

export class Group {
  constructor(run, prices, tip, go, hand) {
    this.run = run;
    this.go = go;
    this.box = element('section', '', 'group');
    this.box.dataset.protocol = run.protocol;
    const head = element('div', '', 'head');
    this.now = element('span', '', 'now');
    head.append(element('h3', run.words.name), this.now);
    this.logs = new Logs(run);
    const canvas = document.createElement('canvas');
    canvas.setAttribute('role', 'img');
    canvas.setAttribute('aria-label', 'Messages between replicas over time; the list below tells the changes in words');
    this.happened = element('ol', '', 'happened');
    this.happened.setAttribute('aria-label', 'What happened, newest first');
    this.counters = new Counters(run, prices);
    this.trace = element('details', '', 'trace');
    this.lines = element('pre');
    this.lines.tabIndex = 0;
    this.trace.append(element('summary', 'Every event, newest first'), this.lines);
    this.trace.ontoggle = () => this.list();
    this.box.append(head, this.logs.box, canvas, this.counters.box, this.happened, this.trace);
    this.diagram = new Diagram(canvas, run, tip, hand);
  }

  /** All but the diagram. Reasons after `secretMs` would give away the answer to a question. */
  show(nowMs, secretMs) {
    const {run} = this;
    const leader = run.leader(nowMs);
    this.nowMs = nowMs;
    write(this.now, nowMs >= run.brokenMs ? '✕ a promise is broken'
      : leader ? `${leader.name} leads ${run.words.epoch} ${leader.epoch}` : 'nobody leads');
    this.logs.draw(nowMs, this.diagram.width);
    this.counters.draw(Math.min(nowMs, run.brokenMs));
    this.tell(secretMs);
    this.list();
  }

  tell(secretMs) {
    const {story} = this.run;
    const until = place(story, this.nowMs);
    if (until === this.told && secretMs === this.secretMs) return;
    this.told = until;
    this.secretMs = secretMs;
    const known = story.slice(0, until + 1).filter(({kind, ms}) => ms <= secretMs || (kind !== 'why' && kind !== 'note'));
    this.happened.replaceChildren(...known.slice(-TOLD).reverse().map(event => {
      const item = element('li', '', event.kind === 'VIOLATION' ? 'broken' : '');
      const where = event.at === 'world' ? '' : event.at === 'c0' ? 'you: ' : `${event.at}: `;
      item.append(moment(event.ms, this.go), ` ${where}${event.what.replace(/^at \S+ /, 'fault: ')}`, element('small', event.meaning));
      return item;
    }));
  }

  list() {
    if (!this.trace.open) return;
    const {events} = this.run;
    const until = place(events, this.nowMs) + 1;
    write(this.lines, events.slice(Math.max(0, until - TRACED), until).reverse().map(({ms, at, peer, kind, what}) => {
      const other = peer && ` ${kind === 'recv' || peer === 'store' ? '←' : '→'} ${peer}`;
      return `${(ms / 1000).toFixed(6)} ${at}${other} ${kind} ${what}`;
    }).join('\n'));
  }
}
