// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Compares equivalent steps across protocols in Paxos terms, as in docs/learning/protocol-differences.md.
import {element, keepingFocus, timeButton} from './dom.js';
import {floorIndex} from './timeline.js';

const STEPS = [
  ['prepare (1a)', 'A replica asks to lead, with a ballot number higher than any it has seen.', {
    raft: ['RequestVote', /^RequestVote/], vsr: ['StartViewChange', /^StartViewChange/],
    paxos: ['Prepare', /^Prepare\b/], s3: ['fencing of the old epoch', /^#\d+ create log\S* \(seal\)/],
  }],
  ['promise (1b)', 'The others promise to reject lower ballots, and report what they have accepted.', {
    raft: ['VoteReply', /^VoteReply/], vsr: ['DoViewChange', /^DoViewChange/],
    paxos: ['Promise', /^Promise/], s3: ['the root object is replaced', /^#\d+ replace \S*root/],
  }],
  ['leader of a ballot', 'A quorum has promised.', {
    raft: ['leader of a term', /^LEADER/], vsr: ['primary of a view', /^LEADER/],
    paxos: ['leader of a ballot', /^LEADER/], s3: ['leader of an epoch', /^LEADER/],
  }],
  ['accept (2a)', 'The leader proposes an entry.', {
    raft: ['AppendEntries', /^AppendEntries\b/], vsr: ['Prepare', /^Prepare\b/],
    paxos: ['Accept', /^Accept\b/], s3: ['create if absent', /^#\d+ create log\S* \(data/],
  }],
  ['accepted (2b)', 'The entry is durable on disk or in the bucket.', {
    raft: ['AppendOk', /^AppendOk/], vsr: ['PrepareOk', /^PrepareOk/],
    paxos: ['Accepted', /^Accepted/], s3: ['200 response', /^#\d+ create log\S* \(data.* -> 200$/],
  }],
  ['decided', 'A quorum has accepted the entry, so it is committed.', {
    raft: ['commit', 'commit'], vsr: ['commit', 'commit'], paxos: ['commit', 'commit'], s3: ['commit', 'commit'],
  }],
];

const LEADS = 2;

/** Returns the time of the first matching event in the closed interval, or null if there is none. */
function first(run, test, fromMs, untilMs) {
  for (let i = floorIndex(run.events, fromMs - 1e-7) + 1; i < run.events.length && run.events[i].ms <= untilMs; i++) {
    const event = run.events[i];
    if (test === 'commit' ? event.kind === 'commit' : event.kind !== 'recv' && test.test(event.what)) return event.ms;
  }
  return null;
}

/**
 * Returns when each step first occurs after a fault. Phase 1 must precede the election, and the
 * other steps follow it.
 */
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
    at = found ?? at;
    return found;
  });
}

/** A table of protocol steps that fills in during playback. Clicking a time jumps to it. */
export class Steps {
  constructor(table, seek) {
    this.table = table;
    this.seek = seek;
    this.known = new Map();
  }

  draw(groups, nowMs) {
    const columns = groups.map(({run}) => {
      const fault = run.faults[floorIndex(run.faults, nowMs)];
      const from = fault ? fault.ms : 0;
      const key = `${run.protocol} ${from}`;
      if (this.known.get(key)?.run !== run) this.known.set(key, {run, times: timed(run, from)});
      return {run, times: this.known.get(key).times.map(ms => (ms !== null && ms <= nowMs ? ms : null))};
    });
    const shown = JSON.stringify(columns.map(({run, times}) => [run.protocol, times]));
    if (shown === this.shown) return;
    this.shown = shown;
    const head = element('tr');
    head.append(element('th', 'Paxos step'), ...columns.map(({run}) => element('th', run.words.short)));
    const rows = STEPS.map(([word, meaning, words], i) => {
      const row = element('tr');
      const first = element('th');
      first.scope = 'row';
      first.append(element('b', word), element('small', meaning));
      row.append(first, ...columns.map(({run, times}) => {
        const cell = element('td', `${words[run.protocol][0]} `);
        if (times[i] !== null) cell.append(timeButton(times[i], this.seek));
        return cell;
      }));
      return row;
    });
    keepingFocus(this.table, () => this.table.replaceChildren(head, ...rows));
  }
}
