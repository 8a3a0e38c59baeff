// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Draws a space-time diagram: one line per replica, with time running down.
import {epochClass} from './geometry.js';
import {canChange} from './message-faults.js';
import {floorIndex} from './timeline.js';

const TOP = 22;

export class Diagram {
  constructor(canvas, run, tip, onMessageEdit) {
    this.canvas = canvas;
    this.run = run;
    this.names = ['clients', ...run.replicas, ...(run.protocol === 's3' ? ['store'] : [])];
    this.hitAreas = [];
    this.dragged = null; // the message being dragged down to delay its delivery
    canvas.addEventListener('pointermove', event => {
      if (this.dragged) this.drag(event, tip); else this.explain(event, tip);
    });
    canvas.addEventListener('pointerleave', () => { tip.hidden = true; });
    canvas.addEventListener('pointerdown', event => {
      const message = this.nearest(event);
      if (!message || !canChange(run, message)) return;
      this.dragged = {message, y: event.clientY, lateMs: 0};
      canvas.setPointerCapture(event.pointerId);
    });
    canvas.addEventListener('pointerup', () => {
      const {dragged} = this;
      this.dragged = null;
      tip.hidden = true;
      if (dragged) onMessageEdit(dragged.message, dragged.lateMs);
    });
    canvas.addEventListener('pointercancel', () => { this.dragged = null; });
  }

  drag(event, tip) {
    const down = event.clientY - this.dragged.y;
    this.dragged.lateMs = down > 8 ? Math.max(1, Math.round(down * this.msPerPixel)) : 0;
    tip.hidden = !this.dragged.lateMs;
    tip.textContent = `arrives ${this.dragged.lateMs} ms later`;
    tip.style.left = `${event.clientX + 14}px`;
    tip.style.top = `${event.clientY + 16}px`;
  }

  nearest(event) {
    const box = this.canvas.getBoundingClientRect();
    const x = event.clientX - box.left;
    const y = event.clientY - box.top;
    let best = null;
    let nearest = 12;
    for (const spot of this.hitAreas) {
      const dx = spot.x2 - spot.x1;
      const dy = spot.y2 - spot.y1;
      const along = Math.max(0, Math.min(1, ((x - spot.x1) * dx + (y - spot.y1) * dy) / (dx * dx + dy * dy || 1)));
      const distance = Math.hypot(x - spot.x1 - along * dx, y - spot.y1 - along * dy);
      if (distance < nearest) {
        nearest = distance;
        best = spot.event;
      }
    }
    return best;
  }

  explain(event, tip) {
    const best = this.nearest(event);
    this.canvas.style.cursor = best && canChange(this.run, best) ? 'pointer' : '';
    tip.hidden = !best;
    if (best) {
      tip.textContent = this.run.explain(best);
      tip.style.left = `${Math.min(event.clientX + 14, innerWidth - tip.offsetWidth - 8)}px`;
      tip.style.top = `${event.clientY + 16}px`;
    }
  }

  /** Matches the resolution of the canvas to its size on screen. */
  measure() {
    this.scale = devicePixelRatio || 1;
    this.width = this.canvas.clientWidth;
    this.height = this.canvas.clientHeight;
    this.canvas.width = Math.round(this.width * this.scale);
    this.canvas.height = Math.round(this.height * this.scale);
    this.canvas.getContext('2d', {alpha: false}).font = '12px system-ui, sans-serif';
  }

  draw(nowMs, spanMs, colours) {
    if (this.width !== this.canvas.clientWidth) this.measure();
    const {scale, width, height} = this;
    const g = this.canvas.getContext('2d');
    g.setTransform(scale, 0, 0, scale, 0, 0);
    g.fillStyle = colours.card;
    g.fillRect(0, 0, width, height);
    g.textAlign = 'center';
    const from = nowMs - spanMs;
    this.msPerPixel = spanMs / (height - 16 - TOP);
    const bottom = height - 16;
    const y = ms => TOP + (ms - from) / spanMs * (bottom - TOP);
    const x = name => (this.names.indexOf(name[0] === 'c' ? 'clients' : name) + .5) * width / this.names.length;
    this.hitAreas = [];
    this.labels = [];
    this.colours = colours;
    for (const name of this.names) {
      g.fillStyle = colours.text;
      g.fillText(name === 'store' ? 'bucket' : name, x(name), 14);
      if (this.run.states[name]) this.life(g, name, x(name), from, nowMs, y);
      else this.line(g, x(name), TOP, x(name), bottom, colours.line, 1, name === 'clients' ? [2, 3] : []);
    }
    const messages = this.run.messages;
    for (let i = floorIndex(messages, nowMs); i >= 0 && messages[i].ms > from - this.run.longestMs - spanMs / 25; i--) {
      this.message(g, messages[i], nowMs, x, y, spanMs);
    }
    const events = this.run.events;
    for (let i = floorIndex(events, nowMs); i >= 0 && events[i].ms > from; i--) this.mark(g, events[i], x, y, spanMs);
    g.fillStyle = colours.soft;
    g.textAlign = 'left';
    g.fillText(`the last ${spanMs < 10 ? spanMs.toFixed(1) : spanMs.toFixed(0)} ms`, 2, height - 3);
  }

