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
 * Derives a command's trace ids, so that clients and replicas compute the same ones. The session
 * nonce is random, so the ids are random enough for id-based samplers.
 */
final class CommandTraceIds {
  // The multiplier is odd, so different sequence numbers in a session produce different ids.
  private static final long STEP = 0x9e3779b97f4a7c15L;

  private CommandTraceIds() {}

  /** Returns the lower half of the trace id, which samplers use. */
  static long low(Nonce nonce, long sequence) {
    return mixed(nonce.low() + sequence * STEP);
  }

  private static long high(Nonce nonce, long sequence) {
    return mixed(nonce.high() + sequence * STEP);
  }

  /** Returns the common parent of a command's spans. The parent span itself is never recorded. */
  static Context parent(Nonce nonce, long sequence) {
    long low = low(nonce, sequence);
    SpanContext common =
        SpanContext.createFromRemoteParent(
            TraceId.fromLongs(high(nonce, sequence), low),
            SpanId.fromLong(low | 1), // Set the lowest bit, because 0 is not a valid span id.
            TraceFlags.getSampled(),
            TraceState.getDefault());
    return Context.root().with(Span.wrap(common));
  }

  /** Mixes the bits with the SplitMix64 finalizer. */
  private static long mixed(long bits) {
    long once = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    long twice = (once ^ (once >>> 27)) * 0x94d049bb133111ebL;
    return twice ^ (twice >>> 31);
  }
}
