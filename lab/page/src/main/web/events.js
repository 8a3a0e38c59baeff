// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The event list of one run, with its counters and its raw trace.
import {Counters} from './counters.js';
import {element, keepingFocus, set, timeButton, write} from './dom.js';
import {floorIndex} from './timeline.js';

const LINES_MAX = 200;

function traceLine({ms, at, peer, kind, what}) {
  const other = peer && ` ${kind === 'recv' || peer === 'store' ? '←' : '→'} ${peer}`;
  return `${ms.toFixed(3)} ${at}${other} ${kind} ${what}`;
}

export class EventList {
  constructor(run, prices, seek) {
    Object.assign(this, {run, seek, counters: new Counters(run, prices)});
    this.list = set(element('ol', '', 'events'), {'aria-label': 'Events, newest first'});
    this.lines = set(element('pre'), {tabindex: 0});
    const trace = element('details');
    trace.append(element('summary', 'Raw trace'), this.lines);
    this.node = element('section');
    this.node.append(element('h3', run.words.name), this.counters.box, this.list, trace);
  }

  draw(ms, explains) {
    const {events, story, violationMs} = this.run;
    this.counters.draw(Math.min(ms, violationMs));
    const key = `${floorIndex(events, ms)} ${explains}`;
    if (key === this.key) return;
    this.key = key;
    const newest = list => list.slice(0, floorIndex(list, ms) + 1).slice(-LINES_MAX).reverse();
    write(this.lines, newest(events).map(traceLine).join('\n'));
    const items = newest(story).filter(event => explains || !event.explains).map(event => {
      const item = element('li');
      item.append(timeButton(event.ms, this.seek), ` ${event.text}`);
      return item;
    });
    keepingFocus(this.list, () => this.list.replaceChildren(...items));
  }
}
