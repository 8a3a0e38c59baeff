// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The tabs below the lesson. Only the open tab is drawn.
import {chooser} from './chooser.js';
import {Diagram} from './diagram.js';
import {$, element, set} from './dom.js';
import {EventList} from './events.js';
import {quorums} from './quorums.js';
import {Steps} from './steps.js';

const DIAGRAM_LATENCIES = 10; // the time span of the sequence diagram, in network latencies

export class Tools {
  constructor(prices, {seek, redraw, onMessage}) {
    Object.assign(this, {prices, seek, redraw, onMessage, tab: null});
    this.steps = new Steps($('steps').querySelector('table'), seek);
    this.setRuns([]);
    quorums($('quorums'));
    chooser($('chooser'), prices);
    for (const tab of $('tabs').children) {
      const id = tab.getAttribute('aria-controls');
      tab.onclick = () => this.select(id === this.tab ? null : id);
    }
    addEventListener('resize', redraw);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
  }

  select(selected) {
    this.tab = selected;
    for (const tab of $('tabs').children) {
      const id = tab.getAttribute('aria-controls');
      set(tab, {'aria-expanded': id === selected});
      $(id).hidden = id !== selected;
    }
    this.redraw();
    if (selected) $(selected).scrollIntoView({block: 'nearest'});
  }

  setRuns(runs) {
    this.lists = runs.map(run => new EventList(run, this.prices, this.seek));
    $('events').replaceChildren(...this.lists.map(({node}) => node));
    $('diagrams').replaceChildren();
    this.diagrams = runs.map(run => {
      const canvas = set(element('canvas'), {role: 'img', 'aria-label': 'Messages over time. The Events tab lists them as text.'});
      $('diagrams').appendChild(element('section')).append(element('h3', run.words.name), canvas);
      return new Diagram(canvas, run, $('tip'), (message, lateMs) => this.onMessage(run, message, lateMs, canvas));
    });
  }

  draw(ms, explains) {
    if (this.tab === 'events') this.lists.forEach(list => list.draw(ms, explains));
    if (this.tab === 'steps') this.steps.draw(this.lists, ms);
    if (this.tab !== 'sequence') return;
    const style = getComputedStyle(document.documentElement);
    const colours = Object.fromEntries(['text', 'soft', 'line', 'main', 'bad', 'card', 'vote', 'e0', 'e1', 'e2', 'e3', 'e4', 'e5']
      .map(name => [name, style.getPropertyValue(`--${name}`)]));
    for (const diagram of this.diagrams) diagram.draw(ms, Math.max(30, DIAGRAM_LATENCIES * diagram.run.latencyMs), colours);
  }
}
