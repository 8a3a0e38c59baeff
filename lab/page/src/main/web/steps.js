// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The same steps in each protocol side by side, with the words of Paxos; as in docs/compare.md.
import {element, moment} from './dom.js';
import {place} from './run.js';

const STEPS = [
  ['prepare (1a)', 'Who may lead? A replica asks for a ballot: a number above all others.', {
    raft: ['RequestVote', /^RequestVote/], vsr: ['StartViewChange', /^StartViewChange/],
    paxos: ['Prepare', /^Prepare\b/], s3: ['seal of the old epoch', /^#\d+ create log\S* \(seal\)/],
  }],
  ['promise (1b)', 'The others accept nothing older from then on, and tell what they have.', {
    raft: ['VoteReply', /^VoteReply/], vsr: ['DoViewChange', /^DoViewChange/],
    paxos: ['Promise', /^Promise/], s3: ['the root object is replaced', /^#\d+ replace \S*root/],
  }],
  ['leader of a ballot', 'Enough have promised.', {
    raft: ['leader of a term', /^leader,/], vsr: ['primary of a view', /^primary,/],
    paxos: ['leader of a ballot', /^leader,/], s3: ['leader of an epoch', /^leader,/],
  }],
  ['accept (2a)', 'The leader proposes an entry.', {
    raft: ['Append', /^Append\b/], vsr: ['Prepare', /^Prepare\b/],
    paxos: ['Accept', /^Accept\b/], s3: ['create, if nothing is there', /^#\d+ create log\S* \(data/],
  }],
  ['accepted (2b)', 'It is on a disk, or in the bucket.', {
    raft: ['AppendOk', /^AppendOk/], vsr: ['PrepareOk', /^PrepareOk/],
    paxos: ['Accepted', /^Accepted/], s3: ['answer 200', /^#\d+ create log\S* \(data.* -> 200$/],
  }],
  ['decided', 'A quorum has accepted it: committed for good.', {
    raft: ['commit', 'commit'], vsr: ['commit', 'commit'], paxos: ['commit', 'commit'], s3: ['commit', 'commit'],
  }],
];

const LEADS = 2;

/** The first event of a span that is such a step; null if there is none. */
function first(run, test, fromMs, untilMs) {
  for (let i = place(run.events, fromMs) + 1; i < run.events.length && run.events[i].ms <= untilMs; i++) {
    const event = run.events[i];
    if (test === 'commit' ? event.kind === 'commit' : event.kind !== 'recv' && test.test(event.what)) return event.ms;
  }
  return null;
}

/** When each step was first taken after a fault: phase 1 before somebody leads, the others then. */
function timed(run, fromMs) {
  const next = run.faults.find(event => event.ms > fromMs);
  const until = next ? next.ms : run.endMs;
  const tests = STEPS.map(([, , words]) => words[run.protocol][1]);
  const leads = first(run, tests[LEADS], fromMs, until);
  let at = leads ?? fromMs;
  return tests.map((test, i) => {
    if (i === LEADS) return leads;
    if (i < LEADS) return leads && first(run, test, fromMs, leads);
    const found = first(run, test, at, until);
    at = found === null ? at : found - 1e-6;
    return found;
  });
}

/** A table that fills as time goes on; a time in it leads to that moment. */
export class Steps {
  constructor(table, go) {
    this.table = table;
    this.go = go;
    this.known = new Map();
  }

  draw(groups, nowMs) {
    const columns = groups.map(({run}) => {
      const fault = run.faults[place(run.faults, nowMs)];
      const from = fault ? fault.ms : 0;
      const key = `${run.protocol} ${from}`;
      if (this.known.get(key)?.run !== run) this.known.set(key, {run, times: timed(run, from)});
      return {run, times: this.known.get(key).times.map(ms => (ms !== null && ms <= nowMs ? ms : null))};
    });
    const shown = JSON.stringify(columns.map(({run, times}) => [run.protocol, times]));
    if (shown === this.shown) return;
    this.shown = shown;
    const head = element('tr');
    head.append(element('th', 'Paxos says'), ...columns.map(({run}) => element('th', run.words.short)));
    const rows = STEPS.map(([word, meaning, words], i) => {
      const row = element('tr');
      const first = element('th');
      first.scope = 'row';
      first.append(element('b', word), element('small', meaning));
      row.append(first, ...columns.map(({run, times}) => {
        const place = element('td', `${words[run.protocol][0]} `);
        if (times[i] !== null) place.append(moment(times[i], this.go));
        return place;
      }));
      return row;
    });
    this.table.replaceChildren(head, ...rows);
  }
}
