// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The pop-up menu.
import {$, button, set} from './dom.js';

const MARGIN = 8;
let current = null;

function closeMenu({cancelled = false} = {}) {
  if (!current) return;
  const {anchor, onCancel} = current;
  current = null;
  $('menu').hidden = true;
  anchor.focus({preventScroll: true});
  if (cancelled) onCancel?.();
}

/** Closes the menu if the node that it belongs to has been replaced. */
export function closeDetachedMenu() {
  if (!current?.anchor.isConnected) closeMenu();
}

/** Opens a menu beside a node. Items with a `checked` property are shown as checkboxes. */
export function openMenu(anchor, {title, items}, onSelect, onCancel) {
  current = {anchor, onCancel};
  $('menu-title').textContent = title;
  $('menu-items').replaceChildren(...items.map(item => set(button(item.label, () => {
    if (item.disabled) return;
    closeMenu();
    onSelect(item);
  }), 'checked' in item ? {role: 'menuitemcheckbox', 'aria-checked': item.checked, 'aria-disabled': item.disabled} : {role: 'menuitem'})));
  const menu = $('menu');
  menu.hidden = false;
  const {x, y, width, height} = anchor.getBoundingClientRect();
  const fit = (wanted, room) => `${Math.max(MARGIN, Math.min(wanted, room - MARGIN))}px`;
  menu.style.left = fit(x + width / 2 + 30, document.documentElement.clientWidth - menu.offsetWidth);
  menu.style.top = fit(y + height / 2 + 24, innerHeight - menu.offsetHeight);
  $('menu-items').firstChild.focus({preventScroll: true});
}

$('menu').onkeydown = event => {
  const items = [...$('menu-items').children];
  const offset = {ArrowDown: 1, ArrowUp: items.length - 1}[event.key];
  if (offset !== undefined) items[(items.indexOf(event.target) + offset) % items.length].focus();
  else if (event.key === 'Escape' || event.key === 'Tab') closeMenu({cancelled: true});
  else return;
  event.preventDefault();
};

addEventListener('pointerdown', ({target}) => {
  if (!$('menu').contains(target)) closeMenu({cancelled: true});
});
