// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Renders a group's logs and bucket at a point in time.
import {element, write} from './dom.js';

const EMPTY_CELL = ['', '', ''];

/** Selects the slots to display. Prefers the end of each log, because that is where logs differ. */
function slotsBefore(ends, columns) {
  const slots = new Set();
  ends.sort((one, other) => other - one);
  for (let back = 0; back < columns; back++) {
    for (const end of ends) if (end > back && slots.size < columns) slots.add(end - back);
  }
  for (let slot = 1; slots.size < columns; slot++) slots.add(slot);
  return [...slots].sort((one, other) => one - other);
}

export class Logs {
  constructor(run) {
    this.run = run;
    this.table = element('table', '', 'logs');
    this.table.setAttribute('aria-label', `Logs of ${run.words.name}`);
    this.root = element('p', '', 'now root');
    this.box = element('div');
    this.box.append(this.table, ...(run.protocol === 's3' ? [this.root] : []));
    this.shown = [];
  }

  /** Builds the table for a column count. Cells are reused, because rebuilding drops a frame. */
  build(columns) {
    this.columns = columns;
    const cells = make => Array.from({length: columns}, make);
    const head = element('tr', '', 'slots');
    this.numbers = cells(() => element('th'));
    head.append(element('td', 'entry', 'who'), ...this.numbers);
    const count = this.run.replicas.length + (this.run.protocol === 's3' ? 2 : 0);
    this.rows = Array.from({length: count}, () => {
      const row = {line: element('tr'), name: element('b'), roleName: element('span'), cells: cells(() => element('span'))};
      const who = element('th', '', 'who');
      who.scope = 'row';
      who.append(row.name, ' ', row.roleName);
      row.line.append(who);
      for (const cell of row.cells) row.line.insertCell().append(cell);
      return row;
    });
    this.table.replaceChildren(head, ...this.rows.map(row => row.line));
  }

  draw(nowMs, width) {
    const {run} = this;
    const states = run.replicas.map(name => run.at(name, nowMs));
    const keys = run.keys(nowMs);
    const columns = Math.max(5, Math.min(24, Math.floor((width - 132) / 25)));
    write(this.root, run.root(nowMs));
    const shown = [columns, keys, ...states];
    if (shown.every((each, i) => each === this.shown[i])) return;
    this.shown = shown;
    if (columns !== this.columns) this.build(columns);
    const objects = keys.map(key => run.object(key));
    const newest = Math.max(2, ...objects.map(each => each.epoch));
    const directories = this.rows.slice(states.length).map((_, i) => objects.filter(each => each.epoch === newest - 1 + i));
    // An epoch ends at the first of its seals.
    const ends = directories.map(directory => (directory.find(each => each.seal) ?? directory[directory.length - 1])?.slot ?? 0);
    const slots = slotsBefore([...states.map(state => state.last), ...ends], columns);
    this.numbers.forEach((number, i) => {
      write(number, slots[i]);
      const jump = i > 0 && slots[i] > slots[i - 1] + 1;
      for (const line of this.table.rows) line.cells[i + 1].classList.toggle('jump', jump);
    });
    states.forEach((state, i) => this.replica(this.rows[i], state, slots));
    directories.forEach((directory, i) => this.directory(this.rows[states.length + i], newest - 1 + i, directory, slots));
  }

  fill(row, slots, describe) {
    row.cells.forEach((cell, i) => {
      const [text, className, title] = describe(slots[i]);
      write(cell, text);
      if (cell.className !== className) cell.className = className;
      cell.title = title;
    });
  }

  replica(row, state, slots) {
    const {run} = this;
    const up = state.life === 'up';
    const leads = state.role === 'leader';
    row.line.className = up ? (leads ? 'leads' : '') : 'down';
    write(row.name, state.name);
    write(row.roleName, up ? `${leads ? '★ ' : ''}${run.roleName(state.role).replace('changes view', 'changing')} ${state.epoch}` : state.life === 'frozen' ? '✕ frozen' : '✕ down');
    this.fill(row, slots, slot => {
      const epoch = run.epochAt(state, slot);
      const committed = slot <= state.commit;
      if (epoch === null) {
        return slot < state.first && (committed || !up) ? ['▪', 'cell committed', `entry ${slot} is part of a snapshot, or too old to be shown`] : EMPTY_CELL;
      }
      const unsynced = slot > state.durable;
      return [epoch, `cell e${epoch % 6}${committed ? ' committed' : ''}${unsynced ? ' unsynced' : ''}`,
        `entry ${slot} of ${run.words.epoch} ${epoch}${committed ? ', committed' : ''}${unsynced ? ', not synced' : ''}`];
    });
  }

  /**
   * Renders the objects of one epoch. None is marked as committed, since an object after a gap is
   * not part of the log.
   */
  directory(row, epoch, objects, slots) {
    write(row.name, 'bucket');
    write(row.roleName, `log/${epoch}/`);
    this.fill(row, slots, slot => {
      const found = objects.find(each => each.slot === slot);
      if (!found) return EMPTY_CELL;
      return found.seal ? ['⊘', 'cell seal', `key ${found.name}: a seal`] : [epoch, `cell e${epoch % 6}`, `key ${found.name}: entry ${slot}`];
    });
  }
}
