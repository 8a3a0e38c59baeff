// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Turns a manual message drop or delay into a scenario line, so that a shared URL reproduces it.

const micros = event => Math.floor(Math.round(event.ms * 1e6) / 1000);

/** Returns true if the event is a message between replicas, which a scenario can drop or delay. */
export function canChange(run, event) {
  return event.kind === 'send' && run.replicas.includes(event.at) && run.replicas.includes(event.peer);
}

/** Returns the scenario line that drops this message, or delays it by `lateMs`. */
export function line(run, event, lateMs) {
  const from = micros(event);
  const same = run.events.filter(other => (other.kind === 'send' || other.kind === 'lost')
    && other.at === event.at && other.peer === event.peer && micros(other) === from);
  const number = same.findIndex(other => other.id === event.id) + 1;
  const which = `${event.at} ${event.peer}${number > 1 ? ` by ${number}` : ''}`;
  return `at ${from}us ${run.protocol} ${lateMs ? `delay ${which} for ${Math.max(1, Math.round(lateMs))}ms` : `drop ${which}`}`;
}
