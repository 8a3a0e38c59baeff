// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The page: lessons, time, groups side by side.
import {element, write} from './dom.js';
import {Group} from './group.js';
import {canChange, line} from './hand.js';
import {chooser} from './chooser.js';
import {quorums} from './quorums.js';
import {showRule, withRule} from './rules.js';
import {Run, place} from './run.js';
import {Steps} from './steps.js';

const $ = id => document.getElementById(id);
const LEAD_IN_MS = 25;
const CALM_SPAN_MS = 30;
const TEXT_EVERY_MS = 100; // while it plays: nobody reads faster, and text costs more than the diagrams

const plain = new URLSearchParams(location.search).has('plain'); // for trying the fallback
const worker = new Worker(plain ? 'worker.js?plain' : 'worker.js');
const waiting = new Map();
let calls = 0;
worker.onmessage = ({data}) => {
  const {ok, bad} = waiting.get(data.id);
  waiting.delete(data.id);
  if (data.failure) bad(new Error(data.failure)); else ok(JSON.parse(data.answer));
};
worker.onerror = event => fail(new Error(event.message || 'the simulator cannot be loaded'));

async function ask(call, ...args) {
  const answer = await new Promise((ok, bad) => {
    waiting.set(++calls, {ok, bad});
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
let story = [];
let questions = [];
let asked = 0;
let predicted = null;
let nowMs = 0;
let endMs = 1;
let spanMs = CALM_SPAN_MS;
let playing = false;
let lastFrame = 0;
let nextFrame = 0;
let lastText = 0;
let textTurn = 0;
let prices = null;
let stepped = null; // the event that the arrows have led to, and its run
let colours = {};
let paxosWanted = false;
let changed = false; // by hand: the questions of the lesson no longer fit
let chosen = null; // a message, and the run that it belongs to
const steps = new Steps(document.querySelector('#steps table'), look);

function readColours() {
  const style = getComputedStyle(document.documentElement);
  for (const name of ['text', 'soft', 'line', 'main', 'bad', 'card']) colours[name] = style.getPropertyValue(`--${name}`).trim();
}

/** Up to where one may look: no further than the next question, or the end of its answer. */
function limit() {
  const next = questions[asked];
  return !next ? endMs : (predicted === null ? next.askNanos : next.untilNanos) / 1e6;
}

/** While a prediction is still to be made, nothing is explained that came after the last one. */
function secret() {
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
  for (const group of groups) group.show(nowMs, secret());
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
    say();
    lastFrame = performance.now();
    nextFrame = requestAnimationFrame(frame);
  } else {
    spanMs = Math.min(spanMs, 2 * CALM_SPAN_MS); // what stands still can be looked at closely
    draw();
  }
}

/** Slow near changes, quick between them. */
function pace() {
  const fixed = Number($('speed').value);
  if (fixed) return fixed;
  const before = place(story, nowMs);
  const since = before < 0 ? 1e9 : nowMs - story[before].ms;
  const ahead = before + 1 < story.length ? story[before + 1].ms - nowMs : 1e9;
  return Math.min(700, 2 + 1.9 * Math.min(since, ahead));
}

function frame(time) {
  const seconds = Math.max(0, Math.min(.05, (time - lastFrame) / 1000));
  lastFrame = time;
  const rate = pace();
  const wanted = Math.max(4, Math.min(1500, rate * 2.5));
  spanMs += (wanted - spanMs) * Math.min(1, seconds * 3);
  nowMs += rate * seconds;
  if (nowMs >= limit()) {
    play(false);
    return;
  }
  drawDiagrams();
  if (time - lastText >= TEXT_EVERY_MS / (groups.length + 1)) { // one part of the text in a frame
    lastText = time;
    const group = groups[textTurn++ % (groups.length + 1)];
    if (group) group.show(nowMs, secret()); else showTime();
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
  const said = document.createElement('p');
  const good = right.includes(predicted);
  said.className = good ? 'right' : 'wrong';
  const head = document.createElement('b');
  const came = right.map(i => options[i].replace(/\.$/, '')).join('; ');
  head.textContent = good ? `✓ As you said: “${came}”.`
    : right.length ? `✕ It went otherwise: “${came}”.` : '✕ None of the answers came true.';
  said.append(head, ` ${why}`);
  $('verdict').append(said);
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
  if (!groups.length) $('title').textContent = error.message; // nothing else is there to see
  document.body.dataset.state = 'failed';
}

/** Sets the page up for a story whose first group is there. */
function begin(lesson, text, run, at, free) {
  script = text;
  $('script').value = text;
  $('title').textContent = free ? 'Your own story' : lesson.title || 'Your own story';
  $('about').textContent = free ? 'The same beginning, another end.' : lesson.about;
  changed = free;
  showRule($('rule'), $('without'), lesson);
  questions = free ? [] : lesson.questions;
  asked = 0;
  predicted = null;
  $('question').hidden = true;
  $('verdict').replaceChildren();
  $('said').replaceChildren();
  $('stage').replaceChildren();
  groups = [];
  story = [];
  endMs = run.endMs;
  say();
  const whom = $('whom').value;
  $('whom').replaceChildren(...[['the leader', 'leader'], ['a follower', 'follower'], ...run.replicas.map(name => [name, name])]
    .map(([words, name]) => new Option(words, name, false, name === whom)));
  $('lose-answer').hidden = !lesson.protocols.includes('s3');
  const first = run.events.find(event => event.kind === 'FAULT');
  const start = questions.length ? questions[0].askNanos / 1e6 : first ? first.ms : LEAD_IN_MS;
  nowMs = at ?? Math.max(0, start - LEAD_IN_MS);
  spanMs = CALM_SPAN_MS;
}

function add(run) {
  const group = new Group(run, prices, tip, look, hand);
  groups.push(group);
  $('stage').append(group.box);
  arrange();
}

/** After a group came or went, or the width changed. */
function arrange() {
  $('stage').className = groups.length === 4 ? 'four' : '';
  story = groups.flatMap(({run}) => run.story).sort((one, other) => one.ms - other.ms);
  for (const {diagram} of groups) diagram.measure();
  draw();
}

/** Runs a story; `at` is where to look first, `free` leaves its questions out. */
async function open(text, {at = null, free = false} = {}) {
  const turn = ++opened;
  play(false);
  $('error').textContent = '';
  document.body.dataset.state = 'running';
  try {
    const lesson = await ask('lesson', text);
    for (const [i, protocol] of lesson.protocols.entries()) {
      const told = await ask('record', protocol, text);
      if (turn !== opened) return; // something else was chosen meanwhile
      const run = new Run(told);
      if (i === 0) begin(lesson, text, run, at, free);
      add(run);
      if (i === 0 && !matchMedia('(prefers-reduced-motion: reduce)').matches) play(true);
    }
    if (questions.length) {
      const outcomes = await ask('outcomes', text);
      if (turn !== opened) return;
      questions.forEach((question, i) => { question.right = outcomes[i]; });
      draw();
    }
    $('paxos').disabled = lesson.protocols.includes('paxos');
    $('paxos').checked = $('paxos').disabled || paxosWanted;
    await besides(turn);
    if (turn === opened) document.body.dataset.state = 'ready';
  } catch (error) {
    if (turn !== opened) return;
    $('script').value = text; // to be mended there
    fail(error);
  }
}

/** Paxos beside the others, if the learner wants it; after the questions have their answers. */
async function besides(turn) {
  const there = groups.findIndex(group => group.run.protocol === 'paxos');
  if ($('paxos').checked && there < 0) {
    const told = await ask('record', 'paxos', script);
    if (turn === opened && $('paxos').checked) add(new Run(told));
  } else if (!$('paxos').checked && there >= 0) {
    groups.splice(there, 1)[0].box.remove();
    arrange();
  }
}

$('paxos').onchange = () => {
  paxosWanted = $('paxos').checked;
  besides(opened).catch(fail);
};

/** Says what an event means, and offers to change it if it is a message between replicas. */
function say(run = null, event = null) {
  $('event').textContent = event
    ? `${run.words.name}, ${event.at}${event.peer ? ` and ${event.peer}` : ''}: ${run.explained(event)} (${event.what})`
    : '';
  chosen = event && canChange(run, event) ? {run, event} : null;
  $('hand').hidden = !chosen;
  stepped = event && {run, event};
}

/** A message was clicked, or pulled down by so much time. */
function hand(run, event, lateMs) {
  if (event.ms > limit()) return;
  play(false);
  say(run, event);
  if (lateMs) change(line(run, event, lateMs), event.ms);
}

$('lose').onclick = () => change(line(chosen.run, chosen.event, 0), chosen.event.ms);
$('delay').onclick = () => {
  if ($('late').reportValidity()) change(line(chosen.run, chosen.event, $('late').valueAsNumber), chosen.event.ms);
};

/** Adds a line to the story, and looks at the moment that it changes. */
function change(added, ms) {
  say();
  open(`${script.replace(/\n*$/, '\n')}${added}\n`, {at: ms + .05, free: true});
}

function go(ms) {
  say();
  nowMs = ms;
  play(false);
}

/** Goes to what happened at a moment, closely. */
function look(ms) {
  spanMs = 5;
  go(ms + .05);
}

/** To the next event of any group, or the last one, and says what it means. */
function step(forward) {
  // Events of one instant come group by group, so that each of them can be reached.
  const from = stepped?.event.ms === nowMs ? groups.findIndex(({run}) => run === stepped.run) : -1;
  const near = groups.map(({run}, i) => {
    if (i === from) return {run, event: run.events[stepped.event.id + (forward ? 1 : -1)]};
    const passed = from < 0 ? forward : i < from;
    return {run, event: run.events[place(run.events, passed ? nowMs : nowMs - 1e-7) + (forward ? 1 : 0)]};
  }).filter(({event}) => event).sort((one, other) => one.event.ms - other.event.ms);
  const found = near[forward ? 0 : near.length - 1];
  spanMs = Math.min(spanMs, 12);
  go(found ? found.event.ms : forward ? endMs : 0);
  if (found && found.event.ms <= limit()) say(found.run, found.event);
}

function skip() {
  const next = story[place(story, nowMs + .5) + 1];
  spanMs = 12;
  go(next ? next.ms + .3 : endMs);
}

$('play').onclick = () => play(!playing);
$('back').onclick = () => step(false);
$('step').onclick = () => step(true);
$('skip').onclick = skip;
$('slider').oninput = () => {
  spanMs = Math.min(spanMs, CALM_SPAN_MS);
  go(Number($('slider').value));
};
addEventListener('resize', arrange);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => { readColours(); draw(); });
addEventListener('keydown', event => {
  const {key, target} = event;
  const busy = event.ctrlKey || event.metaKey || event.altKey || target.closest('input, textarea, select');
  if (busy || (key === ' ' && target.closest('button, summary'))) return;
  const deeds = {' ': () => play(!playing), ArrowLeft: () => step(false), ArrowRight: () => step(true), n: skip, N: skip};
  const deed = deeds[key];
  if (deed) {
    event.preventDefault();
    deed();
  }
});

$('deeds').onclick = async event => {
  const deed = event.target.dataset.what;
  if (!deed || !groups.length || (deed.includes('VALUE') && !$('value').reportValidity())) return;
  const what = deed.replace('WHOM', $('whom').value).replace('VALUE', $('value').valueAsNumber);
  const at = nowMs;
  try {
    let longer = script;
    if (at + 2500 > endMs && !/^base (?!calm)/m.test(script)) {
      const time = `time ${Math.ceil(at) + 3000}ms`;
      longer = /^time .*$/m.test(script) ? script.replace(/^time .*$/m, time) : `${time}\n${script}`;
    }
    const forked = await ask('fork', longer, at * 1e6, what);
    await open(forked.script, {at, free: true});
  } catch (error) {
    fail(error);
  }
};

$('editor').onsubmit = event => {
  event.preventDefault();
  open($('script').value);
};
$('rule').onchange = () => open(withRule($('script').value, $('rule').value), {free: changed});
$('restore').onclick = () => {
  $('play').focus(); // this button goes
  open(withRule(script, ''), {free: changed});
};
$('link').onclick = async () => {
  const link = `${location.href.split('#')[0]}#${changed ? 'own' : 'story'}=${encodeURIComponent($('script').value)}`;
  history.replaceState(null, '', link);
  try {
    await navigator.clipboard.writeText(link);
    $('said').textContent = 'The link is copied. It holds the whole story, with its seed.';
  } catch {
    $('said').textContent = 'The link is in the address bar. It holds the whole story, with its seed.';
  }
};
$('check').onclick = async () => {
  $('said').textContent = 'Running each to its end…';
  try {
    const lines = [];
    for (const {run} of groups) {
      const {option, hash, failure} = await ask('check', run.protocol, script);
      const line = document.createElement('p');
      const code = document.createElement('code');
      code.textContent = `./quorate sim --backend ${run.protocol} --scenario story.txt${option}`;
      line.append(code, ` gives trace ${hash}${failure ? `, and fails: ${failure}` : ''}`);
      lines.push(line);
    }
    $('said').replaceChildren(...lines);
  } catch (error) {
    fail(error);
  }
};

function linked(value) {
  try {
    return decodeURIComponent(value);
  } catch {
    throw new Error('This link is cut off or damaged: copy it again, whole, or choose a lesson.');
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
      return open(linked(value), {free: word === 'own'});
    }
    $('lessons').value = names.includes(value) ? value : names[0];
    return choose($('lessons').value);
  };
  addEventListener('hashchange', () => follow().catch(fail));
  await follow();
}

start().catch(fail);
