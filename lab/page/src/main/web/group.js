// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The panel of one protocol: its cluster, its logs and one sentence about the latest event.
import {Cluster} from './cluster.js';
import {element, set, write} from './dom.js';
import {Logs} from './logs.js';
import {describeViolation} from './narration.js';
import {floorIndex} from './timeline.js';

export class Group {
  constructor(run, onSelect) {
    this.run = run;
    this.cluster = new Cluster(run, (target, node) => onSelect(run, target, node));
    this.logs = new Logs(run);
    this.narration = element('p', '', 'narration');
    this.node = set(element('section', '', 'group'), {'data-protocol': run.protocol});
    this.node.append(element('h2', run.words.name), this.cluster.node, this.logs.node, this.narration);
  }

  /** Draws the state at `nowMs`. Events before `sinceMs` are not narrated. */
  draw(nowMs, {highlights, sinceMs, explains, isPaused}) {
    const {run} = this;
    const ms = Math.min(nowMs, run.violationMs);
    const isBroken = ms === run.violationMs;
    this.cluster.draw(ms, highlights);
    this.logs.draw(ms, highlights);
    let index = floorIndex(run.story, ms);
    while (!explains && run.story[index]?.explains) index--;
    const sentence = run.story[index]?.ms >= sinceMs ? run.story[index].text : '';
    set(this.narration, {class: isBroken ? 'narration broken' : 'narration', 'aria-live': isPaused ? 'polite' : 'off'});
    write(this.narration, isBroken ? describeViolation(run, run.violation) : sentence);
  }
}
