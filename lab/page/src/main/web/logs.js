// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Draws the logs of a cluster as a table, with one column per entry.
import {element, set} from './dom.js';
import {epochClass} from './geometry.js';
import {latest} from './timeline.js';

const COMMAND_COLUMNS_MIN = 4;
const COLUMNS_MAX = 40;

/** Counts the entries that precede the first command, which are drawn in narrower columns. */
function countSetupEntries({labels}) {
  let count = 0;
  while (count < 3 && /^(no-op|config|setup|session)$/.test(labels[`1/${count + 1}`])) count++;
  return count;
}

export class Logs {
  constructor(run) {
    this.run = run;
    this.setupEntries = countSetupEntries(run);
    this.table = element('table');
    this.node = set(element('div', '', 'logs'), {role: 'group', 'aria-label': `${run.words.name} logs`});
    this.node.append(this.table);
  }

  serverRow(name, state, ms) {
    const {run} = this;
    const overwrites = run.overwrites.filter(each => each.name === name && each.ms <= ms).reverse();
    const entryAt = slot => {
      const epoch = run.epochAt(state, slot);
      if (!epoch) return slot < state.first ? {label: '…', status: 'compacted'} : null;
      const isUnsynced = slot > state.durable && run.hasOutage(`stall ${name}`, ms);
      return {epoch, label: run.label(epoch, slot), status: slot <= state.commit ? 'committed' : 'uncommitted', isUnsynced};
    };
    const caption = state.life === 'down' || state.role === 'leader' ? run.roleName(state) : '';
    return {name, caption, last: state.last, snapshot: state.snapshot, entryAt, overwrites};
  }

  /** Returns one row for each of the latest epochs, because each epoch has its own objects. */
  bucketRows(keys) {
    const {run} = this;
    const positions = keys.map(key => key.split('/').map(Number));
    return [...new Set(positions.map(([epoch]) => epoch))].slice(-2).map(epoch => ({
      name: 'bucket',
      caption: `epoch ${epoch}`,
      last: Math.max(...positions.map(([, slot]) => slot)),
      overwrites: [],
      entryAt: slot => keys.includes(`${epoch}/${slot}`) && (run.fenceMarkers.has(`${epoch}/${slot}`)
        ? {label: 'fence', status: 'fence'} : {epoch, label: run.label(epoch, slot), status: 'committed'}),
    }));
  }

  cell(row, slot, highlights) {
    const {epoch, label = '', status = 'empty', isUnsynced} = row.entryAt(slot) || {};
    const isSetup = slot <= this.setupEntries;
    const term = epoch ? `${this.run.words.epoch} ${epoch}` : '';
    const description = [label, term, status].filter(Boolean).join(', ');
    const box = set(element('div', '', `cell ${status} ${epochClass(epoch)}`), {role: 'img', title: description, 'aria-label': description});
    box.classList.toggle('highlight', status !== 'empty' && highlights.includes(`${row.name} entry ${slot}`));
    if (!isSetup) box.append(element('b', label), element('small', isUnsynced ? 'unsynced' : term));
    const cell = element('td', '', isSetup ? 'setup' : '');
    const overwritten = !isSetup && row.overwrites.find(each => each.slot === slot);
    cell.append(box, overwritten ? set(element('del', overwritten.label), {title: 'overwritten'}) : '');
    cell.classList.toggle('covered', slot <= row.snapshot);
    if (slot === row.snapshot) cell.append(set(element('span', 'snapshot', 'snapshot'), {title: `covers entries 1 to ${slot}`}));
    return cell;
  }

  draw(ms, highlights) {
    const {run} = this;
    const states = run.present(ms).map(name => run.at(name, ms));
    const keys = latest(run.bucket, ms)?.keys;
    const inputs = [...states, keys, latest(run.outages, ms), highlights.join()];
    if (inputs.every((input, i) => input === this.inputs?.[i])) return;
    this.inputs = inputs;

    const rows = [...states.map(state => this.serverRow(state.name, state, ms)), ...this.bucketRows(keys ?? [])];
    const used = Math.max(...rows.map(row => row.last));
    const last = Math.max(this.setupEntries + COMMAND_COLUMNS_MIN, used);
    const slots = Array.from({length: Math.min(last, COLUMNS_MAX)}, (_, i) => last - i).reverse();
    const head = element('tr');
    head.append(element('th', 'Log'), ...slots.map(slot => element('th', slot)));
    this.table.replaceChildren(head, ...rows.map(row => {
      const line = element('tr');
      line.appendChild(set(element('th', row.name), {scope: 'row'})).append(element('small', row.caption));
      line.append(...slots.map(slot => this.cell(row, slot, highlights)));
      return line;
    }));
    if (slots[0] === 1 && this.setupEntries) {
      const foot = this.table.appendChild(element('tr'));
      foot.append(element('td'), set(element('td', 'setup', 'footnote'), {colspan: this.setupEntries}));
    }
    this.node.tabIndex = this.node.scrollWidth > this.node.clientWidth ? 0 : -1;
    this.node.scrollLeft = used === last ? this.node.scrollWidth : 0;
  }
}
