// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// A recorded run, indexed by time.
import {messagesOf} from './messages.js';
import {storyOf} from './narration.js';
import {floorIndex, latest} from './timeline.js';

export const TERMINOLOGY = {
  raft: {name: 'Raft', short: 'Raft', epoch: 'term'},
  vsr: {name: 'Viewstamped Replication', short: 'VSR', epoch: 'view'},
  paxos: {name: 'Multi-Paxos', short: 'Paxos', epoch: 'ballot'},
  s3: {name: 'S3', short: 'S3', epoch: 'epoch'},
};
const ROLE_NAMES = {
  vsr: {leader: 'primary', follower: 'backup', candidate: 'view change'},
  paxos: {follower: 'acceptor', candidate: 'proposer'},
};
const NOT_STARTED = {life: 'down', role: '', epoch: 0, commit: 0, durable: 0, first: 1, last: 0, runs: []};

export class Run {
  constructor(recording) {
    const {protocol, replicas, labels} = recording;
    Object.assign(this, {protocol, replicas, labels, words: TERMINOLOGY[protocol]});
    this.endMs = recording.endNanos / 1e6;
    this.latencyMs = Math.max(.2, recording.latencyNanos / 1e6);
    this.hasTraffic = recording.clients > 0;
    this.rules = recording.rules.map(([pattern, heading]) => [new RegExp(pattern), heading]);
    this.events = recording.events.map(([nanos, kind, at, peer, what, meaning], id) => ({
      id, ms: nanos / 1e6, kind, at, peer, what,
      meaning: recording.meanings[meaning].replaceAll('{at}', at).replaceAll('{peer}', peer)
        .replace('this epoch', `this ${this.words.epoch}`),
    }));
    this.faults = this.events.filter(({kind, what}) => kind === 'FAULT' && !/ (write|read|increment|snapshot)\b/.test(what));
    this.violation = this.events.find(event => event.kind === 'VIOLATION');
    this.violationMs = this.violation?.ms ?? Infinity; // a violation ends the run
    this.indexStates(recording);
    this.indexBucket(recording);
    this.messages = messagesOf(this);
    this.longestMs = this.messages.reduce((most, {ms, goneMs}) => Math.max(most, goneMs - ms), 0);
    this.story = storyOf(this);
  }

  indexStates({states, timers, outages}) {
    const byReplica = () => Object.fromEntries(this.replicas.map(name => [name, []]));
    Object.assign(this, {states: byReplica(), roleChanges: byReplica(), timers: byReplica(), overwrites: []});
    for (const [nanos, , name, life, role, phase, epoch, leader, commit, durable, first, runs, [value, snapshot, voters, removed]] of states) {
      const before = this.at(name, Infinity);
      const last = runs.reduce((sum, each, i) => sum + (i % 2 ? each : 0), first - 1);
      const state = {ms: nanos / 1e6, name, life, role, phase, epoch, leader, commit, durable, first, last, runs, value, snapshot, voters, removed};
      // A restart may forget the commit index, but the entries remain committed.
      state.commit = Math.max(commit, Math.min(before.commit, last));
      this.states[name].push(state);
      if (['life', 'role', 'epoch'].some(key => state[key] !== before[key])) this.roleChanges[name].push(state);
      for (let slot = Math.max(first, before.commit + 1); life !== 'down' && slot <= before.last; slot++) {
        const old = this.epochAt(before, slot);
        if (old && old !== this.epochAt(state, slot)) this.overwrites.push({ms: state.ms, name, slot, label: this.label(old, slot)});
      }
    }
    for (const [nanos, name, deadline] of timers) this.timers[name].push({ms: nanos / 1e6, deadlineMs: deadline / 1e6});
    this.outages = outages.map(([nanos, , list]) => ({ms: nanos / 1e6, list}));
    this.changes = Object.values(this.roleChanges).flat().map(({ms}) => ms).sort((one, other) => one - other);
  }

  indexBucket({bucket}) {
    this.bucket = bucket.map(([nanos, , keys]) => ({ms: nanos / 1e6, keys}));
    this.fenceMarkers = new Set(this.events.flatMap(({what}) => {
      const match = / create log\/(\w+)\/(\w+) \(seal\) -> 200/.exec(what);
      return match ? [`${parseInt(match[1], 16)}/${parseInt(match[2], 16)}`] : [];
    }));
  }

  at(name, ms) {
    return latest(this.states[name], ms) ?? NOT_STARTED;
  }

  /** Returns the servers that exist at a time. A membership change may add more later. */
  present(ms) {
    return this.replicas.filter(name => this.at(name, ms) !== NOT_STARTED);
  }

  leader(ms) {
    return this.replicas.map(name => this.at(name, ms))
      .filter(state => state.role === 'leader' && state.life === 'up')
      .sort((one, other) => other.epoch - one.epoch)[0];
  }

  roleName({name, life, role, phase, voters, removed}) {
    if (life === 'down') return removed ? 'removed' : 'crashed';
    // A new server knows no voters until it receives the log.
    const isLearner = voters ? !voters.split(/\D+/).includes(name.slice(1)) : this.states[name]?.[0].ms > 0;
    if (isLearner && role === 'follower' && this.protocol !== 's3') return 'learner';
    return phase === 'pre-candidate' ? 'pre-vote' : ROLE_NAMES[this.protocol]?.[role] ?? role;
  }

  /** Returns the epoch of the entry at a slot of a replica's log, or null if there is none. */
  epochAt({first, runs}, slot) {
    let left = slot - first;
    for (let i = 0; left >= 0 && i < runs.length; i += 2) {
      left -= runs[i + 1];
      if (left < 0) return runs[i];
    }
    return null;
  }

  label(epoch, slot) {
    return this.labels[`${epoch}/${slot}`] ?? 'entry';
  }

  /** Returns the remaining fraction of a replica's election timeout, or null if it has no timer. */
  timerLeft(name, ms) {
    const timer = latest(this.timers[name], ms);
    return timer?.deadlineMs > timer?.ms ? Math.max(0, (timer.deadlineMs - ms) / (timer.deadlineMs - timer.ms)) : null;
  }

  hasOutage(outage, ms) {
    return Boolean(latest(this.outages, ms)?.list.includes(outage));
  }

  /** Returns "cut", "one-way", "delayed", or an empty string for a working link. */
  linkState(one, other, ms) {
    const directions = kind => this.hasOutage(`${kind} ${one}>${other}`, ms) + this.hasOutage(`${kind} ${other}>${one}`, ms);
    return [directions('clog') ? 'delayed' : '', 'one-way', 'cut'][directions('cut')];
  }

  inFlight(ms) {
    return this.messages.slice(floorIndex(this.messages, ms - this.longestMs) + 1, floorIndex(this.messages, ms) + 1)
      .filter(message => ms < message.goneMs);
  }

  /** Returns true if a leader only sends heartbeats during the interval. */
  isSteady(fromMs, untilMs) {
    return Boolean(this.leader(fromMs)) && latest(this.story, fromMs) === latest(this.story, untilMs);
  }

  /** Returns an event's explanation and the protocol rule behind it. */
  explain(event) {
    const rule = event.category !== 'heartbeat' && this.rules.find(([pattern]) => pattern.test(`${event.kind} ${event.what}`));
    return `${event.meaning}${rule ? ` Rule: ${rule[1]}.` : ''}`;
  }
}
