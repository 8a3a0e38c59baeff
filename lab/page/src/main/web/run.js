// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// A recorded run, indexed by time.

const TERMINOLOGY = {
  raft: {name: 'Raft', short: 'Raft', epoch: 'term'},
  vsr: {name: 'Viewstamped Replication', short: 'VSR', epoch: 'view'},
  paxos: {name: 'Multi-Paxos', short: 'Paxos', epoch: 'ballot'},
  s3: {name: 'S3: the log in a bucket', short: 'S3', epoch: 'epoch'},
};
const VOTES = /^(PreVote|RequestVote|VoteReply|StartView|DoViewChange|RequestStartView|TimeoutNow|HandOver|Prepare\[ballot|Promise|Nack|TakeOver)/;
const HEARTBEATS = /^(Heartbeat|Commit\b|CommitOk|PushCredit|Ping|Pong)/;
// Maps each message to the equivalent Paxos step, as in docs/compare.md.
const PAXOS = [
  [/^(RequestVote|StartViewChange)/, 'prepare'],
  [/^(VoteReply|DoViewChange)/, 'promise'],
  [/^(AppendEntries|Prepare)\b|^#\d+ create log/, 'accept'],
  [/^(AppendOk|PrepareOk)/, 'accepted'],
  [/^(Push|Commit)\b|^Heartbeat/, 'learn'],
];
const KEY_EVENT_KINDS = new Set(['FAULT', 'life', 'role', 'note', 'why', 'VIOLATION']);
const OWN_CALL = / (write \d+|read)$/;
const NO_KEYS = [];

/** Suppresses repeated events until the next fault, restart or leader change. */
function withoutRepeats(keyEvents) {
  const noted = new Set();
  return keyEvents.filter(({kind, at, what}) => {
    if (kind === 'FAULT' || kind === 'life' || /^(leader|primary),/.test(what)) noted.clear();
    return !noted.has(at + what) && noted.add(at + what);
  });
}

/** Returns the index of the last element at or before `ms` in a sorted list, or -1 if none. */
export function floorIndex(list, ms) {
  let from = 0;
  let to = list.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (list[middle].ms <= ms) from = middle + 1; else to = middle;
  }
  return from - 1;
}

export class Run {
  constructor(recording) {
    this.protocol = recording.protocol;
    this.words = TERMINOLOGY[recording.protocol];
    this.replicas = recording.replicas;
    this.endMs = recording.endNanos / 1e6;
    this.events = recording.events.map(([nanos, kind, at, peer, what, meaning], id) => ({
      id, ms: nanos / 1e6, kind, at, peer, what: this.translate(what),
      meaning: recording.meanings[meaning].replaceAll('{at}', at).replaceAll('{peer}', peer)
        .replace('this epoch', `this ${this.words.epoch}`),
    }));
    this.states = Object.fromEntries(this.replicas.map(name => [name, []]));
    for (const [nanos, , name, life, role, epoch, leader, commit, durable, first, runs] of recording.states) {
      const length = runs.reduce((sum, each, i) => sum + (i % 2 ? each : 0), 0);
      this.states[name].push({ms: nanos / 1e6, name, life, role, epoch, leader, commit, durable, first, runs, last: first + length - 1});
    }
    // Keep only the states in which a replica's liveness, role or epoch changes.
    this.roleChanges = Object.fromEntries(Object.entries(this.states).map(([name, states]) => [name,
      states.filter((state, i) => ['life', 'role', 'epoch'].some(key => state[key] !== states[i - 1]?.[key]))]));
    this.changes = Object.values(this.roleChanges).flat().map(({ms}) => ms).sort((one, other) => one - other);
    this.rules = recording.rules.map(([pattern, heading]) => [new RegExp(pattern), heading]);
    this.faults = this.events.filter(event => event.kind === 'FAULT' && !OWN_CALL.test(event.what));
    this.keyEvents = withoutRepeats(this.events.filter(event => this.isKeyEvent(event)));
    this.violationMs = this.events.find(event => event.kind === 'VIOLATION')?.ms ?? Infinity; // a violation ends the run
    this.bucket = recording.bucket.map(([nanos, , keys]) => ({ms: nanos / 1e6, keys}));
    this.messages = this.pairMessages();
    this.longestMs = this.messages.reduce((most, {ms, endMs}) => Math.max(most, (endMs ?? ms) - ms), 0);
    const stored = pattern => this.events.flatMap(({at, ms, what}) => {
      const found = at === 'store' && pattern.exec(what);
      return found ? [{ms, text: found[1]}] : [];
    });
    this.seals = new Set(stored(/ create (\S+) \(seal\) -> 200/).map(({text}) => text));
    this.roots = stored(/ (?:create|replace) \S*root \((.*)\) -> 200/);
  }

  /** Translates the trace's generic terms into this protocol's terminology. */
  translate(what) {
    const text = what.replace(/\bepoch (\d+)/g, `${this.words.epoch} $1`)
      .replace(/(a )?snapshot [0-9a-f]{16}-\S+ \(slot (\d+), \d+ bytes\)/, 'a snapshot up to entry $2')
      .replace(/^(CANDIDATE|VIEW CHANGE) of /, 'waits for the log of ');
    return text.replace(/^(LEADER|CANDIDATE|VIEW CHANGE|FOLLOWER|RECOVERING|LEARNER)/, word => this.roleName(word.toLowerCase()));
  }

  /**
   * Returns true for events that belong in the summary. Routine follower transitions are omitted.
   */
  isKeyEvent({kind, at, what, ms}) {
    if (at === 'c0') return true; // the user's own client
    if (kind === 'FAULT') return !OWN_CALL.test(what);
    if (!KEY_EVENT_KINDS.has(kind) || what.startsWith('members:')) return false;
    return kind !== 'role' || /^(leader|primary|candidate|changes view),/.test(what) || this.at(at, ms - 1e-6).role === 'leader';
  }

  roleName(role) {
    if (this.protocol === 'vsr') {
      return {leader: 'primary', follower: 'backup', candidate: 'changes view', 'view change': 'changes view'}[role] ?? role;
    }
    return role === 'recovering' ? 'starting' : role;
  }

  /** Returns an event's explanation, with its protocol rule and its Paxos equivalent. */
  explain(event) {
    const paxos = this.protocol !== 'paxos' && PAXOS.find(([pattern]) => pattern.test(event.what));
    const rule = this.rules.find(([pattern]) => pattern.test(`${event.kind} ${event.what}`));
    return `${event.meaning}${rule ? ` Rule: ${rule[1]}.` : ''}${paxos ? ` In Paxos: ${paxos[1]}.` : ''}`;
  }

  /** Pairs each send event with its delivery or loss. */
  pairMessages() {
    const messages = [];
    const open = new Map();
    for (const event of this.events) {
      if (event.kind === 'send' || event.kind === 'lost') {
        const message = {...event, from: event.at, to: event.peer, endMs: null, lost: event.kind === 'lost'};
        message.category = VOTES.test(event.what) ? 'vote' : HEARTBEATS.test(event.what) ? 'heartbeat' : 'entry';
        const key = `${event.at} ${event.peer} ${event.what}`;
        const same = open.get(key) ?? [];
        if (message.lost && same.length) {
          same.pop().lost = true; // the trace has both a send and a loss for this message
          continue;
        }
        if (!message.lost) open.set(key, [...same, message]);
        messages.push(message);
      } else if (event.kind === 'recv') {
        const sent = open.get(`${event.peer} ${event.at} ${event.what}`)?.shift();
        if (sent) sent.endMs = event.ms;
      } else if (event.kind === 'store') {
        const id = event.what.split(' ')[0];
        if (event.at === 'store') {
          const sent = open.get(id);
          if (sent) sent.endMs = event.ms;
          const answer = {...event, from: 'store', to: event.peer, endMs: null, category: sent?.category ?? 'heartbeat'};
          open.set(id, answer);
          messages.push(answer);
        } else if (event.peer) {
          const answered = open.get(id); // the request itself, if it was refused and not executed
          if (answered && !event.what.includes('-> unclear')) answered.endMs = event.ms;
        } else {
          const message = {...event, from: event.at, to: 'store', endMs: null, lost: false};
          message.category = / (create|replace) /.test(event.what) ? 'entry' : 'heartbeat';
          open.set(id, message);
          messages.push(message);
        }
      }
    }
    return messages;
  }

  at(name, ms) {
    const states = this.states[name];
    return states[floorIndex(states, ms)] ?? {name, life: 'down', role: '', epoch: 0, leader: '', commit: 0, durable: 0, first: 1, last: 0, runs: []};
  }

  leader(ms) {
    return this.replicas.map(name => this.at(name, ms))
      .filter(state => state.role === 'leader' && state.life === 'up')
      .sort((one, other) => other.epoch - one.epoch)[0];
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

  root(ms) {
    return this.roots[floorIndex(this.roots, ms)]?.text ?? 'no root object yet';
  }

  /** Describes the object for a key from `keys`. Object names use hexadecimal numbers. */
  object(key) {
    const [epoch, slot] = key.split('/').map(Number);
    const name = `log/${epoch.toString(16)}/${slot.toString(16)}`;
    return {epoch, slot, name, seal: this.seals.has(name)};
  }

  keys(ms) {
    return this.bucket[floorIndex(this.bucket, ms)]?.keys ?? NO_KEYS;
  }
}
