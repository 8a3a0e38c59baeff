// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.opentelemetry;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.quorate.core.session.Nonce;

/**
 * The ids of a command's trace, which everybody computes alike. The nonce of the session is random,
 * so they are as good as random themselves, also for samplers that go by them.
 */
final class CommandIds {
  private static final long STEP = 0x9e3779b97f4a7c15L; // odd: no two numbers of a session meet

  private CommandIds() {}

  /** The lower half of the trace id, by which samplers decide. */
  static long low(Nonce nonce, long sequence) {
    return mixed(nonce.low() + sequence * STEP);
  }

  private static long high(Nonce nonce, long sequence) {
    return mixed(nonce.high() + sequence * STEP);
  }

  /** Below which all spans of the command hang. Nobody records a span with the id that it names. */
  static Context parent(Nonce nonce, long sequence) {
    long low = low(nonce, sequence);
    SpanContext common =
        SpanContext.createFromRemoteParent(
            TraceId.fromLongs(high(nonce, sequence), low),
            SpanId.fromLong(low | 1), // 0 is no id
            TraceFlags.getSampled(),
            TraceState.getDefault());
    return Context.root().with(Span.wrap(common));
  }

  /** Spreads every bit over all others: the finalizer of SplitMix64. */
  private static long mixed(long bits) {
    long once = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    long twice = (once ^ (once >>> 27)) * 0x94d049bb133111ebL;
    return twice ^ (twice >>> 31);
  }
}
