// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Connects the parts of the page.
//
// A session describes everything on screen: a script, the protocols shown, and the position in the
// run. Its draft is text in the editor that has not been run, and it is typed if its script came
// from there. Every change opens a new session, so an undo step or a URL only stores a session.
import {actionsFor} from './actions.js';
import {Course} from './course.js';
import {$} from './dom.js';
import {Editor} from './editor.js';
import {simulate} from './engine.js';
import {Group} from './group.js';
import {LessonPanel} from './lesson.js';
import {formatLink, parseLink} from './link.js';
import {closeDetachedMenu, openMenu} from './menu.js';
import {line} from './message-faults.js';
import {Player} from './player.js';
import {showRule, withRule} from './rules.js';
import {TERMINOLOGY} from './run.js';
import {TIME_MAX_MS, emptySandbox, endFault, faultsAt, nextValue, truncate, withDuration} from './script.js';
import {Tools} from './tools.js';
import {Work} from './work.js';

const LOOKAHEAD_MS = 4000; // how far the sandbox simulates beyond the current time

const course = new Course();
const work = new Work();
const player = new Player({onTime: draw, onEnd: extendSandbox});
const panel = new LessonPanel(player, {
  onComplete: () => course.complete(session.name),
  onLeave: () => navigate(course.after(session.name) ? `#lesson=${course.after(session.name).name}` : '#sandbox'),
});
const editor = new Editor({
  onRun: script => runScript({script}).then(() => scrollTo(0, 0)),
  onInput: () => work.store(snapshot()),
  onMistake: () => tools.select('editor'),
  protocols: () => shownProtocols(),
});
let tools;
let session = {script: ''};
let groups = [];
let narrated = []; // the protocols that the lesson's text is about
let openCount = 0;

const snapshot = () => ({...session, step: panel.index, choice: panel.choice, ms: player.nowMs, draft: editor.draft});
const shownProtocols = () => groups.map(({run}) => run.protocol);

function draw() {
  panel.update();
  const sinceMs = panel.step ? player.startMs : 0;
  for (const group of groups) {
    const highlights = narrated.includes(group.run.protocol) ? panel.highlights : [];
    group.draw(player.nowMs, {highlights, sinceMs, explains: !panel.step || (panel.step.question && !panel.isAsking), isPaused: !player.playing});
  }
  tools?.draw(player.nowMs, !panel.isAsking);
  document.body.classList.toggle('welcome', course.find(session.name)?.number === 1 && panel.index === 0);
}

function fail(error) {
  $('error').textContent = error.message;
  if (!groups.length) $('title').textContent = 'No lesson is open';
  $('error').scrollIntoView({block: 'nearest'});
  document.body.dataset.state = 'failed';
}

function showHeadings(lesson, hasSteps) {
  const entry = course.find(session.name);
  $('chapter').textContent = entry ? `Lesson ${entry.number} of ${course.lessons.length} · ${entry.chapter}` : '';
  $('title').textContent = session.sandbox ? 'Sandbox' : lesson.title || 'Custom scenario';
  $('about').textContent = session.sandbox ? '' : lesson.about;
  $('lesson').dataset.mode = hasSteps ? 'steps' : 'sandbox';
  $('narrated').textContent = hasSteps && groups.length > narrated.length
    ? `The text and the answers describe only ${narrated.map(protocol => TERMINOLOGY[protocol].short).join(', ')}.` : '';
  $('share').textContent = 'Share';
  showRule($('rule'), $('without'), lesson);
}

function showGroups(runs) {
  const focused = document.activeElement.closest('.group [role=button]');
  const protocol = focused?.closest('.group').dataset.protocol;
  groups = runs.map(run => new Group(run, showActions));
  $('groups').replaceChildren(...groups.map(({node}) => node));
  $('groups').dataset.count = groups.length;
  document.querySelector(`[data-protocol=${protocol}] [data-target=${focused?.dataset.target ?? 'n1'}]`)?.focus({preventScroll: true});
  player.runs = runs;
  tools.setRuns(runs);
  closeDetachedMenu();
}

