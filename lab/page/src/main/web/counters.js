// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Shows a group's cumulative responses, messages, syncs, downtime and cost.
import {element, write} from './dom.js';
import {floorIndex} from './timeline.js';

/** Returns a function that computes the total time without a leader since the first election. */
function leaderless(run) {
  const spans = [{ms: 0, before: 0, none: false}];
  const electedMs = run.changes.find(ms => run.leader(ms));
  for (const ms of run.changes.filter(each => each >= electedMs)) {
    const last = spans[spans.length - 1];
    if (last.none !== !run.leader(ms)) spans.push({ms, before: last.before + (last.none ? ms - last.ms : 0), none: !last.none});
  }
  return ms => {
    const span = spans[floorIndex(spans, ms)];
    return span.before + (span.none ? ms - span.ms : 0);
  };
}

export class Counters {
  constructor(run, prices) {
    const count = test => {
      const events = run.events.filter(test);
      return ms => floorIndex(events, ms) + 1;
    };
    const requests = verbs => count(event => event.kind === 'store' && !event.peer && verbs.test(event.what));
    const writes = requests(/^#\d+ (create|replace|put|list) /); // a list is billed as a write
    const reads = requests(/^#\d+ get /);
    const without = leaderless(run);
    this.box = element('dl', '', 'counters');
    this.counters = Object.entries({
      responses: count(event => event.kind === 'reply'),
      messages: count(event => event.kind === 'send'),
      'disk syncs': count(event => event.kind === 'disk' && !event.what.startsWith('commit marker')),
      'no leader for': ms => `${Math.round(without(ms))} ms`,
      requests: requests(/^#/),
      'request cost': ms => {
        const dollars = (writes(ms) * prices.perMillionWrites + reads(ms) * prices.perMillionReads) / 1e6;
        return dollars ? `$${dollars.toFixed(6)}` : '$0';
      },
    }).map(([name, value]) => {
      const shown = element('dd');
      this.box.appendChild(element('div')).append(element('dt', name), shown);
      return {shown, value};
    });
  }

  draw(nowMs) {
    for (const {shown, value} of this.counters) write(shown, value(nowMs));
  }
}
