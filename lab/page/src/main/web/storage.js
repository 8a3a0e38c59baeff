// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Stores JSON in the browser. `area` is "localStorage", or "sessionStorage" for a single tab.

/** Returns null if there is no such value, or if storage is disabled. */
export function load(area, key) {
  try {
    return JSON.parse(window[area].getItem(`quorate-lab-${key}`));
  } catch {
    return null;
  }
}

export function save(area, key, value) {
  try {
    window[area].setItem(`quorate-lab-${key}`, JSON.stringify(value));
  } catch {
    // If storage is disabled or full, the value lasts until the page is closed.
  }
}
