// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Edits scenario scripts. Each user action is stored as a script line, so that it can be undone or
// shared in a URL.

export const TIME_MAX_MS = 300000;
const UNIT_MS = {ns: 1e-6, us: 1e-3, ms: 1, s: 1000, m: 60000, min: 60000};
const REVERSIBLE = /\s(crash|kill|pause|isolate|partition|cut|clog)\s/i;

function duration(line, keyword) {
  const [, amount, unit] = new RegExp(`\\b${keyword}\\s+([\\d.]+)\\s*([a-z]+)`).exec(line.toLowerCase()) ?? [];
  return amount * UNIT_MS[unit];
}

export function emptySandbox(nodes = 5) {
  return `# run: raft\nseed 7\ntime 5s\nnetwork distant\nnodes ${nodes}\nclients 0\n`;
}

export function isEmptySandbox(script) {
  return withDuration(script, 0) === withDuration(emptySandbox(), 0);
}

const withoutTimes = text => text.toLowerCase().replace(/\s(after|for|by)\s+\S+/g, '').replace(/\s+/g, ' ').replace(' kill ', ' crash ');
const isCausedBy = (event, line) => withoutTimes(event.what).startsWith(withoutTimes(line));

function hasFired(line, runs, ms) {
  return runs.some(run => run.events.some(event => event.kind === 'FAULT' && event.ms <= ms && isCausedBy(event, line)));
}

/** Removes the narration and everything that the script would do after `ms`. */
export function truncate(script, runs, ms) {
  return script.split('\n').flatMap(text => {
    if (/^\s*# {0,2}(run|without):/.test(text)) return [text];
    const line = text.replace(/#.*/, '').trim();
    if (!line || duration(line, 'at') > ms || (/^when\s/i.test(line) && !hasFired(line, runs, ms))) return [];
    const endsLater = REVERSIBLE.test(line) && duration(line, 'at') + duration(line, 'for') > ms;
    return [endsLater ? line.replace(/\sfor\s+[\d.]+\s*[a-z]+/i, '') : line];
  }).map(line => `${line}\n`).join('');
}

/**
 * Ends a fault of the leader or a follower by giving it a duration. Returns null if the script has
 * no such line without one.
 */
export function endFault(script, {fault, untilMs}) {
  const lines = script.split('\n');
  const index = lines.findIndex(line => {
    const [action] = /(\s(raft|vsr|paxos|s3))?\s\S+\s+(leader|follower)$/i.exec(line) ?? [];
    const hasStarted = /^when\s/i.test(line) ? isCausedBy(fault, line) : Math.abs(duration(line, 'at') - fault.ms) < 1e-6;
    return action && hasStarted && withoutTimes(fault.what).includes(withoutTimes(action));
  });
  if (index < 0) return null;
  lines[index] += ` for ${Math.round((untilMs - fault.ms) * 1000)}us`;
  return lines.join('\n');
}

/** Sets the script's duration, unless that would change its randomly generated options. */
export function withDuration(script, ms) {
  if (/^base\s+(?!calm)/im.test(script)) return script;
  const line = `time ${Math.min(TIME_MAX_MS, Math.ceil(ms))}ms`;
  return /^time\s.*$/im.test(script) ? script.replace(/^time\s.*$/im, line) : `${line}\n${script}`;
}

/** Returns a value that the script has not written yet. */
export function nextValue(script) {
  return 1 + Math.max(0, ...[...script.matchAll(/write(?:-to \S+ by)? (\d{1,8})\b/g)].map(match => Number(match[1])));
}

/** Returns the lines that apply faults just after `ms`, and a time at which they are visible. */
export function faultsAt(ms, ...faults) {
  // Schedule a crash at an odd millisecond. The simulator then leaves the connections open, so the
  // other servers detect the crash through their election timers.
  const micros = faults[0].startsWith('crash') ? ((Math.floor(ms) + 1) | 1) * 1000 : Math.floor(ms * 1000) + 1;
  return {lines: faults.map(fault => `at ${micros}us ${fault}`), ms: (micros + 50) / 1000};
}
