// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Lets the user disable a protocol rule. The choice is stored in the script, so URLs include it.

const LINE = /^[ \t\uFEFF]*#[ \t]*without:.*\n?/gm;

/**
 * Returns the script with the given rule disabled, or with all rules enabled if `word` is empty.
 */
export function withRule(script, word) {
  const whole = script.replace(LINE, '');
  return word ? `# without: ${word}\n${whole}` : whole;
}

/** Fills the rule selector and shows which rule is disabled. */
export function showRule(select, notice, {rules, without}) {
  select.replaceChildren(new Option('none (all rules enabled)', ''), ...rules.map(({word, heading}) => new Option(heading, word)));
  select.value = without;
  const rule = rules.find(({word}) => word === without);
  notice.hidden = !rule;
  if (rule) notice.firstElementChild.textContent = `The rule “${rule.heading}” is disabled. Without it, ${rule.instead}.`;
}
