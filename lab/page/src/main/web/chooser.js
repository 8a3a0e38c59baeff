// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Recommends a backend, using the formulas in docs/learning/protocol-differences.md and docs/benchmarking/results.md.

/** The results from docs/benchmarking/results.md. */
const MEASURED = {syncMs: .25, putMs: 45, diskCommandsPerSecond: 50000, s3CommandsPerSecond: 20000};

const SECONDS = 730 * 3600; // seconds per month
const LINGER_MS = 20; // default of s3.linger
const PUTS_MAX = 20; // default of s3.max-puts-per-second
const POLL_SECONDS = 10; // default of s3.root-poll-interval
const BYTES = 290; // bytes sent to each follower per command, as in CostModel
const SNAPSHOT = {puts: 130, everyBatches: 16000, everyBytes: 2 ** 30}; // for 1 GiB of state

/** Estimates the cost, latency and capacity of each kind of backend. */
export function estimate({load, trip, sync, machines, prices}) {
  const {hosting} = prices;
  const others = machines - 1;
  const hosts = machines * hosting.machinePerHour * 730;
  const traffic = load * others * BYTES * SECONDS / 2 ** 30 * hosting.perGigabyteBetweenZones;
  // The next batch accumulates while the current one is being synced.
  const batches = load / (1 + load * sync / 1000);
  const puts = Math.min(load, PUTS_MAX);
  const snapshots = Math.max(puts / SNAPSHOT.everyBatches, load * BYTES / SNAPSHOT.everyBytes);
  return [{
    name: 'Raft, VSR or Paxos',
    capacity: MEASURED.diskCommandsPerSecond,
    down: Math.floor(others / 2),
    latency: (machines > 1 ? trip : 0) + sync,
    messages: 2 * others * batches,
    writes: machines * batches,
    requests: 0,
    dollars: hosts + machines * hosting.volumeGigabytes * hosting.volumePerGigabyteMonth + traffic,
  }, {
    name: 'S3',
    capacity: MEASURED.s3CommandsPerSecond,
    down: others,
    latency: MEASURED.putMs + LINGER_MS / 2,
    messages: 2 * others * puts,
    writes: 0,
    requests: puts,
    dollars: hosts + hosting.storedGigabytes * hosting.storedPerGigabyteMonth + traffic
      + (puts + snapshots * SNAPSHOT.puts) * SECONDS / 1e6 * prices.perMillionWrites
      + SECONDS / POLL_SECONDS / 1e6 * prices.perMillionReads,
  }];
}

/** Returns a backend recommendation with its reason. */
export function advice(all, {load, machines, budget}) {
  const fit = all.filter(each => each.capacity >= load && each.dollars <= budget);
  if (!fit.length) {
    return all.some(each => each.capacity >= load)
      ? 'No backend handles this load within the budget. Raise it, or use fewer machines.'
      : 'This load exceeds the capacity of one group. Shard it across several groups.';
  }
  const disks = fit.find(each => each.name !== 'S3');
  if (machines < 3 && fit.some(each => each.name === 'S3')) {
    return 'Use S3: with fewer than three machines, the other backends cannot tolerate a failure.';
  }
  if (!disks) return 'Use S3: it is the only backend within the budget.';
  if (fit.length === 1) return 'Use Raft, VSR or Paxos: S3 does not meet this load or budget.';
  const s3 = fit.find(each => each.name === 'S3');
  if (s3.latency < disks.latency) return 'Use S3 for low latency: a PUT to a nearby bucket is faster than your round trip and disk sync.';
  return `Use Raft, VSR or Paxos for low latency. Use S3 if ${round(s3.latency)} ms is acceptable and you do not want to manage disks.`;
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
    const invalid = box.querySelector('input:invalid');
    table.hidden = Boolean(invalid);
    if (invalid) {
      box.querySelector('.advice').textContent = `${invalid.parentNode.textContent.trim()}: ${invalid.validationMessage}`;
      return;
    }
    const fields = [...new FormData(box.querySelector('form'))].map(([name, value]) => [name, Number(value)]);
    const inputs = {...Object.fromEntries(fields), prices};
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
  box.querySelector('[name=sync]').value = MEASURED.syncMs;
  box.querySelector('.put').textContent = MEASURED.putMs;
  box.querySelector('.source').textContent = `Prices: ${prices.name}, ${prices.date}; ${prices.source}.`;
  box.querySelector('form').onsubmit = event => event.preventDefault();
  box.addEventListener('input', draw);
  draw();
}
