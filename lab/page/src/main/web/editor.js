// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The script editor.
import {$, element, write} from './dom.js';
import {call} from './engine.js';

const MISTAKES_MAX = 10;

async function traceHash(protocol, script) {
  const {option, hash, failure} = await call('check', protocol, script);
  const line = element('p');
  line.append(element('code', `./quorate sim --backend ${protocol} --scenario scenario.txt${option}`),
    ` gives trace ${hash}${failure ? `, and fails: ${failure}` : ''}`);
  return line;
}

export class Editor {
  #script = ''; // the script on screen

  /** `onRun` receives a valid script, and `protocols` lists those on screen. */
  constructor({onRun, onInput, onMistake, protocols}) {
    this.onMistake = onMistake;
    $('script').oninput = () => {
      this.#draw();
      onInput();
    };
    $('script').onscroll = () => this.#draw();
    $('run').onclick = () => this.withValidScript(onRun);
    $('check').onclick = () => this.withValidScript(async script => {
      $('report').replaceChildren(...await Promise.all(protocols().map(protocol => traceHash(protocol, script))));
    });
  }

  /** The text that the user has typed but not run, or undefined. */
  get draft() {
    return $('script').value === this.#script ? undefined : $('script').value;
  }

  /** Shows the script that is on screen, or a draft in its place. */
  show(script, draft) {
    this.#script = script.replace(/\r\n?/g, '\n'); // as a text area does
    const text = draft ?? this.#script;
    if (text !== $('script').value) {
      $('script').value = text;
      $('script-error').textContent = '';
      $('report').replaceChildren();
    }
    this.#draw();
  }

  /** Passes the editor's text to `action`, or shows its mistakes. */
  async withValidScript(action) {
    const script = $('script').value;
    $('script-error').textContent = '';
    try {
      const mistakes = await call('mistakes', script);
      const more = mistakes.length > MISTAKES_MAX ? [`and ${mistakes.length - MISTAKES_MAX} more`] : [];
      if (mistakes.length) throw new Error([...mistakes.slice(0, MISTAKES_MAX), ...more].join('\n'));
      await action(script);
    } catch (error) {
      $('script-error').textContent = error.message;
      this.onMistake();
      $('script-error').scrollIntoView({block: 'nearest'});
    }
  }

  #draw() {
    write($('line-numbers'), $('script').value.split('\n').map((_, i) => i + 1).join('\n'));
    $('line-numbers').style.translate = `0 ${-$('script').scrollTop}px`;
    $('draft').hidden = this.draft === undefined;
  }
}
