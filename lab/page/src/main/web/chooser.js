// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Recommends a backend, using the formulas in docs/compare.md and docs/performance.md.

const SECONDS = 730 * 3600; // seconds per month
const SYNC_MS = .25; // fsync latency, from docs/performance.md
const PUT_MS = 45; // mean S3 PUT latency, from docs/performance.md
const LINGER_MS = 20; // default of s3.linger
const PUTS_MAX = 20; // default of s3.max-puts-per-second
const POLL_SECONDS = 10; // default of s3.root-poll-interval
const S3_CAPACITY = 19900; // maximum commands per second, from docs/performance.md
const DISK_CAPACITY = 150000; // maximum commands per second, from docs/performance.md
const BYTES = 290; // bytes sent to each follower per command, from docs/performance.md

/** Estimates the cost, latency and capacity of each kind of backend. */
export function estimate({load, trip, machines, prices}) {
  const {hosting} = prices;
  const others = machines - 1;
  const hosts = machines * hosting.machinePerHour * 730;
  const traffic = load * others * BYTES * SECONDS / 2 ** 30 * hosting.perGigabyteBetweenZones;
  // The next batch accumulates while the current one is being synced.
  const batches = load / (1 + load * SYNC_MS / 1000);
  const puts = Math.min(load, PUTS_MAX);
  return [{
    name: 'Raft, VSR or Paxos',
    capacity: DISK_CAPACITY,
    down: Math.floor(others / 2),
    latency: (machines > 1 ? trip : 0) + SYNC_MS,
    messages: 2 * others * batches,
    writes: machines * batches,
    requests: 0,
    dollars: hosts + machines * hosting.volumeGigabytes * hosting.volumePerGigabyteMonth + traffic,
  }, {
    name: 'S3',
    capacity: S3_CAPACITY,
    down: others,
    latency: PUT_MS + LINGER_MS / 2,
    messages: 2 * others * puts,
    writes: 0,
    requests: puts,
    dollars: hosts + hosting.storedGigabytes * hosting.storedPerGigabyteMonth + traffic
      + puts * SECONDS / 1e6 * prices.perMillionWrites
      + SECONDS / POLL_SECONDS / 1e6 * prices.perMillionReads,
  }];
}

/** Returns a backend recommendation with its reason. */
export function advice(all, {load, machines, budget}) {
  const fit = all.filter(each => each.capacity >= load && each.dollars <= budget);
  if (!fit.length) {
    return all.some(each => each.capacity >= load)
      ? 'Neither fits the budget. Fewer machines cost less; with S3 one is enough.'
      : 'This load exceeds the capacity of one group. Shard it across several groups.';
  }
  const disks = fit.find(each => each.name !== 'S3');
  if (machines < 3 && fit.some(each => each.name === 'S3')) {
    return 'Use S3: with fewer than three machines, the other backends cannot tolerate a failure.';
  }
  if (!disks) return 'Use S3: it is the only backend within the budget.';
  if (fit.length === 1) return 'Use Raft, VSR or Paxos: S3 does not meet this load or budget.';
  return 'Use Raft, VSR or Paxos for low latency. Use S3 if 50 ms is acceptable and you do not want to manage disks.';
}

const round = value => (value >= 100 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(2))));

export function chooser(box, prices) {
  const table = box.querySelector('table');
  const rows = [
    ['command latency', each => `${round(each.latency)} ms`],
    ['machine failures tolerated', each => each.down],
    ['messages per second', each => round(each.messages)],
    ['disk syncs per second', each => round(each.writes)],
    ['bucket requests per second', each => round(each.requests)],
    ['cost per month', each => `$${round(each.dollars)}`],
  ];
  const draw = () => {
    const form = new FormData(box.querySelector('form'));
    const value = (name, least) => Math.max(least, Number(form.get(name)) || 0);
    const inputs = {load: value('load', 1), trip: value('trip', 0), budget: value('budget', 0), machines: Number(form.get('machines')), prices};
    const all = estimate(inputs);
    const line = (name, texts, kind) => {
      const row = document.createElement('tr');
      const first = document.createElement('th');
      first.textContent = name;
      row.append(first, ...texts.map(text => {
        const node = document.createElement(kind);
        node.textContent = text;
        return node;
      }));
      return row;
    };
    table.replaceChildren(line('', all.map(each => each.name), 'th'), ...rows.map(([name, text]) =>
      line(name, all.map(each => (each.capacity < inputs.load ? 'over capacity' : text(each))), 'td')));
    box.querySelector('.advice').textContent = advice(all, inputs);
  };
  box.querySelector('.source').textContent = `Prices: ${prices.name}, ${prices.date}; ${prices.source}.`;
  box.querySelector('form').onsubmit = event => event.preventDefault();
  box.addEventListener('input', draw);
  draw();
}
