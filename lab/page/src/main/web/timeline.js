// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Looks up values in lists that are sorted by time.

/** Returns the index of the last element at or before `ms`, or -1 if there is none. */
export function floorIndex(list, ms) {
  let from = 0;
  let to = list.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (list[middle].ms <= ms) from = middle + 1; else to = middle;
  }
  return from - 1;
}

export const latest = (list, ms) => list[floorIndex(list, ms)];
