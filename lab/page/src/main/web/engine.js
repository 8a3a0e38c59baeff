// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Calls the simulator, which runs in a web worker.
import {Run} from './run.js';

const plain = new URLSearchParams(location.search).has('plain'); // forces the JavaScript fallback
const worker = new Worker(plain ? 'worker.js?plain' : 'worker.js');
const crashed = new Promise(resolve => {
  worker.onerror = event => resolve({failure: event.message || 'The simulator cannot be loaded.'});
});
const waiting = new Map();
let calls = 0;

worker.onmessage = ({data}) => {
  waiting.get(data.id)(data);
  waiting.delete(data.id);
};

/** Calls a method of LabApi. The worker handles calls in order. */
export async function call(method, ...args) {
  const response = new Promise(resolve => waiting.set(++calls, resolve));
  worker.postMessage({id: calls, call: method, args});
  const {answer, failure} = await Promise.race([response, crashed]);
  const result = failure ? {error: failure} : JSON.parse(answer);
  if (result.error) throw new Error(result.error);
  return result;
}

/**
 * Runs a script on the given protocols, or by default on those that it lists. A lesson with steps
 * always shows its own protocols, because its text and answers describe them.
 */
export async function simulate({script, protocols, sandbox}) {
  const lesson = await call('lesson', script);
  const judged = lesson.questions.length ? lesson.protocols : [];
  // The worker computes the quiz answers from its most recent runs. Queue all calls at once, so that
  // no run of another script can come in between.
  const [, recordings, answers] = await Promise.all([
    call('lesson', script),
    Promise.all(judged.map(protocol => call('record', protocol, script))),
    call('outcomes', script),
  ]);
  const required = !protocols || (lesson.steps.length && !sandbox) ? lesson.protocols : [];
  const runs = await Promise.all([...new Set([...required, ...protocols ?? []])].map(async protocol =>
    new Run(recordings[judged.indexOf(protocol)] ?? await call('record', protocol, script))));
  return {lesson: {...lesson, answers}, runs};
}
