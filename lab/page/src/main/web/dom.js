// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// DOM helpers. Content is always inserted as text, never parsed as HTML.

export function element(name, text = '', className = '') {
  const node = document.createElement(name);
  node.textContent = text;
  node.className = className;
  return node;
}

/** Sets an element's text only if it has changed, to avoid unnecessary layouts. */
export function write(target, text) {
  const value = String(text);
  if (!target.firstChild) target.append(value);
  else if (target.firstChild.data !== value) target.firstChild.data = value;
}

/** Creates a button that jumps to the given time. */
export function timeButton(ms, seek) {
  const time = element('button', `${(ms / 1000).toFixed(4)} s`);
  time.title = 'Jump to this time';
  time.onclick = () => seek(ms);
  return time;
}
