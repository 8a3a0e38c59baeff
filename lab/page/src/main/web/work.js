// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Keeps the sessions (see lab.js) that Undo, Redo and a reload restore.
import {isEmptySandbox} from './script.js';
import {load, save} from './storage.js';

/** Returns true if a session has something that the user cannot simply open again. */
const isOwn = ({name, script, draft}) => draft !== undefined || (!name && script !== '' && !isEmptySandbox(script));

const isTyped = ({draft, typed}) => draft !== undefined || typed;
const textOf = ({draft, script}) => draft ?? script;

// The browser limits the size of its storage.
const STORED_STEPS_MAX = 50;
const STORED_TEXTS_MAX = 20;

export class Work {
  /** Identifies the text that is being edited, so that each keystroke replaces its stored copy. */
  #textId = Math.random();

  constructor() {
    const inThisTab = load('sessionStorage', 'session');
    const last = inThisTab ?? load('localStorage', 'own-session');
    const isReload = performance.getEntriesByType('navigation')[0]?.type === 'reload';
    /** The session to open instead of the page's address, or null. */
    this.resumed = isReload && inThisTab?.script ? inThisTab : null;
    const texts = (load('localStorage', 'texts') ?? []).map(({session}) => session);
    [this.past, this.future] = load('sessionStorage', 'steps') ?? [texts.filter(each => !last || textOf(each) !== textOf(last)), []];
    if (last && !this.resumed) this.leave(last);
  }

  /** Records a session that the user changes. */
  change(session) {
    if (!session.script && !session.draft) return; // nothing has been shown yet
    this.past.push(...this.future.filter(isTyped), session);
    this.future = [];
    this.#saveSteps();
  }

  /** Records a session that the user leaves for a lesson or link. */
  leave(session) {
    if (isOwn(session)) this.change(session);
  }

  undo(current) {
    this.past.pop();
    this.future.push(current);
    this.#saveSteps();
  }

  redo(current) {
    this.future.pop();
    this.past.push(current);
    this.#saveSteps();
  }

  /** Stores the session on screen. Undo in a new tab restores the last one that the user made, and then typed texts. */
  store(session) {
    save('sessionStorage', 'session', session);
    if (isOwn(session)) save('localStorage', 'own-session', session);
    if (isTyped(session)) this.#saveText(session);
    if (session.draft === undefined) this.#textId = Math.random();
  }

  #saveText(session) {
    const others = (load('localStorage', 'texts') ?? []).filter(each => each.id !== this.#textId && textOf(each.session) !== textOf(session));
    save('localStorage', 'texts', [...others, {id: this.#textId, session}].slice(-STORED_TEXTS_MAX));
  }

  #saveSteps() {
    this.#textId = Math.random(); // each step may bring another text
    save('sessionStorage', 'steps', [this.past, this.future].map(steps => steps.slice(-STORED_STEPS_MAX)));
  }
}