function showUndo() {
  for (const node of document.querySelectorAll('.undo')) node.disabled = !work.past.length;
  for (const node of document.querySelectorAll('.redo')) node.disabled = !work.future.length;
}

function show(next, {lesson, runs}, resume) {
  session = next;
  narrated = lesson.protocols;
  const hasSteps = !next.sandbox && lesson.steps.length > 0;
  showGroups(runs);
  showHeadings(lesson, hasSteps);
  if (hasSteps) {
    panel.open(lesson, runs, next, course.after(next.name) ? 'Next lesson' : 'Open sandbox');
  } else {
    panel.close();
    player.setRange({startMs: next.ms ?? Math.max(10, (runs[0].faults[0]?.ms ?? 0) - 25), endMs: runs[0].endMs});
    if (next.ms === undefined || resume) player.start(); else player.seek(next.ms);
  }
  document.body.dataset.state = 'ready';
}

/**
 * Simulates and shows a session. If it specifies a time, pauses there unless `resume` is set.
 *
 * This is the only function that replaces the script. It first passes the old session to `record`,
 * so that Undo can restore it. With `keepsDraft`, what the user has typed stays in the editor.
 */
async function open(next, {resume = false, keepsDraft = false, record = old => work.change(old)} = {}) {
  const own = ++openCount;
  player.pause();
  document.body.dataset.state = 'running';
  $('error').textContent = '';
  const result = await simulate(next).catch(error => ({error}));
  if (own !== openCount) return;
  const old = snapshot(); // taken now, because the user can type during the simulation
  const draft = keepsDraft ? old.draft : next.draft;
  if (!(result.error && keepsDraft)) record(keepsDraft ? {...old, draft: undefined} : old);
  showUndo();
  if (result.error) {
    editor.show(session.script, keepsDraft ? draft : draft ?? next.script);
    tools.select('editor');
    fail(result.error);
  } else {
    editor.show(next.script, draft);
    show(next, result, resume);
  }
  work.store(snapshot());
}

/** Opens a session whose script is the editor's text. */
const runScript = next => open({...next, typed: true}, {keepsDraft: true});

/** Shows more of the current session, which is not a step for Undo. */
const refresh = (changes, resume) => open({...snapshot(), ...changes}, {resume, keepsDraft: true, record: () => {}});

/** Adds a user's action to the script, and removes all script lines scheduled after it. */
function apply({lines, ends, ms}, resume = true) {
  const past = withDuration(truncate(session.script, player.runs, player.nowMs), ms + LOOKAHEAD_MS);
  const ended = ends && endFault(past, ends);
  const added = ended && !ends.needsLines ? [] : lines;
  open({script: (ended ?? past) + added.map(each => `${each}\n`).join(''), sandbox: true, protocols: session.protocols, ms}, {resume});
}

function extendSandbox() {
  const script = withDuration(session.script, player.nowMs + LOOKAHEAD_MS);
  const isOver = player.nowMs >= TIME_MAX_MS || player.runs.some(run => run.hasTraffic || run.violation);
  if (session.sandbox && !isOver && script !== session.script && tools.tab !== 'editor') refresh({script}, true);
}

function showActions(run, target, node) {
  const actions = actionsFor(run, target, player.nowMs, nextValue(session.script));
  if (!actions.items.length) return;
  const wasPlaying = player.playing;
  player.pause();
  openMenu(node, actions, apply, () => wasPlaying && player.play());
}

function onDiagramMessage(run, message, lateMs, canvas) {
  if (lateMs) apply({lines: [line(run, message, lateMs)], ms: player.nowMs}, false);
  else showActions(run, {message}, canvas);
}

