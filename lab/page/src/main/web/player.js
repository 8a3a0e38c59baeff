// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The playback clock and its controls.
import {$, set, write} from './dom.js';
import {rate, speedUp} from './pace.js';

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

export class Player {
  constructor({onTime, onEnd}) {
    Object.assign(this, {onTime, onEnd, runs: [], nowMs: 0, minMs: 0, startMs: 0, endMs: 0, playing: false});
    $('play').onclick = () => this.toggle();
    $('slider').oninput = () => this.seek($('slider').valueAsNumber);
    addEventListener('keydown', event => this.onKey(event));
  }

  /** Limits seeking to `minMs` through `endMs`. Playback begins at `startMs`. */
  setRange({minMs = 0, startMs, endMs, isStep = false, mayLoop = false}) {
    Object.assign(this, {minMs, startMs, endMs, isStep});
    this.factor = isStep ? speedUp(this.runs, startMs, endMs) : 1;
    this.loops = mayLoop && this.runs.every(run => run.isSteady(startMs, endMs));
    set($('slider'), {min: minMs, max: endMs});
  }

  /** Starts playback. If the user prefers reduced motion, jumps to the end of a lesson step. */
  start() {
    this.seek(reducedMotion.matches && this.isStep ? this.endMs : this.startMs);
    if (!reducedMotion.matches && this.nowMs < this.endMs) this.play();
  }

  play() {
    cancelAnimationFrame(this.request);
    this.playing = true;
    this.lastFrame = performance.now();
    this.frame(this.lastFrame);
  }

  pause() {
    this.seek(this.nowMs);
  }

  toggle() {
    if (this.playing) return this.pause();
    if (this.nowMs >= this.endMs) this.nowMs = this.startMs < this.endMs ? this.startMs : this.minMs;
    return this.play();
  }

  seek(ms) {
    cancelAnimationFrame(this.request);
    this.playing = false;
    this.nowMs = ms > this.endMs - 1e-6 ? this.endMs : Math.max(this.minMs, ms);
    this.show();
  }

  frame(time) {
    const seconds = Math.max(0, Math.min(.05, (time - this.lastFrame) / 1000));
    this.lastFrame = time;
    this.nowMs += rate(this.runs, this.nowMs) * this.factor * Number($('speed').value) * seconds;
    if (this.nowMs >= this.endMs && this.loops) this.nowMs = this.startMs;
    if (this.nowMs < this.endMs) {
      this.request = requestAnimationFrame(next => this.frame(next));
      this.show();
    } else {
      this.seek(this.endMs);
      this.onEnd();
    }
  }

  show() {
    write($('play'), this.playing ? 'Pause' : this.nowMs >= this.endMs ? 'Replay' : 'Play');
    write($('clock'), `${Math.floor(this.nowMs)} ms`);
    set($('slider'), {'aria-valuetext': $('clock').textContent}).value = this.nowMs;
    this.onTime();
  }

  /** Jumps to the nearest of the given moments in one direction, if there is one. */
  jump(direction, momentsOf) {
    const distance = this.runs.flatMap(momentsOf).map(ms => (ms - this.nowMs) * direction)
      .reduce((least, each) => (each > 1e-6 ? Math.min(least, each) : least), Infinity);
    this.seek(distance === Infinity ? this.nowMs : this.nowMs + distance * direction);
  }

  onKey(event) {
    const {key, target} = event;
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    if (target.closest('input, textarea, select, dialog, [role=menu]') || (key === ' ' && target.closest('button, summary'))) return;
    const messages = run => run.messages.map(({ms, travelMs}) => ms + travelMs / 2);
    const action = {
      ' ': () => this.toggle(),
      arrowleft: () => this.jump(-1, messages),
      arrowright: () => this.jump(1, messages),
      n: () => this.jump(1, run => run.story.map(({ms}) => ms + .001)),
    }[key.toLowerCase()];
    if (!action) return;
    event.preventDefault();
    action();
  }
}
