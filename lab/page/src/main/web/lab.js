// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The main page controller: lessons, playback and group layout.
import {element, write} from './dom.js';
import {Group} from './group.js';
import {canChange, line} from './message-faults.js';
import {chooser} from './chooser.js';
import {quorums} from './quorums.js';
import {showRule, withRule} from './rules.js';
import {Run, floorIndex} from './run.js';
import {Steps} from './steps.js';

const $ = id => document.getElementById(id);
const LEAD_IN_MS = 25;
const DEFAULT_SPAN_MS = 30;
const TEXT_EVERY_MS = 100; // throttles text updates during playback; they cost more than the diagrams

const plain = new URLSearchParams(location.search).has('plain'); // forces the JavaScript fallback, for testing
const worker = new Worker(plain ? 'worker.js?plain' : 'worker.js');
const waiting = new Map();
let calls = 0;
worker.onmessage = ({data}) => {
  const {resolve, reject} = waiting.get(data.id);
  waiting.delete(data.id);
  if (data.failure) reject(new Error(data.failure)); else resolve(JSON.parse(data.answer));
};
worker.onerror = event => fail(new Error(event.message || 'the simulator cannot be loaded'));

async function callWorker(call, ...args) {
  const answer = await new Promise((resolve, reject) => {
    waiting.set(++calls, {resolve, reject});
    worker.postMessage({id: calls, call, args});
  });
  if (answer.error) throw new Error(answer.error);
  return answer;
}

const tip = element('div', '', 'tip');
tip.hidden = true;
document.body.append(tip);

let opened = 0;
let script = '';
let groups = [];
let keyEvents = [];
let questions = [];
let asked = 0;
let predicted = null;
let nowMs = 0;
let endMs = 1;
let spanMs = DEFAULT_SPAN_MS;
let playing = false;
let lastFrame = 0;
let nextFrame = 0;
let lastText = 0;
let textTurn = 0;
let prices = null;
let stepped = null; // the event selected with the arrow keys, and its run
let colours = {};
let paxosWanted = false;
let changed = false; // true once the user changes the scenario, which invalidates its questions
let chosen = null; // the selected message and its run
const steps = new Steps(document.querySelector('#steps table'), zoomTo);

function readColours() {
  const style = getComputedStyle(document.documentElement);
  for (const name of ['text', 'soft', 'line', 'main', 'bad', 'card']) colours[name] = style.getPropertyValue(`--${name}`).trim();
}

/** Returns the latest viewable time: the start of the next question, or its end once answered. */
function limit() {
  const next = questions[asked];
  return !next ? endMs : (predicted === null ? next.askNanos : next.untilNanos) / 1e6;
}

/**
 * Returns the time after which explanations are hidden until the user answers the next question.
 */
function hiddenAfter() {
  return questions[asked] && predicted === null ? (questions[asked - 1]?.untilNanos ?? 0) / 1e6 : Infinity;
}

function drawDiagrams() {
  for (const {diagram} of groups) diagram.draw(nowMs, spanMs, colours);
}

function showTime() {
  steps.draw(groups, nowMs);
  $('slider').max = endMs;
  $('slider').value = nowMs;
  $('slider').setAttribute('aria-valuetext', `${(nowMs / 1000).toFixed(3)} seconds`);
  write($('clock'), `${(nowMs / 1000).toFixed(4)} s`);
}

function draw() {
  nowMs = Math.max(0, Math.min(nowMs, limit()));
  drawDiagrams();
  for (const group of groups) group.show(nowMs, hiddenAfter());
  showTime();
  if (questions[asked] && nowMs >= limit()) {
    if (predicted === null) question(); else if (questions[asked].right) verdict();
  }
}

function play(on) {
  cancelAnimationFrame(nextFrame);
  playing = on && nowMs < limit();
  $('play').textContent = playing ? 'Pause' : 'Play';
  if (playing) {
    showEvent();
    lastFrame = performance.now();
    nextFrame = requestAnimationFrame(frame);
  } else {
    spanMs = Math.min(spanMs, 2 * DEFAULT_SPAN_MS); // zoom in while paused
    draw();
  }
}

/** Returns the playback speed: slow near key events and fast between them. */
function playbackRate() {
  const fixed = Number($('speed').value);
  if (fixed) return fixed;
  const before = floorIndex(keyEvents, nowMs);
  const since = before < 0 ? 1e9 : nowMs - keyEvents[before].ms;
  const ahead = before + 1 < keyEvents.length ? keyEvents[before + 1].ms - nowMs : 1e9;
  return Math.min(700, 2 + 1.9 * Math.min(since, ahead));
}

