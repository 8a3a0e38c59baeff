// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Keeps the sessions (see lab.js) that Undo, Redo and a reload restore.
import {isEmptySandbox} from './script.js';
import {load, save} from './storage.js';

/** Returns true if a session has something that the user cannot simply open again. */
const isOwn = ({name, script, draft}) => draft !== undefined || (!name && script !== '' && !isEmptySandbox(script));

export class Work {
  constructor() {
    const inThisTab = load('sessionStorage', 'session');
    const last = inThisTab ?? load('localStorage', 'own-session');
    const isReload = performance.getEntriesByType('navigation')[0]?.type === 'reload';
    /** The session to open instead of the page's address, or null. */
    this.resumed = isReload && inThisTab?.script ? inThisTab : null;
    [this.past, this.future] = load('sessionStorage', 'steps') ?? [[], []];
    if (last && !this.resumed) this.leave(last);
  }

  /** Records a session that the user changes. */
  change(session) {
    if (!session.script && !session.draft) return; // nothing has been shown yet
    this.past.push(session);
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

  /** Stores the session on screen. Undo in a new tab restores the last one that the user made. */
  store(session) {
    save('sessionStorage', 'session', session);
    if (isOwn(session)) save('localStorage', 'own-session', session);
  }

  #saveSteps() {
    save('sessionStorage', 'steps', [this.past, this.future]);
  }
}
