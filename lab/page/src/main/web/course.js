// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The numbered lessons, their table of contents, and the student's progress.
import {$, element, set} from './dom.js';
import {load, save} from './storage.js';

async function fetchLesson(name) {
  const response = await fetch(`lessons/${name}.txt`);
  if (!response.ok) throw new Error(`Cannot load lessons/${name}.txt (HTTP ${response.status}).`);
  return response.text();
}

export class Course {
  lessons = [];
  #completed = new Set();

  /** The names of the completed lessons, including those that other tabs have stored. */
  get completed() {
    const stored = load('localStorage', 'completed');
    if (Array.isArray(stored)) stored.forEach(name => this.#completed.add(name));
    return this.#completed;
  }

  /** Loads all lessons. In list.txt, a line with # starts a chapter. */
  async load() {
    let chapter = 'Lessons';
    for (const line of (await fetchLesson('list')).trim().split(/\s*\n/)) {
      if (line.startsWith('#')) chapter = line.slice(1).trim();
      else this.lessons.push({name: line, chapter, number: this.lessons.length + 1});
    }
    await Promise.all(this.lessons.map(async lesson => {
      lesson.script = await fetchLesson(lesson.name);
      lesson.title = /^# title: (.*)$/m.exec(lesson.script)?.[1] ?? lesson.name;
    }));
  }

  find(name) {
    return this.lessons.find(lesson => lesson.name === name);
  }

  after(name) {
    return this.lessons[this.find(name)?.number];
  }

  firstIncomplete() {
    return this.lessons.find(({name}) => !this.completed.has(name)) ?? this.lessons[0];
  }

  complete(name) {
    if (name) save('localStorage', 'completed', [...this.completed.add(name)]);
  }

  showContents(current) {
    const chapters = new Map();
    for (const {name, chapter, number, title} of this.lessons) {
      if (!chapters.has(chapter)) chapters.set(chapter, [element('h3', chapter)]);
      const link = set(element('a'), {href: `#lesson=${name}`, 'aria-current': name === current});
      link.append(element('span', number, 'number'), title);
      if (this.completed.has(name)) link.append(set(element('span', '✓', 'right'), {role: 'img', 'aria-label': 'completed'}));
      chapters.get(chapter).push(link);
    }
    $('chapters').replaceChildren();
    for (const nodes of chapters.values()) $('chapters').appendChild(element('section')).append(...nodes);
    $('contents').showModal();
  }
}