function frame(time) {
  const seconds = Math.max(0, Math.min(.05, (time - lastFrame) / 1000));
  lastFrame = time;
  const rate = playbackRate();
  const wanted = Math.max(4, Math.min(1500, rate * 2.5));
  spanMs += (wanted - spanMs) * Math.min(1, seconds * 3);
  nowMs += rate * seconds;
  if (nowMs >= limit()) {
    play(false);
    return;
  }
  drawDiagrams();
  if (time - lastText >= TEXT_EVERY_MS / (groups.length + 1)) { // update one text panel per frame
    lastText = time;
    const group = groups[textTurn++ % (groups.length + 1)];
    if (group) group.show(nowMs, hiddenAfter()); else showTime();
  }
  nextFrame = requestAnimationFrame(frame);
}

function question() {
  if (!$('question').hidden) return;
  const {text, options} = questions[asked];
  $('ask').textContent = text;
  $('options').replaceChildren(...options.map((option, i) => {
    const label = document.createElement('label');
    const input = document.createElement('input');
    Object.assign(input, {type: 'radio', name: 'option', value: i, required: true});
    label.append(input, ` ${option}`);
    return label;
  }));
  $('question').hidden = false;
  $('question').scrollIntoView({block: 'nearest'});
}

function verdict() {
  const {options, right, why} = questions[asked];
  const paragraph = document.createElement('p');
  const correct = right.includes(predicted);
  paragraph.className = correct ? 'right' : 'wrong';
  const head = document.createElement('b');
  const correctText = right.map(i => options[i].replace(/\.$/, '')).join('; ');
  head.textContent = correct ? `✓ Correct: “${correctText}”.`
    : right.length ? `✕ Incorrect. The answer is: “${correctText}”.` : '✕ None of the options matched this run.';
  paragraph.append(head, ` ${why}`);
  $('verdict').append(paragraph);
  predicted = null;
  asked++;
}

$('question').onsubmit = event => {
  event.preventDefault();
  predicted = Number(new FormData($('question')).get('option'));
  $('question').hidden = true;
  $('play').focus();
  play(true);
};

function fail(error) {
  $('error').textContent = error.message;
  if (!groups.length) $('title').textContent = error.message; // the page is otherwise empty
  document.body.dataset.state = 'failed';
}

/** Initializes the page for a scenario, once its first run has been recorded. */
function begin(lesson, text, run, at, custom) {
  script = text;
  $('script').value = text;
  $('title').textContent = custom ? 'Custom scenario' : lesson.title || 'Custom scenario';
  $('about').textContent = custom ? 'The original scenario with your changes.' : lesson.about;
  changed = custom;
  showRule($('rule'), $('without'), lesson);
  questions = custom ? [] : lesson.questions;
  asked = 0;
  predicted = null;
  $('question').hidden = true;
  $('verdict').replaceChildren();
  $('report').replaceChildren();
  $('stage').replaceChildren();
  groups = [];
  keyEvents = [];
  endMs = run.endMs;
  showEvent();
  const target = $('target').value;
  $('target').replaceChildren(...[['the leader', 'leader'], ['a follower', 'follower'], ...run.replicas.map(name => [name, name])]
    .map(([words, name]) => new Option(words, name, false, name === target)));
  $('lose-answer').hidden = !lesson.protocols.includes('s3');
  const first = run.events.find(event => event.kind === 'FAULT');
  const start = questions.length ? questions[0].askNanos / 1e6 : first ? first.ms : LEAD_IN_MS;
  nowMs = at ?? Math.max(0, start - LEAD_IN_MS);
  spanMs = DEFAULT_SPAN_MS;
}

function add(run) {
  const group = new Group(run, prices, tip, zoomTo, onMessageEdit);
  groups.push(group);
  $('stage').append(group.box);
  arrange();
}

/** Updates the layout after a group is added or removed, or the window is resized. */
function arrange() {
  $('stage').className = groups.length === 4 ? 'four' : '';
  keyEvents = groups.flatMap(({run}) => run.keyEvents).sort((one, other) => one.ms - other.ms);
  for (const {diagram} of groups) diagram.measure();
  draw();
}

