// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Connects the parts of the page.
//
// A session describes everything on screen: a script, the protocols shown, and the position in the
// run. Every change opens a new session, so an undo step or a URL only stores a session.
import {actionsFor} from './actions.js';
import {Course} from './course.js';
import {$} from './dom.js';
import {editor} from './editor.js';
import {simulate} from './engine.js';
import {Group} from './group.js';
import {LessonPanel} from './lesson.js';
import {formatLink, parseLink} from './link.js';
import {closeMenu, openMenu} from './menu.js';
import {line} from './message-faults.js';
import {Player} from './player.js';
import {showRule, withRule} from './rules.js';
import {TERMINOLOGY} from './run.js';
import {TIME_MAX_MS, emptySandbox, faultsAt, nextValue, truncate, withDuration} from './script.js';
import {Tools} from './tools.js';

const LOOKAHEAD_MS = 4000; // how far the sandbox simulates beyond the current time

const course = new Course();
const player = new Player({onTime: draw, onEnd: extendSandbox});
const panel = new LessonPanel(player, {
  onComplete: () => course.complete(session.name),
  onLeave: () => navigate(course.after(session.name) ? `#lesson=${course.after(session.name).name}` : '#sandbox'),
});
let tools;
let session = {script: '', undo: null};
let groups = [];
let narrated = []; // the protocols that the lesson's text is about
let openCount = 0;

const snapshot = () => ({...session, step: panel.index, choice: panel.choice, ms: player.nowMs});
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
  $('error').scrollIntoView({block: 'nearest'});
  document.body.dataset.state = 'failed';
}

function showHeadings(lesson, hasSteps) {
  const entry = course.find(session.name);
  $('chapter').textContent = entry ? `Lesson ${entry.number} of ${course.lessons.length} · ${entry.chapter}` : '';
  $('title').textContent = session.sandbox ? 'Sandbox' : lesson.title || 'Custom scenario';
  $('about').textContent = session.sandbox ? '' : lesson.about;
  $('lesson').dataset.mode = hasSteps ? 'steps' : 'sandbox';
  $('undo').disabled = !session.undo;
  $('share').textContent = 'Share';
  showRule($('rule'), $('without'), lesson);
}

function showGroups(runs) {
  const focused = document.activeElement.closest('.group [role=button]');
  const protocol = focused?.closest('.group').dataset.protocol;
  closeMenu();
  groups = runs.map(run => new Group(run, showActions));
  $('groups').replaceChildren(...groups.map(({node}) => node));
  $('groups').dataset.count = groups.length;
  document.querySelector(`[data-protocol=${protocol}] [data-target=${focused?.dataset.target ?? 'n1'}]`)?.focus({preventScroll: true});
  player.runs = runs;
  tools.setRuns(runs);
}

/** Simulates and shows a session. If it specifies a time, pauses there unless `resume` is set. */
async function open(next, {resume = false} = {}) {
  const own = ++openCount;
  player.pause();
  document.body.dataset.state = 'running';
  $('error').textContent = '';
  $('script').value = next.script;
  $('report').replaceChildren();
  try {
    const {lesson, runs} = await simulate(next.script, next.protocols);
    if (own !== openCount) return;
    session = next;
    narrated = lesson.protocols;
    const hasSteps = !next.sandbox && lesson.steps.length > 0;
    showHeadings(lesson, hasSteps);
    showGroups(runs);
    if (hasSteps) {
      panel.open(lesson, runs, next, course.after(next.name) ? 'Next lesson' : 'Open sandbox');
    } else {
      panel.close();
      player.setRange({startMs: next.ms ?? Math.max(10, (runs[0].faults[0]?.ms ?? 0) - 25), endMs: runs[0].endMs});
      if (next.ms === undefined || resume) player.start(); else player.seek(next.ms);
    }
    document.body.dataset.state = 'ready';
  } catch (error) {
    if (own !== openCount) return;
    tools.select('editor');
    fail(error);
  }
}

/** Adds a user's action to the script, and removes all script lines scheduled after it. */
function apply({lines, ms}, resume = true) {
  const past = withDuration(truncate(session.script, player.runs, player.nowMs), ms + LOOKAHEAD_MS);
  open({script: `${past}${lines.join('\n')}\n`, sandbox: true, protocols: session.protocols, ms, undo: snapshot()}, {resume});
}

function extendSandbox() {
  const script = withDuration(session.script, player.nowMs + LOOKAHEAD_MS);
  const isOver = player.nowMs >= TIME_MAX_MS || player.runs.some(run => run.hasTraffic || run.violation);
  if (session.sandbox && !isOver && script !== session.script && tools.tab !== 'editor') open({...snapshot(), script}, {resume: true});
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
  const items = Object.entries(TERMINOLOGY).map(([protocol, {name}]) => ({label: name, protocol, checked: shown.includes(protocol)}));
  openMenu($('compare'), {title: 'Run the same faults on', items}, ({protocol, checked}) => {
    const protocols = checked ? shown.filter(each => each !== protocol) : [...shown, protocol];
    if (protocols.length) open({...snapshot(), protocols}, {resume: player.playing});
  });
}

function showSandboxSizes() {
  const items = [3, 4, 5, 7].map(nodes => ({label: `${nodes} servers`, nodes}));
  openMenu($('reset'), {title: 'Start again with', items}, ({nodes}) =>
    open({script: emptySandbox(nodes), sandbox: true, protocols: shownProtocols(), undo: snapshot()}));
}

function setRule(word) {
  open({...session, script: withRule(session.script, word), step: 0, choice: undefined, ms: undefined, undo: snapshot()});
}

async function share() {
  const isUnchanged = course.find(session.name)?.script === session.script;
  history.replaceState(null, '', formatLink({...snapshot(), name: isUnchanged ? session.name : undefined}));
  try {
    await navigator.clipboard.writeText(location.href);
    $('share').textContent = 'Link copied';
  } catch {
    $('share').textContent = 'Copy the address';
  }
}

async function followLink() {
  const link = parseLink(location.hash);
  if (link.script !== undefined || link.sandbox) return open({...link, name: undefined, script: link.script ?? emptySandbox()});
  const {name, script} = course.find(link.name) ?? course.firstIncomplete();
  return open({...link, name, script});
}

function navigate(hash) {
  history.pushState(null, '', hash);
  followLink().catch(fail);
}

async function start() {
  const [prices] = await Promise.all([fetch('prices-standard.json').then(response => response.json()), course.load()]);
  tools = new Tools(prices, {seek: ms => player.seek(ms), redraw: draw, onMessage: onDiagramMessage});
  editor({onRun: script => open({script, undo: snapshot()}).then(() => scrollTo(0, 0)), protocols: shownProtocols});
  $('lessons').onclick = () => course.showContents(session.name);
  $('contents').onclick = event => {
    const link = event.target.closest('a');
    event.preventDefault();
    $('contents').close();
    if (link) navigate(link.hash);
  };
  $('sandbox').onclick = () => navigate('#sandbox');
  $('compare').onclick = showProtocols;
  $('share').onclick = share;
  $('share').onblur = () => { $('share').textContent = 'Share'; };
  $('undo').onclick = () => open(session.undo);
  $('heal').onclick = () => apply(faultsAt(player.nowMs, 'heal'));
  $('reset').onclick = showSandboxSizes;
  $('rule').onchange = () => setRule($('rule').value);
  $('restore').onclick = () => {
    $('play').focus(); // move the focus, because the clicked button is about to be hidden
    setRule('');
  };
  addEventListener('hashchange', () => followLink().catch(fail));
  await followLink();
}

start().catch(fail);
