// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The lesson panel: shows narration, questions and answers, one step at a time.
import {$, button, element, set} from './dom.js';

const LEAD_IN_MS = 25;

/** Returns the steps of a lesson with their time ranges. A safety violation ends a step early. */
function stepsOf(lesson, runs) {
  const lastMs = Math.max(...runs.map(run => run.violationMs)) + .1;
  const firstQuestion = lesson.questions[lesson.steps[0]?.[2]];
  let fromMs = Math.max(0, lesson.startNanos < 0 && firstQuestion ? firstQuestion.askNanos / 1e6 - LEAD_IN_MS : lesson.startNanos / 1e6);
  return lesson.steps.map(([untilNanos, text, index, highlights]) => {
    const question = lesson.questions[index];
    const askMs = question && question.askNanos / 1e6;
    const untilMs = Math.min(untilNanos / 1e6, Math.max(lastMs, askMs ?? fromMs));
    const step = {fromMs: Math.min(fromMs, askMs ?? fromMs), askMs, untilMs, text, question, highlights, correct: lesson.answers[index]};
    fromMs = untilMs;
    return step;
  });
}

export class LessonPanel {
  constructor(player, {onComplete, onLeave}) {
    Object.assign(this, {player, onComplete, steps: []});
    $('previous').onclick = () => this.enter(this.index - 1);
    $('next').onclick = () => {
      if (this.step.question && !this.revealed) {
        player.seek(this.step.untilMs);
      } else if (this.isLast) {
        onComplete();
        onLeave();
      } else {
        this.enter(this.index + 1);
      }
    };
  }

  get step() {
    return this.steps[this.index];
  }

  get isLast() {
    return this.index === this.steps.length - 1;
  }

  /** True while a question waits for the student's prediction. */
  get isAsking() {
    return Boolean(this.step?.question) && this.choice === undefined;
  }

  get highlights() {
    return this.step && this.player.nowMs >= this.step.untilMs ? this.step.highlights : [];
  }

  open(lesson, runs, {step = 0, choice, ms}, leaveLabel) {
    Object.assign(this, {steps: stepsOf(lesson, runs), leaveLabel});
    this.enter(this.steps[step] ? step : 0, choice, ms);
  }

  close() {
    Object.assign(this, {steps: [], index: undefined, choice: undefined});
  }

  /** Shows a step and plays it, or pauses at `ms` if that is given. */
  enter(index, choice, ms) {
    const {fromMs, askMs, untilMs, question} = this.steps[index];
    Object.assign(this, {index, choice: question?.options[choice] ? choice : undefined, revealed: false});
    this.render();
    const startMs = this.choice === undefined ? fromMs : askMs;
    this.player.setRange({
      minMs: Math.min(this.steps[0].fromMs, startMs), startMs, endMs: this.isAsking ? askMs : untilMs,
      isStep: true, mayLoop: index === 0 && !question,
    });
    if (ms === undefined) this.player.start(); else this.player.seek(ms);
    // Scroll last, because a group has its full height only after it is drawn.
    if (ms === undefined && !this.isAsking) $('groups').firstChild.scrollIntoView({block: 'nearest'});
  }

  /** Shows whether the student's answer was correct once playback reaches the end of the step. */
  update() {
    if (!this.step || this.revealed || this.isAsking || this.player.nowMs < this.step.untilMs) return;
    this.revealed = true;
    this.render();
    if (this.isLast) this.onComplete();
  }

  render() {
    const {text, question} = this.step;
    const hadFocus = $('lesson').contains(document.activeElement);
    $('text').textContent = text;
    $('text').className = question ? 'question' : '';
    $('options').replaceChildren(...(question?.options ?? []).map((option, i) => this.option(option, i)));
    $('verdict').replaceChildren(...(question && this.revealed ? this.verdict() : []));
    set($('progress'), {'aria-label': `Step ${this.index + 1} of ${this.steps.length}`})
      .replaceChildren(...this.steps.map((_, i) => element('i', '', i <= this.index ? 'reached' : '')));
    $('previous').hidden = this.index === 0;
    $('next').disabled = this.isAsking;
    const isWatching = question && !this.isAsking && !this.revealed;
    $('next').textContent = isWatching ? 'Show answer' : this.isLast && !this.isAsking ? this.leaveLabel : 'Next';
    $('lesson').scrollTop = question && this.revealed ? $('lesson').scrollHeight : 0; // a phone limits the panel's height
    if (hadFocus) $(this.isAsking ? 'text' : 'next').focus({preventScroll: true});
  }

  option(text, i) {
    const isChosen = i === this.choice;
    const isCorrect = this.revealed && this.step.correct.includes(i);
    const style = isCorrect ? 'right' : !isChosen ? '' : this.revealed ? 'wrong' : 'chosen';
    const node = button(text, () => this.enter(this.index, i), style);
    const note = [isCorrect && '✓ Right answer', isChosen && !isCorrect && `${this.revealed ? '✕ ' : ''}Your choice`].find(Boolean);
    if (note) node.append(element('small', note));
    node.disabled = !this.isAsking;
    return node;
  }

  verdict() {
    const {correct, question} = this.step;
    const heading = correct.includes(this.choice) ? 'Correct.' : correct.length ? 'Not quite.' : 'No answer matches this run.';
    return [element('b', heading), ` ${question.why}`];
  }
}
