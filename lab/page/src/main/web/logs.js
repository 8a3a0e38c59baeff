// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The logs of a group at an instant, and its bucket.
import {element, write} from './dom.js';

const NOTHING = ['', '', ''];

/** So many slots, up to the end of each log: where a short log ends is where logs differ. */
function slotsBefore(ends, room) {
  const slots = new Set();
  ends.sort((one, other) => other - one);
  for (let back = 0; back < room; back++) {
    for (const end of ends) if (end > back && slots.size < room) slots.add(end - back);
  }
  for (let slot = 1; slots.size < room; slot++) slots.add(slot);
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

  /** Cells are made once for a width, and written over: making them anew costs a frame. */
  build(room) {
    this.room = room;
    const cells = make => Array.from({length: room}, make);
    const head = element('tr', '', 'slots');
    this.numbers = cells(() => element('th'));
    head.append(element('td', 'entry', 'who'), ...this.numbers);
    const count = this.run.replicas.length + (this.run.protocol === 's3' ? 2 : 0);
    this.rows = Array.from({length: count}, () => {
      const row = {line: element('tr'), name: element('b'), part: element('span'), cells: cells(() => element('span'))};
      const who = element('th', '', 'who');
      who.scope = 'row';
      who.append(row.name, ' ', row.part);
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
    const room = Math.max(5, Math.min(24, Math.floor((width - 132) / 25)));
    write(this.root, run.root(nowMs));
    const shown = [room, keys, ...states];
    if (shown.every((each, i) => each === this.shown[i])) return;
    this.shown = shown;
    if (room !== this.room) this.build(room);
    const objects = keys.map(key => run.object(key));
    const newest = Math.max(2, ...objects.map(each => each.epoch));
    const folders = this.rows.slice(states.length).map((_, i) => objects.filter(each => each.epoch === newest - 1 + i));
    // An epoch ends at the first of its seals.
    const ends = folders.map(folder => (folder.find(each => each.seal) ?? folder[folder.length - 1])?.slot ?? 0);
    const slots = slotsBefore([...states.map(state => state.last), ...ends], room);
    this.numbers.forEach((number, i) => {
      write(number, slots[i]);
      const jump = i > 0 && slots[i] > slots[i - 1] + 1;
      for (const line of this.table.rows) line.cells[i + 1].classList.toggle('jump', jump);
    });
    states.forEach((state, i) => this.replica(this.rows[i], state, slots));
    folders.forEach((folder, i) => this.folder(this.rows[states.length + i], newest - 1 + i, folder, slots));
  }

  fill(row, slots, look) {
    row.cells.forEach((cell, i) => {
      const [text, className, title] = look(slots[i]);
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
    write(row.part, up ? `${leads ? '★ ' : ''}${run.part(state.role).replace('changes view', 'changing')} ${state.epoch}` : state.life === 'frozen' ? '✕ frozen' : '✕ off');
    this.fill(row, slots, slot => {
      const epoch = run.epochAt(state, slot);
      const committed = slot <= state.commit;
      if (epoch === null) {
        return slot < state.first && (committed || !up) ? ['▪', 'cell committed', `entry ${slot} is part of a snapshot, or too old to be shown`] : NOTHING;
      }
      const unsynced = slot > state.durable;
      return [epoch, `cell e${epoch % 6}${committed ? ' committed' : ''}${unsynced ? ' unsynced' : ''}`,
        `entry ${slot} of ${run.words.epoch} ${epoch}${committed ? ', committed' : ''}${unsynced ? ', not synced' : ''}`];
    });
  }

  /** The keys of one epoch. The bucket knows nothing of commits: behind a gap, an entry is none. */
  folder(row, epoch, objects, slots) {
    write(row.name, 'bucket');
    write(row.part, `log/${epoch}/`);
    this.fill(row, slots, slot => {
      const found = objects.find(each => each.slot === slot);
      if (!found) return NOTHING;
      return found.seal ? ['⊘', 'cell seal', `key ${found.name}: a seal`] : [epoch, `cell e${epoch % 6}`, `key ${found.name}: entry ${slot}`];
    });
  }
}
