// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Chooses the playback speed: slow while something happens, and fast in between.
import {floorIndex} from './timeline.js';

const MESSAGE_SECONDS = 1.3;
const HEARTBEAT_SECONDS = .55;
const STEP_SECONDS_MAX = 12;

function distanceToNext(list, ms) {
  return (list[floorIndex(list, ms) + 1]?.ms ?? Infinity) - ms;
}

function rateOf(run, ms) {
  const ahead = distanceToNext(run.story, ms);
  if (run.hasTraffic) { // there is always a message in flight, so slow down for key events only
    const since = ms - (run.story[floorIndex(run.story, ms)]?.ms ?? -Infinity);
    return Math.min(700, 1 + 1.9 * Math.min(since, ahead));
  }
  const moving = run.inFlight(ms).filter(message => ms < message.ms + message.travelMs);
  const idle = 5 * run.latencyMs + 1.5 * Math.min(ahead, distanceToNext(run.messages, ms));
  return Math.min(800, idle, ...moving.map(({travelMs, category}) =>
    travelMs / (category === 'heartbeat' ? HEARTBEAT_SECONDS : MESSAGE_SECONDS)));
}

/** Returns the simulated milliseconds to play per second. */
export function rate(runs, ms) {
  return Math.min(...runs.map(run => rateOf(run, ms)));
}

/** Returns the factor by which to speed up a lesson step that would otherwise take too long. */
export function speedUp(runs, fromMs, untilMs) {
  let seconds = 0;
  for (let ms = fromMs; ms < untilMs && seconds < 600; seconds += .05) ms += rate(runs, ms) * .05;
  return Math.max(1, seconds / STEP_SECONDS_MAX);
}
