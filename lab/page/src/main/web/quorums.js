// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Shows how quorums intersect, and what fails if they do not.

function names(from, to) {
  const all = Array.from({length: Math.max(0, to - from + 1)}, (_, i) => `n${from + i}`);
  return all.length > 1 ? `${all.slice(0, -1).join(', ')} and ${all.at(-1)}` : all.join('');
}

/** Describes the safety and availability of `n` replicas with the given quorum sizes. */
export function analyze(n, accept, promise) {
  const findings = [];
  const shared = accept + promise - n;
  if (shared > 0) {
    findings.push([true, `Any two such quorums share ${shared === 1 ? 'a replica' : `${shared} replicas`}. So every new leader learns of every committed entry.`]);
  } else {
    findings.push([false, `${names(1, accept)} can commit an entry, while ${names(n - promise + 1, n)} can elect a leader that has never seen it. That leader proposes another value for the same slot, and an acknowledged command is lost.`]);
  }
  if (2 * promise <= n) {
    findings.push([false, `${names(1, promise)} can elect one leader, and ${names(n - promise + 1, n)} a second leader for the same ballot.`]);
  }
  const down = (least, what) => `${what} with up to ${n - least} of ${n} down`;
  const both = Math.max(accept, promise);
  findings.push([null, accept === promise
    ? `The group stays available ${down(both, '').trim()}.`
    : `A leader can commit ${down(accept, '').trim()}; a new leader can be elected ${down(promise, '').trim()}.`]);
  const asked = Math.max(Math.floor(n / 2) + 1, n - accept + 1);
  findings.push([null, `With paxos.accept-quorum = ${accept}, Quorate requires promises from ${asked} of ${n}. It derives that number itself, so the quorums always intersect.`]);
  return findings;
}

export function quorums(box) {
  const [n, accept, promise] = ['size', 'accept', 'promise'].map(name => box.querySelector(`[name=${name}]`));
  const picture = box.querySelector('.sets');
  const list = box.querySelector('.findings');
  const draw = () => {
    const size = Number(n.value);
    for (const slider of [accept, promise]) slider.max = size;
    const decide = Number(accept.value);
    const lead = Number(promise.value);
    for (const slider of [n, accept, promise]) slider.nextElementSibling.value = slider.value;
    picture.style.gridTemplateColumns = `repeat(${size}, minmax(0, 1fr))`;
    const bar = (text, from, to, name) => {
      const node = document.createElement('span');
      node.className = `bar ${name}`;
      node.style.gridColumn = `${from} / ${to + 1}`;
      node.textContent = text;
      return node;
    };
    const replicas = Array.from({length: size}, (_, i) => {
      const node = document.createElement('span');
      const both = i < decide && i >= size - lead;
      node.className = both ? 'node both' : 'node';
      node.textContent = both ? `✓ n${i + 1}` : `n${i + 1}`;
      return node;
    });
    picture.replaceChildren(bar(`${decide} accept`, 1, decide, 'accept'), ...replicas,
      bar(`${lead} promise`, size - lead + 1, size, 'promise'));
    list.replaceChildren(...analyze(size, decide, lead).map(([good, text]) => {
      const item = document.createElement('li');
      item.className = good === null ? '' : good ? 'right' : 'wrong';
      item.textContent = good === null ? text : `${good ? '✓' : '✕'} ${text}`;
      return item;
    }));
  };
  box.addEventListener('input', draw);
  draw();
}
