// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The panel of one group: its logs, diagram and recent events.
import {Counters} from './counters.js';
import {Diagram} from './diagram.js';
import {element, timeButton, write} from './dom.js';
import {Logs} from './logs.js';
import {floorIndex} from './run.js';

const KEY_EVENTS_SHOWN = 4;
const TRACE_LINES_SHOWN = 200;

export class Group {
  constructor(run, prices, tip, seek, onMessageEdit) {
    this.run = run;
    this.seek = seek;
    this.box = element('section', '', 'group');
    this.box.dataset.protocol = run.protocol;
    const head = element('div', '', 'head');
    this.now = element('span', '', 'now');
    head.append(element('h3', run.words.name), this.now);
    this.logs = new Logs(run);
    const canvas = document.createElement('canvas');
    canvas.setAttribute('role', 'img');
    canvas.setAttribute('aria-label', 'Messages between replicas over time; the list below describes the key events');
    this.happened = element('ol', '', 'happened');
    this.happened.setAttribute('aria-label', 'Key events, newest first');
    this.counters = new Counters(run, prices);
    this.trace = element('details', '', 'trace');
    this.lines = element('pre');
    this.lines.tabIndex = 0;
    this.trace.append(element('summary', 'Every event, newest first'), this.lines);
    this.trace.ontoggle = () => this.list();
    this.box.append(head, this.logs.box, canvas, this.counters.box, this.happened, this.trace);
    this.diagram = new Diagram(canvas, run, tip, onMessageEdit);
  }

  /**
   * Updates everything except the diagram. Hides explanations after `hiddenAfterMs`, which would reveal
   * the answer to a question.
   */
  show(nowMs, hiddenAfterMs) {
    const {run} = this;
    const leader = run.leader(nowMs);
    this.nowMs = nowMs;
    write(this.now, nowMs >= run.violationMs ? '✕ safety violation'
      : leader ? `${leader.name} leads ${run.words.epoch} ${leader.epoch}` : 'no leader');
    this.logs.draw(nowMs, this.diagram.width);
    this.counters.draw(Math.min(nowMs, run.violationMs));
    this.showKeyEvents(hiddenAfterMs);
    this.list();
  }

  showKeyEvents(hiddenAfterMs) {
    const {keyEvents} = this.run;
    const until = floorIndex(keyEvents, this.nowMs);
    if (until === this.lastShown && hiddenAfterMs === this.hiddenAfterMs) return;
    this.lastShown = until;
    this.hiddenAfterMs = hiddenAfterMs;
    const known = keyEvents.slice(0, until + 1).filter(({kind, ms}) => ms <= hiddenAfterMs || (kind !== 'why' && kind !== 'note'));
    this.happened.replaceChildren(...known.slice(-KEY_EVENTS_SHOWN).reverse().map(event => {
      const item = element('li', '', event.kind === 'VIOLATION' ? 'broken' : '');
      const where = event.at === 'world' ? '' : event.at === 'c0' ? 'you: ' : `${event.at}: `;
      item.append(timeButton(event.ms, this.seek), ` ${where}${event.what.replace(/^at \S+ /, 'fault: ')}`, element('small', event.meaning));
      return item;
    }));
  }

  list() {
    if (!this.trace.open) return;
    const {events} = this.run;
    const until = floorIndex(events, this.nowMs) + 1;
    write(this.lines, events.slice(Math.max(0, until - TRACE_LINES_SHOWN), until).reverse().map(({ms, at, peer, kind, what}) => {
      const other = peer && ` ${kind === 'recv' || peer === 'store' ? '←' : '→'} ${peer}`;
      return `${(ms / 1000).toFixed(6)} ${at}${other} ${kind} ${what}`;
    }).join('\n'));
  }
}
