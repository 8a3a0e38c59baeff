// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The script editor.
import {$, element} from './dom.js';
import {call} from './engine.js';

async function traceHash(protocol, script) {
  const {option, hash, failure} = await call('check', protocol, script);
  const line = element('p');
  line.append(element('code', `./quorate sim --backend ${protocol} --scenario scenario.txt${option}`),
    ` gives trace ${hash}${failure ? `, and fails: ${failure}` : ''}`);
  return line;
}

/** Connects the editor. `onRun` receives a valid script, and `protocols` lists those on screen. */
export function editor({onRun, protocols}) {
  const withValidScript = action => async () => {
    const script = $('script').value.replace(/^\uFEFF/, ''); // a byte order mark
    $('script-error').textContent = '';
    try {
      await call('validate', script);
      await action(script);
    } catch (error) {
      $('script-error').textContent = error.message;
    }
  };
  $('run').onclick = withValidScript(onRun);
  $('check').onclick = withValidScript(async script => {
    $('report').replaceChildren(...await Promise.all(protocols().map(protocol => traceHash(protocol, script))));
  });
}
