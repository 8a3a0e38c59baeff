// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Text stays text: nothing on the page is made from markup.

export function element(name, text = '', className = '') {
  const made = document.createElement(name);
  made.textContent = text;
  made.className = className;
  return made;
}

/** Touches an element only if its text changes, since the browser lays out what was touched. */
export function write(where, text) {
  const said = String(text);
  if (!where.firstChild) where.append(said);
  else if (where.firstChild.data !== said) where.firstChild.data = said;
}

/** A time that leads to its moment. */
export function moment(ms, go) {
  const time = element('button', `${(ms / 1000).toFixed(4)} s`);
  time.title = 'Go to this moment';
  time.onclick = () => go(ms);
  return time;
}
