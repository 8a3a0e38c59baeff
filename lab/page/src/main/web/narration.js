// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Turns the key events of a trace into sentences in the terminology of the papers.
import {parseRequest} from './messages.js';

const FAULTS = [
  [/ isolate .*?(n\d)/, name => `${name} is cut off from the other servers.`],
  [/ partition (\S+)/, side => `The network separates ${side.replaceAll('+', ' and ')} from the other servers.`],
  [/ cut (\w+) (\w+)/, (one, other) => `The link between ${one} and ${other} is cut.`],
  [/ reconnect (\w+) (\w+)/, (one, other) => `The link between ${one} and ${other} is repaired.`],
  [/ clog (\w+) (\w+)/, (from, to) => `Messages from ${from} to ${to} are delayed.`],
  [/ drop (\w+) (\w+)/, (from, to) => `A message from ${from} to ${to} is dropped.`],
  [/ delay (\w+) (\w+)/, (from, to) => `A message from ${from} to ${to} is delayed.`],
  [/ drop-kind (\w+)/, type => `The network drops all ${type} messages.`],
  [/ mute .*?(n\d)/, name => `Messages from ${name} are lost.`],
  [/ stall-disk .*?(n\d)/, name => `The disk of ${name} stalls.`],
  [/ step-clock .*?(n\d)/, name => `The clock of ${name} jumps. Safety does not depend on it.`],
  [/ store-cut .*?(n\d)/, name => `${name} cannot reach the bucket.`],
  [/ store-reconnect .*?(n\d)/, name => `${name} can reach the bucket again.`],
  [/ store-lose-answer/, () => 'The response to the next PUT will be lost.'],
  [/ store-hold/, () => 'Writes to the bucket are delayed.'],
  [/ replace (\w+) (\w+)/, (old, next) => `The operator asks to replace ${old} with ${next}.`],
  [/ heal/, () => 'All faults are repaired.'],
  [/ (?:crash|restart|pause|resume|write|read|increment|snapshot)\b/, () => ''], // the server or client reports these
  [/^(?:at \S+ )?(.*)/, fault => `The scenario injects a fault: ${fault}.`],
];

function fault(run, {what}) {
  const [pattern, sentence] = FAULTS.find(([each]) => each.test(what));
  return sentence(...pattern.exec(what).slice(1));
}

function role(run, {at, what, ms}) {
  const state = run.at(at, ms);
  const epoch = `${run.words.epoch} ${state.epoch}`;
  if (what.startsWith('LEADER')) return `${at} becomes the ${run.roleName({role: 'leader'})} of ${epoch}.`;
  if (run.at(at, ms - 1e-6).role === 'leader') return `${at} steps down.`;
  if (!/^(CANDIDATE|VIEW CHANGE),/.test(what)) return '';
  return {
    raft: state.phase === 'pre-candidate' ? `${at} times out and asks for pre-votes.` : `${at} starts an election for ${epoch}.`,
    vsr: `${at} joins a view change.`,
    paxos: `${at} times out and starts phase 1.`,
    s3: `${at} tries to become the leader.`,
  }[run.protocol];
}

function note(run, {at, what, meaning}) {
  const [, candidate, reason] = /no (?:vote|promise): (\w+) is [^:]*: (.*)/.exec(what) ?? [];
  if (candidate) return `${at} rejects ${candidate}: ${reason.replaceAll('slot', 'entry')}.`;
  return meaning.includes('applies a rule') ? '' : meaning;
}

function commit(run, {at, what}) {
  const [, slot, epoch] = /slot (\d+), epoch (\d+)/.exec(what) ?? [];
  return run.label(epoch, slot).startsWith('x') ? `${at} commits entry ${slot} (${run.label(epoch, slot)}).` : '';
}

function request(run, {at, kind, what}) {
  if (at !== 'c0') return '';
  const {command, result} = parseRequest(what);
  return kind === 'call' ? `The client sends “${command}”.` : `The result of “${command}”: ${result}.`;
}

function life(run, {at, what, meaning, ms}) {
  if (ms <= 10 || !/^(starts|crashes|pauses|resumes)/.test(what)) return '';
  if (run.at(at, ms).removed) return `${at} has left the cluster and shuts down.`;
  return run.present(ms - 1e-6).includes(at) ? meaning : `${at} starts with an empty disk.`;
}

function stall(run, {at, what, meaning}) {
  const [, slot, copies] = /^entry (\d+) is on (\d+ of \d+) disks: no majority/.exec(what) ?? [];
  if (slot) return `${at} cannot commit entry ${slot}, which is on only ${copies} disks.`;
  if (what.endsWith('not counted')) return ''; // the leader reports this itself
  const reached = /^reaches (\d+ of \d+)/.exec(what)?.[1];
  if (reached) return `${at} can reach only ${reached} servers, counting itself, which is not a majority.`;
  return what.startsWith('ignored') ? `${at} rejects a message from another ${run.words.epoch}.` : meaning;
}

export function describeViolation(run, {what}) {
  const [, name, slot, epoch] = /(\w+) leads epoch \d+ without the committed \w+\(slot (\d+), epoch (\d+)/.exec(what) ?? [];
  if (name) return `Safety violation: the new leader ${name} lacks the committed entry ${slot} (${run.label(epoch, slot)}).`;
  if (what.includes('replaced the marker')) return 'Safety violation: an old leader added an entry after its epoch had ended.';
  return `Safety violation: ${what.replace(/[A-Z]+\(slot (\d+), epoch (\d+)[^)]*\)/g, `entry $1 of ${run.words.epoch} $2`)}.`;
}

const NARRATORS = {
  FAULT: fault, VIOLATION: describeViolation, why: stall, call: request, reply: request, role, note, commit,
  life, snap: (run, {meaning}) => meaning,
};

/** Returns the narration of a run. Sentences marked `explains` may reveal a quiz answer. */
export function storyOf(run) {
  return run.events.flatMap(event => {
    const text = NARRATORS[event.kind]?.(run, event);
    return text ? [{ms: event.ms, text, explains: event.kind === 'why' || event.kind === 'note'}] : [];
  }).filter(({text}, i, all) => text !== all[i - 1]?.text);
}