/** Runs a scenario. `at` is the initial playback time, and `custom` skips the questions. */
async function open(text, {at = null, custom = false} = {}) {
  const generation = ++opened;
  play(false);
  $('error').textContent = '';
  document.body.dataset.state = 'running';
  try {
    const lesson = await callWorker('lesson', text);
    for (const [i, protocol] of lesson.protocols.entries()) {
      const recording = await callWorker('record', protocol, text);
      if (generation !== opened) return; // another scenario was opened in the meantime
      const run = new Run(recording);
      if (i === 0) begin(lesson, text, run, at, custom);
      add(run);
      if (i === 0 && !matchMedia('(prefers-reduced-motion: reduce)').matches) play(true);
    }
    if (questions.length) {
      const outcomes = await callWorker('outcomes', text);
      if (generation !== opened) return;
      questions.forEach((question, i) => { question.right = outcomes[i]; });
      draw();
    }
    $('paxos').disabled = lesson.protocols.includes('paxos');
    $('paxos').checked = $('paxos').disabled || paxosWanted;
    await syncPaxosGroup(generation);
    if (generation === opened) document.body.dataset.state = 'ready';
  } catch (error) {
    if (generation !== opened) return;
    $('script').value = text; // let the user fix the script in the editor
    fail(error);
  }
}

/** Adds or removes the optional Paxos group. Call it only after the questions are evaluated. */
async function syncPaxosGroup(generation) {
  const paxosIndex = groups.findIndex(group => group.run.protocol === 'paxos');
  if ($('paxos').checked && paxosIndex < 0) {
    const recording = await callWorker('record', 'paxos', script);
    if (generation === opened && $('paxos').checked) add(new Run(recording));
  } else if (!$('paxos').checked && paxosIndex >= 0) {
    groups.splice(paxosIndex, 1)[0].box.remove();
    arrange();
  }
}

$('paxos').onchange = () => {
  paxosWanted = $('paxos').checked;
  syncPaxosGroup(opened).catch(fail);
};

/** Shows an event's explanation, with drop and delay controls for a message between replicas. */
function showEvent(run = null, event = null) {
  $('event').textContent = event
    ? `${run.words.name}, ${event.at}${event.peer ? ` and ${event.peer}` : ''}: ${run.explain(event)} (${event.what})`
    : '';
  chosen = event && canChange(run, event) ? {run, event} : null;
  $('controls').hidden = !chosen;
  stepped = event && {run, event};
}

/** Handles a click on a message, or a drag that delays it by `lateMs`. */
function onMessageEdit(run, event, lateMs) {
  if (event.ms > limit()) return;
  play(false);
  showEvent(run, event);
  if (lateMs) change(line(run, event, lateMs), event.ms);
}

$('lose').onclick = () => change(line(chosen.run, chosen.event, 0), chosen.event.ms);
$('delay').onclick = () => {
  if ($('late').reportValidity()) change(line(chosen.run, chosen.event, $('late').valueAsNumber), chosen.event.ms);
};

/** Appends a line to the scenario and jumps to the time at which it takes effect. */
function change(added, ms) {
  showEvent();
  open(`${script.replace(/\n*$/, '\n')}${added}\n`, {at: ms + .05, custom: true});
}

function seek(ms) {
  showEvent();
  nowMs = ms;
  play(false);
}

/** Jumps to the given time and zooms in. */
function zoomTo(ms) {
  spanMs = 5;
  seek(ms + .05);
}

/** Moves to the next or previous event in any group and explains it. */
function step(forward) {
  // Simultaneous events are ordered by group, so that stepping visits all of them.
  const from = stepped?.event.ms === nowMs ? groups.findIndex(({run}) => run === stepped.run) : -1;
  const near = groups.map(({run}, i) => {
    if (i === from) return {run, event: run.events[stepped.event.id + (forward ? 1 : -1)]};
    const passed = from < 0 ? forward : i < from;
    return {run, event: run.events[floorIndex(run.events, passed ? nowMs : nowMs - 1e-7) + (forward ? 1 : 0)]};
  }).filter(({event}) => event).sort((one, other) => one.event.ms - other.event.ms);
  const found = near[forward ? 0 : near.length - 1];
  spanMs = Math.min(spanMs, 12);
  seek(found ? found.event.ms : forward ? endMs : 0);
  if (found && found.event.ms <= limit()) showEvent(found.run, found.event);
}

function skip() {
  const next = keyEvents[floorIndex(keyEvents, nowMs + .5) + 1];
  spanMs = 12;
  seek(next ? next.ms + .3 : endMs);
}

