// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The rule that a story leaves out: a line of its text, so that a link holds it, too.

const LINE = /^#[ \t]*without:.*\n?/gm;

/** The same story without a rule, or with all of them if none is named. */
export function withRule(script, word) {
  const whole = script.replace(LINE, '');
  return word ? `# without: ${word}\n${whole}` : whole;
}

/** Fills the picker with the rules of the protocols that run, and tells which one is left out. */
export function showRule(select, told, {rules, without}) {
  select.replaceChildren(new Option('none: all rules hold', ''), ...rules.map(({word, heading}) => new Option(heading, word)));
  select.value = without;
  const rule = rules.find(({word}) => word === without);
  told.hidden = !rule;
  if (rule) told.firstElementChild.textContent = `Left out here: the rule “${rule.heading}”. Without it ${rule.instead}.`;
}
