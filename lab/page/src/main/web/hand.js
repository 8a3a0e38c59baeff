// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// One message, lost or late by hand: written into the story as a line, so that a link repeats it.

const micros = event => Math.floor(Math.round(event.ms * 1e6) / 1000);

/** Whether the story can do something to it: messages between replicas, not calls or requests. */
export function canChange(run, event) {
  return event.kind === 'send' && run.replicas.includes(event.at) && run.replicas.includes(event.peer);
}

/** The line of a scenario that loses this message, or lets it arrive so much later. */
export function line(run, event, lateMs) {
  const from = micros(event);
  const same = run.events.filter(other => (other.kind === 'send' || other.kind === 'lost')
    && other.at === event.at && other.peer === event.peer && micros(other) === from);
  const number = same.findIndex(other => other.id === event.id) + 1;
  const which = `${event.at} ${event.peer}${number > 1 ? ` by ${number}` : ''}`;
  return `at ${from}us ${run.protocol} ${lateMs ? `delay ${which} for ${Math.max(1, Math.round(lateMs))}ms` : `drop ${which}`}`;
}