$('play').onclick = () => play(!playing);
$('back').onclick = () => step(false);
$('step').onclick = () => step(true);
$('skip').onclick = skip;
$('slider').oninput = () => {
  spanMs = Math.min(spanMs, DEFAULT_SPAN_MS);
  seek(Number($('slider').value));
};
addEventListener('resize', arrange);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => { readColours(); draw(); });
addEventListener('keydown', event => {
  const {key, target} = event;
  const busy = event.ctrlKey || event.metaKey || event.altKey || target.closest('input, textarea, select');
  if (busy || (key === ' ' && target.closest('button, summary'))) return;
  const actions = {' ': () => play(!playing), ArrowLeft: () => step(false), ArrowRight: () => step(true), n: skip, N: skip};
  const action = actions[key];
  if (action) {
    event.preventDefault();
    action();
  }
});

$('actions').onclick = async event => {
  const action = event.target.dataset.what;
  if (!action || !groups.length || (action.includes('VALUE') && !$('value').reportValidity())) return;
  const what = action.replace('TARGET', $('target').value).replace('VALUE', $('value').valueAsNumber);
  const at = nowMs;
  try {
    let longer = script;
    if (at + 2500 > endMs && !/^base (?!calm)/m.test(script)) {
      const time = `time ${Math.ceil(at) + 3000}ms`;
      longer = /^time .*$/m.test(script) ? script.replace(/^time .*$/m, time) : `${time}\n${script}`;
    }
    const forked = await callWorker('fork', longer, at * 1e6, what);
    await open(forked.script, {at, custom: true});
  } catch (error) {
    fail(error);
  }
};

$('editor').onsubmit = event => {
  event.preventDefault();
  open($('script').value);
};
$('rule').onchange = () => open(withRule($('script').value, $('rule').value), {custom: changed});
$('restore').onclick = () => {
  $('play').focus(); // the clicked button is about to be hidden
  open(withRule(script, ''), {custom: changed});
};
$('link').onclick = async () => {
  const link = `${location.href.split('#')[0]}#${changed ? 'own' : 'story'}=${encodeURIComponent($('script').value)}`;
  history.replaceState(null, '', link);
  try {
    await navigator.clipboard.writeText(link);
    $('report').textContent = 'Link copied. It contains the whole scenario, including its seed.';
  } catch {
    $('report').textContent = 'Copy the link from the address bar. It contains the whole scenario, including its seed.';
  }
};
$('check').onclick = async () => {
  $('report').textContent = 'Running all protocols to completion…';
  try {
    const lines = [];
    for (const {run} of groups) {
      const {option, hash, failure} = await callWorker('check', run.protocol, script);
      const line = document.createElement('p');
      const code = document.createElement('code');
      code.textContent = `./quorate sim --backend ${run.protocol} --scenario scenario.txt${option}`;
      line.append(code, ` gives trace ${hash}${failure ? `, and fails: ${failure}` : ''}`);
      lines.push(line);
    }
    $('report').replaceChildren(...lines);
  } catch (error) {
    fail(error);
  }
};

function decodeLink(value) {
  try {
    return decodeURIComponent(value);
  } catch {
    throw new Error('This link is truncated or malformed. Copy the full link again, or choose a lesson.');
  }
}

async function start() {
  readColours();
  quorums($('quorums'));
  prices = await (await fetch('prices-standard.json')).json();
  chooser($('chooser'), prices);
  const names = (await (await fetch('lessons/list.txt')).text()).trim().split('\n');
  const texts = await Promise.all(names.map(async name => (await fetch(`lessons/${name}.txt`)).text()));
  $('lessons').append(...names.map((name, i) => new Option(/^# title: (.*)$/m.exec(texts[i])?.[1] ?? name, name)));
  const choose = name => open(texts[Math.max(0, names.indexOf(name))]);
  $('lessons').onchange = () => {
    history.replaceState(null, '', `#lesson=${$('lessons').value}`);
    choose($('lessons').value);
  };
  const follow = async () => {
    const [word, value = ''] = location.hash.slice(1).split('=');
    if (word === 'story' || word === 'own') {
      $('lessons').value = '';
      return open(decodeLink(value), {custom: word === 'own'});
    }
    $('lessons').value = names.includes(value) ? value : names[0];
    return choose($('lessons').value);
  };
  addEventListener('hashchange', () => follow().catch(fail));
  await follow();
}

start().catch(fail);
