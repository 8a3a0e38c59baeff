// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Encodes the page state (a session, see lab.js) as a URL fragment, and decodes it.
import {TERMINOLOGY} from './run.js';

function decode(value) {
  try {
    return decodeURIComponent(value);
  } catch {
    throw new Error('This link is truncated or malformed. Copy the full link again, or choose a lesson.');
  }
}

const number = text => (Number.isFinite(parseFloat(text)) ? parseFloat(text) : undefined);

/** Parses a fragment. `story` is a lesson file, and `own` a scenario that has no questions. */
export function parseLink(hash) {
  const fields = Object.fromEntries(hash.slice(1).split('&').map(field => field.split('=').map(decode)));
  const protocols = fields.show?.split(',').filter(name => Object.keys(TERMINOLOGY).includes(name));
  const script = fields.story ?? fields.own;
  const sandbox = 'own' in fields || 'sandbox' in fields;
  return {
    name: script === undefined && !sandbox ? fields.lesson : undefined,
    without: fields.without,
    script,
    sandbox,
    protocols: protocols?.length ? [...new Set(protocols)] : undefined,
    step: number(fields.step),
    choice: number(fields.choice),
    ms: number(fields.ms),
  };
}

export function formatLink({name, without, script, sandbox, protocols, step, choice, ms}) {
  const source = name ? {lesson: name, without} : {[sandbox ? 'own' : 'story']: script};
  return `#${Object.entries({...source, show: protocols, step, choice, ms})
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}=${encodeURIComponent(value)}`).join('&')}`;
}
