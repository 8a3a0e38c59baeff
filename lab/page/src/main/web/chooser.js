// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Which backend for whom. The formulas are those of docs/compare.md and docs/performance.md.

const SECONDS = 730 * 3600; // of a month
const SYNC_MS = .25; // docs/performance.md, the machine
const PUT_MS = 45; // docs/performance.md, S3
const LINGER_MS = 20; // s3.linger
const PUTS_MAX = 20; // s3.max-puts-per-second
const S3_MOST = 19900; // docs/performance.md, S3
const DISKS_MOST = 150000; // docs/performance.md, throughput
const BYTES = 290; // docs/performance.md, cost of a command: sent to each follower

/** What a group costs and gives; `null` for a load that it cannot take. */
export function numbers({load, trip, machines, prices}) {
  const {hosting} = prices;
  const others = machines - 1;
  const hosts = machines * hosting.machinePerHour * 730;
  const traffic = load * others * BYTES * SECONDS / 1e9 * hosting.perGigabyteBetweenZones;
  // While one batch is synced, the next one gathers.
  const batches = load / (1 + load * SYNC_MS / 1000);
  const puts = Math.min(load, PUTS_MAX);
  return [{
    name: 'Raft, VSR or Paxos',
    most: DISKS_MOST,
    down: Math.floor(others / 2),
    latency: (machines > 1 ? trip : 0) + SYNC_MS,
    messages: 2 * others * batches,
    writes: machines * batches,
    requests: 0,
    dollars: hosts + machines * hosting.volumeGigabytes * hosting.volumePerGigabyteMonth + traffic,
  }, {
    name: 'S3',
    most: S3_MOST,
    down: others,
    latency: PUT_MS + LINGER_MS / 2,
    messages: 2 * others * puts,
    writes: 0,
    requests: puts,
    dollars: hosts + hosting.storedGigabytes * hosting.storedPerGigabyteMonth + traffic
      + puts * SECONDS / 1e6 * prices.perMillionWrites,
  }];
}

/** One sentence: which to take, and why. */
export function advice(all, {load, machines, budget}) {
  const fit = all.filter(each => each.most >= load && each.dollars <= budget);
  if (!fit.length) {
    return all.some(each => each.most >= load)
      ? 'Neither fits the budget. Fewer machines cost less; with S3 one is enough.'
      : 'That is more than one group does. Divide the load among several groups.';
  }
  const disks = fit.find(each => each.name !== 'S3');
  if (machines < 3 && fit.some(each => each.name === 'S3')) {
    return 'Take S3: with fewer than three machines, the others stop when one is lost.';
  }
  if (!disks) return 'Take S3: it is the one within the budget.';
  if (fit.length === 1) return 'Take Raft, or VSR or Paxos for the same numbers: S3 does not fit.';
  return 'Take Raft, or VSR or Paxos for the same numbers, if answers must be quick. Take S3 if 50 ms are good enough, and you do not want to look after disks.';
}

const round = value => (value >= 100 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(2))));

export function chooser(box, prices) {
  const table = box.querySelector('table');
  const rows = [
    ['latency of a command', each => `${round(each.latency)} ms`],
    ['goes on with so many machines lost', each => each.down],
    ['messages a second', each => round(each.messages)],
    ['durable writes to disks a second', each => round(each.writes)],
    ['requests to the bucket a second', each => round(each.requests)],
    ['dollars a month', each => `$${round(each.dollars)}`],
  ];
  const draw = () => {
    const form = new FormData(box.querySelector('form'));
    const value = (name, least) => Math.max(least, Number(form.get(name)) || 0);
    const asked = {load: value('load', 1), trip: value('trip', 0), budget: value('budget', 0), machines: Number(form.get('machines')), prices};
    const all = numbers(asked);
    const line = (name, texts, kind) => {
      const row = document.createElement('tr');
      const first = document.createElement('th');
      first.textContent = name;
      row.append(first, ...texts.map(text => {
        const made = document.createElement(kind);
        made.textContent = text;
        return made;
      }));
      return row;
    };
    table.replaceChildren(line('', all.map(each => each.name), 'th'), ...rows.map(([name, text]) =>
      line(name, all.map(each => (each.most < asked.load ? 'too much load' : text(each))), 'td')));
    box.querySelector('.advice').textContent = advice(all, asked);
  };
  box.querySelector('.source').textContent = `Prices: ${prices.name}, ${prices.date}; ${prices.source}.`;
  box.querySelector('form').onsubmit = event => event.preventDefault();
  box.addEventListener('input', draw);
  draw();
}
