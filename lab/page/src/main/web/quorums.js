// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Quorums as sets: what two of them share, and what breaks when they share nothing.

function names(from, to) {
  const all = Array.from({length: Math.max(0, to - from + 1)}, (_, i) => `n${from + i}`);
  return all.length > 1 ? `${all.slice(0, -1).join(', ')} and ${all.at(-1)}` : all.join('');
}

/** The verdict for a group of `n`, of which `accept` decide and `promise` make a leader. */
export function judge(n, accept, promise) {
  const said = [];
  const shared = accept + promise - n;
  if (shared > 0) {
    said.push([true, `Any two such sets share ${shared === 1 ? 'a replica' : `${shared} replicas`}. So every new leader hears of each entry that was decided.`]);
  } else {
    said.push([false, `${names(1, accept)} can decide an entry, and ${names(n - promise + 1, n)} can make a leader who has never heard of it. It proposes something else for the same place: an acknowledged command is lost.`]);
  }
  if (2 * promise <= n) {
    said.push([false, `${names(1, promise)} can make one leader, and ${names(n - promise + 1, n)} another one of the same ballot.`]);
  }
  const down = (least, what) => `${what} with up to ${n - least} of ${n} down`;
  const both = Math.max(accept, promise);
  said.push([null, accept === promise
    ? `The group goes on ${down(both, '').trim()}.`
    : `A leader goes on ${down(accept, '').trim()}; another one can begin to lead ${down(promise, '').trim()}.`]);
  const asked = Math.max(Math.floor(n / 2) + 1, n - accept + 1);
  said.push([null, `With paxos.accept-quorum = ${accept}, Quorate asks ${asked} of ${n} for their promise. You cannot set that number, so the sets always meet.`]);
  return said;
}

export function quorums(box) {
  const [n, accept, promise] = ['size', 'accept', 'promise'].map(name => box.querySelector(`[name=${name}]`));
  const picture = box.querySelector('.sets');
  const list = box.querySelector('.said');
  const draw = () => {
    const size = Number(n.value);
    for (const slider of [accept, promise]) slider.max = size;
    const decide = Number(accept.value);
    const lead = Number(promise.value);
    for (const slider of [n, accept, promise]) slider.nextElementSibling.value = slider.value;
    picture.style.gridTemplateColumns = `repeat(${size}, minmax(0, 1fr))`;
    const bar = (text, from, to, name) => {
      const made = document.createElement('span');
      made.className = `bar ${name}`;
      made.style.gridColumn = `${from} / ${to + 1}`;
      made.textContent = text;
      return made;
    };
    const replicas = Array.from({length: size}, (_, i) => {
      const made = document.createElement('span');
      const both = i < decide && i >= size - lead;
      made.className = both ? 'node both' : 'node';
      made.textContent = both ? `✓ n${i + 1}` : `n${i + 1}`;
      return made;
    });
    picture.replaceChildren(bar(`${decide} decide`, 1, decide, 'accept'), ...replicas,
      bar(`${lead} promise`, size - lead + 1, size, 'promise'));
    list.replaceChildren(...judge(size, decide, lead).map(([good, text]) => {
      const item = document.createElement('li');
      item.className = good === null ? '' : good ? 'right' : 'wrong';
      item.textContent = good === null ? text : `${good ? '✓' : '✕'} ${text}`;
      return item;
    }));
  };
  box.addEventListener('input', draw);
  draw();
}