  line(g, x1, y1, x2, y2, colour, width, dashes) {
    g.strokeStyle = colour;
    g.lineWidth = width;
    g.setLineDash(dashes);
    g.beginPath();
    g.moveTo(x1, y1);
    g.lineTo(x2, y2);
    g.stroke();
    g.setLineDash([]);
  }

  life(g, name, x, from, nowMs, y) {
    const states = this.run.roleChanges[name];
    let end = nowMs;
    for (let i = floorIndex(states, nowMs); i >= 0 && end > from; i--) {
      const state = states[i];
      const begin = Math.max(from, state.ms);
      const leads = state.role === 'leader';
      const dead = state.life !== 'up';
      this.line(g, x, y(begin), x, y(end),
        dead ? this.colours.bad : leads ? this.colours[epochClass(state.epoch)] : this.colours.soft, leads && !dead ? 8 : 2, dead ? [2, 5] : []);
      end = begin;
    }
  }

  message(g, message, nowMs, x, y, spanMs) {
    const lostAt = message.ms + spanMs / 25;
    const end = message.endMs ?? lostAt;
    const missing = message.endMs === null;
    const done = Math.min(1, (nowMs - message.ms) / Math.max(end - message.ms, 1e-6));
    const reach = missing ? done * .55 : done;
    let x1 = x(message.from);
    let y1 = y(message.ms);
    const x2 = x1 + (x(message.to) - x1) * reach;
    const y2 = y1 + (y(end) - y1) * done;
    if (y2 < TOP) return;
    if (y1 < TOP) { // clip a message that was sent before the visible range
      x1 += (x2 - x1) * (TOP - y1) / (y2 - y1);
      y1 = TOP;
    }
    const colour = message.category === 'heartbeat' ? this.colours.soft : message.category === 'vote' ? this.colours.vote : this.colours.main;
    g.globalAlpha = message.category === 'heartbeat' ? .55 : 1;
    this.line(g, x1, y1, x2, y2, colour, message.category === 'heartbeat' ? 1 : 2, message.category === 'vote' ? [6, 3] : []);
    g.fillStyle = colour;
    if (missing && done === 1) {
      g.fillText('✕', x2, y2 + 4);
    } else if (done < 1) {
      g.beginPath();
      g.arc(x2, y2, 4, 0, 7);
      g.fill();
    } else {
      const angle = Math.atan2(y2 - y1, x2 - x1);
      g.beginPath();
      g.moveTo(x2, y2);
      g.lineTo(x2 - 8 * Math.cos(angle - .4), y2 - 8 * Math.sin(angle - .4));
      g.lineTo(x2 - 8 * Math.cos(angle + .4), y2 - 8 * Math.sin(angle + .4));
      g.fill();
    }
    if (message.category !== 'heartbeat' && !this.run.hasTraffic) this.label(g, message.label, (x1 + x2) / 2, (y1 + y2) / 2 - 6);
    g.globalAlpha = 1;
    this.hitAreas.push({x1, y1, x2, y2, event: message});
  }

  /** Writes a label, unless it would cover another one. */
  label(g, text, x, y) {
    if (this.labels.some(other => Math.abs(other.x - x) < 110 && Math.abs(other.y - y) < 16)) return;
    this.labels.push({x, y});
    g.fillText(text, x, y);
  }

  mark(g, event, x, y, spanMs) {
    const at = event.at === 'world' ? null : x(event.at);
    const down = y(event.ms);
    const {text, card, main, bad} = this.colours;
    if (event.kind === 'FAULT') {
      this.line(g, 0, down, this.width, down, bad, 1, [4, 3]);
      const what = event.what.replace(/^at \S+ /, '').replace(/^(raft|vsr|paxos|s3) /, '');
      g.fillStyle = card;
      g.fillRect(this.width - g.measureText(what).width - 6, down - 17, 999, 15);
      g.fillStyle = bad;
      g.textAlign = 'right';
      g.fillText(what, this.width - 2, down - 5);
      g.textAlign = 'center';
      return;
    }
    if (at === null || spanMs > 1200) return;
    if (event.kind === 'disk' && !event.what.startsWith('commit marker')) {
      g.fillStyle = text;
      g.fillRect(at - 3.5, down - 3.5, 7, 7);
    } else if (event.kind === 'commit') {
      g.fillStyle = main;
      g.strokeStyle = card;
      g.lineWidth = 1;
      g.beginPath();
      g.moveTo(at, down - 6);
      g.lineTo(at + 6, down);
      g.lineTo(at, down + 6);
      g.lineTo(at - 6, down);
      g.closePath();
      g.fill();
      g.stroke();
    } else if (event.kind === 'call' || event.kind === 'reply') {
      g.fillStyle = event.kind === 'call' ? card : text;
      g.strokeStyle = text;
      g.lineWidth = 1.5;
      g.beginPath();
      g.arc(at, down, 3.5, 0, 7);
      g.fill();
      g.stroke();
    } else {
      return;
    }
    this.hitAreas.push({x1: at, y1: down, x2: at, y2: down, event});
  }
}
