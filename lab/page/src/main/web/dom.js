// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// DOM helpers. Content is always inserted as text, never parsed as HTML.

export const $ = id => document.getElementById(id);

export function element(name, text = '', className = '') {
  const node = document.createElement(name);
  node.textContent = text;
  node.className = className;
  return node;
}

export function button(text, onclick, className = '') {
  return Object.assign(element('button', text, className), {type: 'button', onclick});
}

/** Sets the attributes that have changed, and returns the node. */
export function set(node, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (node.getAttribute(name) !== String(value)) node.setAttribute(name, value);
  }
  return node;
}

export function svg(name, attributes = {}, ...children) {
  const node = set(document.createElementNS('http://www.w3.org/2000/svg', name), attributes);
  node.append(...children);
  return node;
}

/** Makes an SVG node behave like a button that opens a menu. */
export function menuButton(node, open) {
  node.onclick = () => open(node);
  node.onkeydown = event => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    open(node);
  };
  return set(node, {role: 'button', tabindex: 0, 'aria-haspopup': 'menu'});
}

/** Sets an element's text only if it has changed, to avoid unnecessary layouts. */
export function write(target, text) {
  if (target.textContent !== String(text)) target.textContent = text;
}

/**
 * Runs an update of a container. If it removes the focused node, focuses the button that replaces
 * it, or else the container, so that Tab continues from there.
 */
export function keepingFocus(container, update) {
  const focused = container.contains(document.activeElement) && document.activeElement;
  update();
  if (!focused || focused.isConnected) return;
  const twin = [...container.querySelectorAll('button')].find(node => node.textContent === focused.textContent);
  (twin ?? set(container, {tabindex: -1})).focus({preventScroll: true});
}

/** Creates a button that jumps to the given time. */
export function timeButton(ms, seek) {
  return set(button(`${ms.toFixed(1)} ms`, () => seek(ms), 'time'), {title: 'Jump to this time'});
}
