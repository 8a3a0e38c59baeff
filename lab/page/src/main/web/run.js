// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// What a group did under a script, so that any instant can be looked up.

const WORDS = {
  raft: {name: 'Raft', short: 'Raft', epoch: 'term'},
  vsr: {name: 'Viewstamped Replication', short: 'VSR', epoch: 'view'},
  paxos: {name: 'Multi-Paxos', short: 'Paxos', epoch: 'ballot'},
  s3: {name: 'S3: the log in a bucket', short: 'S3', epoch: 'epoch'},
};
const VOTES = /^(PreVote|RequestVote|VoteReply|StartView|DoViewChange|RequestStartView|TimeoutNow|HandOver|Prepare\[ballot|Promise|Outbid|TakeOver)/;
const SIGNS = /^(Heartbeat|Commit\b|CommitOk|PushCredit|Ping|Pong|Alive)/;
// The same step in Paxos, for those who know it; as in docs/compare.md.
const PAXOS = [
  [/^(RequestVote|StartViewChange)/, 'prepare'],
  [/^(VoteReply|DoViewChange)/, 'promise'],
  [/^(Append|Prepare)\b|^#\d+ create log/, 'accept'],
  [/^(AppendOk|PrepareOk)/, 'accepted'],
  [/^(Push|Commit)\b|^Heartbeat/, 'learn'],
];
const STORY = new Set(['FAULT', 'life', 'role', 'note', 'why', 'VIOLATION']);
const OWN_CALL = / (write \d+|read)$/;
const NO_KEYS = [];

/** What a replica notes again and again is told once, until something else happens to the group. */
function withoutRepeats(story) {
  const noted = new Set();
  return story.filter(({kind, at, what}) => {
    if (kind === 'FAULT' || kind === 'life' || /^(leader|primary),/.test(what)) noted.clear();
    return !noted.has(at + what) && noted.add(at + what);
  });
}

/** Last place in a list sorted by `ms` that is not later; -1 if there is none. */
export function place(list, ms) {
  let from = 0;
  let to = list.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (list[middle].ms <= ms) from = middle + 1; else to = middle;
  }
  return from - 1;
}

export class Run {
  constructor(told) {
    this.protocol = told.protocol;
    this.words = WORDS[told.protocol];
    this.replicas = told.replicas;
    this.endMs = told.endNanos / 1e6;
    this.events = told.events.map(([nanos, kind, at, peer, what, meaning], id) => ({
      id, ms: nanos / 1e6, kind, at, peer, what: this.say(what),
      meaning: told.meanings[meaning].replaceAll('{at}', at).replaceAll('{peer}', peer)
        .replace('this epoch', `this ${this.words.epoch}`),
    }));
    this.states = Object.fromEntries(this.replicas.map(name => [name, []]));
    for (const [nanos, , name, life, role, epoch, leader, commit, durable, first, runs] of told.states) {
      const length = runs.reduce((sum, each, i) => sum + (i % 2 ? each : 0), 0);
      this.states[name].push({ms: nanos / 1e6, name, life, role, epoch, leader, commit, durable, first, runs, last: first + length - 1});
    }
    // Only the states in which a replica's part changes.
    this.parts = Object.fromEntries(Object.entries(this.states).map(([name, states]) => [name,
      states.filter((state, i) => ['life', 'role', 'epoch'].some(key => state[key] !== states[i - 1]?.[key]))]));
    this.changes = Object.values(this.parts).flat().map(({ms}) => ms).sort((one, other) => one - other);
    this.rules = told.rules.map(([pattern, heading]) => [new RegExp(pattern), heading]);
    this.faults = this.events.filter(event => event.kind === 'FAULT' && !OWN_CALL.test(event.what));
    this.story = withoutRepeats(this.events.filter(event => this.isStory(event)));
    this.brokenMs = this.events.find(event => event.kind === 'VIOLATION')?.ms ?? Infinity; // it ends there
    this.bucket = told.bucket.map(([nanos, , keys]) => ({ms: nanos / 1e6, keys}));
    this.messages = this.pair();
    this.longestMs = this.messages.reduce((most, {ms, endMs}) => Math.max(most, (endMs ?? ms) - ms), 0);
    const stored = pattern => this.events.flatMap(({at, ms, what}) => {
      const found = at === 'store' && pattern.exec(what);
      return found ? [{ms, text: found[1]}] : [];
    });
    this.seals = new Set(stored(/ create (\S+) \(seal\) -> 200/).map(({text}) => text));
    this.roots = stored(/ (?:create|replace) \S*root \((.*)\) -> 200/);
  }

  /** The trace has one word for all protocols; people have three. */
  say(what) {
    const text = what.replace(/\bepoch (\d+)/g, `${this.words.epoch} $1`)
      .replace(/(a )?snapshot [0-9a-f]{16}-\S+ \(slot (\d+), \d+ bytes\)/, 'a snapshot up to entry $2')
      .replace(/^(CANDIDATE|VIEW CHANGE) of /, 'waits for the log of ');
    return text.replace(/^(LEADER|CANDIDATE|VIEW CHANGE|FOLLOWER|RECOVERING|LEARNER)/, word => this.part(word.toLowerCase()));
  }

  /** What changes the group; that replicas follow a new leader goes without saying. */
  isStory({kind, at, what, ms}) {
    if (at === 'c0') return true; // the learner's own client
    if (kind === 'FAULT') return !OWN_CALL.test(what);
    if (!STORY.has(kind) || what.startsWith('members:')) return false;
    return kind !== 'role' || /^(leader|primary|candidate|changes view),/.test(what) || this.at(at, ms - 1e-6).role === 'leader';
  }

  part(role) {
    if (this.protocol === 'vsr') {
      return {leader: 'primary', follower: 'backup', candidate: 'changes view', 'view change': 'changes view'}[role] ?? role;
    }
    return role === 'recovering' ? 'starting' : role;
  }

  /** What an event means, with its rule and its word in Paxos. */
  explained(event) {
    const paxos = this.protocol !== 'paxos' && PAXOS.find(([pattern]) => pattern.test(event.what));
    const rule = this.rules.find(([pattern]) => pattern.test(`${event.kind} ${event.what}`));
    return `${event.meaning}${rule ? ` Rule: ${rule[1]}.` : ''}${paxos ? ` In Paxos: ${paxos[1]}.` : ''}`;
  }

  /** Messages from where they were sent to where they arrived, or were lost. */
  pair() {
    const messages = [];
    const open = new Map();
    for (const event of this.events) {
      if (event.kind === 'send' || event.kind === 'lost') {
        const message = {...event, from: event.at, to: event.peer, endMs: null, lost: event.kind === 'lost'};
        message.look = VOTES.test(event.what) ? 'vote' : SIGNS.test(event.what) ? 'sign' : 'entry';
        const key = `${event.at} ${event.peer} ${event.what}`;
        const same = open.get(key) ?? [];
        if (message.lost && same.length) {
          same.pop().lost = true; // told twice: it left, and it was lost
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
          const answer = {...event, from: 'store', to: event.peer, endMs: null, look: sent?.look ?? 'sign'};
          open.set(id, answer);
          messages.push(answer);
        } else if (event.peer) {
          const answered = open.get(id); // the request itself, if it was refused and not executed
          if (answered && !event.what.includes('-> unclear')) answered.endMs = event.ms;
        } else {
          const message = {...event, from: event.at, to: 'store', endMs: null, lost: false};
          message.look = / (create|replace) /.test(event.what) ? 'entry' : 'sign';
          open.set(id, message);
          messages.push(message);
        }
      }
    }
    return messages;
  }

  at(name, ms) {
    const states = this.states[name];
    return states[place(states, ms)] ?? {name, life: 'down', role: '', epoch: 0, leader: '', commit: 0, durable: 0, first: 1, last: 0, runs: []};
  }

  leader(ms) {
    return this.replicas.map(name => this.at(name, ms))
      .filter(state => state.role === 'leader' && state.life === 'up')
      .sort((one, other) => other.epoch - one.epoch)[0];
  }

  /** Who ordered the entry at a slot of a replica's log; null if there is none. */
  epochAt({first, runs}, slot) {
    let left = slot - first;
    for (let i = 0; left >= 0 && i < runs.length; i += 2) {
      left -= runs[i + 1];
      if (left < 0) return runs[i];
    }
    return null;
  }

  root(ms) {
    return this.roots[place(this.roots, ms)]?.text ?? 'no root object yet';
  }

  /** What stands under one of `keys`; in the bucket, its numbers are hexadecimal. */
  object(key) {
    const [epoch, slot] = key.split('/').map(Number);
    const name = `log/${epoch.toString(16)}/${slot.toString(16)}`;
    return {epoch, slot, name, seal: this.seals.has(name)};
  }

  keys(ms) {
    return this.bucket[place(this.bucket, ms)]?.keys ?? NO_KEYS;
  }
}