function showProtocols() {
  const shown = shownProtocols();
  const items = Object.entries(TERMINOLOGY).map(([protocol, {name}]) => {
    const disabled = Boolean(panel.step) && narrated.includes(protocol);
    return {label: disabled ? `${name} (this lesson)` : name, protocol, checked: shown.includes(protocol), disabled};
  });
  openMenu($('compare'), {title: 'Run the same faults on', items}, ({protocol, checked}) => {
    const protocols = checked ? shown.filter(each => each !== protocol) : [...shown, protocol];
    if (protocols.length) refresh({protocols}, player.playing);
  });
}

function showSandboxSizes() {
  const items = [3, 4, 5, 7].map(nodes => ({label: `${nodes} servers`, nodes}));
  openMenu($('reset'), {title: 'Start again with', items}, ({nodes}) =>
    open({script: emptySandbox(nodes), sandbox: true, protocols: shownProtocols()}));
}

function setRule(without) {
  if (editor.draft === undefined) {
    open({...session, script: withRule(session.script, without), without, step: 0, choice: undefined, ms: undefined, draft: undefined});
  } else {
    editor.show(session.script, withRule(editor.draft, without));
    work.store(snapshot());
    editor.withValidScript(script => runScript({script}));
  }
}

async function share() {
  if (editor.draft !== undefined) await editor.withValidScript(script => runScript({script}));
  if (editor.draft !== undefined) return; // it has mistakes, which the editor now shows
  history.replaceState(null, '', formatLink(snapshot()));
  try {
    await navigator.clipboard.writeText(location.href);
    $('share').textContent = 'Link copied';
  } catch {
    $('share').textContent = 'Copy the address';
  }
}

/** Adds the script to a link or a stored session. A lesson of the course is known by its name. */
function withScript(link) {
  if (link.name === undefined && (link.script !== undefined || link.sandbox)) return {...link, script: link.script ?? emptySandbox()};
  const lesson = link.name === undefined ? course.firstIncomplete() : course.find(link.name);
  if (!lesson) throw new Error(`There is no lesson “${link.name}”. Choose one under Lessons.`);
  return {...link, name: lesson.name, script: link.without === undefined ? lesson.script : withRule(lesson.script, link.without)};
}

async function followLink() {
  await open(withScript(parseLink(location.hash)), {record: old => work.leave(old)});
}

function navigate(hash) {
  history.pushState(null, '', hash);
  followLink().catch(fail);
}

async function start() {
  const [prices] = await Promise.all([fetch('prices-standard.json').then(response => response.json()), course.load()]);
  tools = new Tools(prices, {seek: ms => player.seek(ms), redraw: draw, onMessage: onDiagramMessage});
  $('lessons').onclick = () => course.showContents(session.name);
  $('contents').onclick = event => {
    const link = event.target.closest('a');
    event.preventDefault();
    $('contents').close();
    if (link) navigate(link.hash);
  };
  $('sandbox').onclick = () => (session.sandbox ? scrollTo(0, 0) : navigate('#sandbox'));
  $('compare').onclick = showProtocols;
  $('share').onclick = share;
  $('share').onblur = () => { $('share').textContent = 'Share'; };
  for (const node of document.querySelectorAll('.undo')) node.onclick = () => open(work.past.at(-1), {record: old => work.undo(old)});
  for (const node of document.querySelectorAll('.redo')) node.onclick = () => open(work.future.at(-1), {record: old => work.redo(old)});
  showUndo();
  $('heal').onclick = () => apply(faultsAt(player.nowMs, 'heal'));
  $('reset').onclick = showSandboxSizes;
  $('rule').onchange = () => setRule($('rule').value);
  $('restore').onclick = () => {
    $('play').focus(); // move the focus, because the clicked button is about to be hidden
    setRule('');
  };
  addEventListener('hashchange', () => followLink().catch(fail));
  addEventListener('pagehide', () => session.script && work.store(snapshot()));
  await (work.resumed ? open(withScript(work.resumed), {record: () => {}}) : followLink());
}

start().catch(fail);
