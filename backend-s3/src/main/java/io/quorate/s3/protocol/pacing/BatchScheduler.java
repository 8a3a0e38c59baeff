// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

import io.quorate.s3.S3Config;

/**
 * Decides when the leader sends its next batch. Every batch must fit within the limit on in-flight
 * slots and needs a token from the rate limiter. A batch that is not full also waits for callers
 * that have just received results to submit their next commands ({@link CommandArrivalEstimator}).
 * If another batch is in flight, it also waits until the linger time has passed since the last
 * batch was sent. The first command after a pause is therefore sent immediately, and a single
 * synchronous client never waits for the linger time.
 */
public final class BatchScheduler {
  private final long bytesInFlightMax;
  private final CongestionWindow window;
  private final AdaptiveLinger linger;
  private final TokenBucket tokens;
  private final CommandArrivalEstimator arrivals;
  private boolean anySent;
  private long lastSentAt;

  /** Creates a scheduler that allows the first batch to be sent immediately. */
  public BatchScheduler(S3Config.Append config) {
    this.bytesInFlightMax = config.putBytesInFlightMax();
    this.window = new CongestionWindow(config.putsInFlightMax());
    this.linger = new AdaptiveLinger(config.linger().toNanos(), config.lingerMax().toNanos());
    this.tokens = new TokenBucket(config.putsPerSecondMax(), config.putBurst());
    this.arrivals = new CommandArrivalEstimator(config.linger().toNanos());
  }

  /**
   * Returns the earliest time at which a batch may be sent, given the current state. A value at or
   * before {@code now} means immediately. {@link Long#MAX_VALUE} means that an in-flight slot must
   * complete first.
   *
   * @param full whether the batch has reached its size limit
   * @param inFlight the number of in-flight slots
   * @param bytesInFlight the total size of the in-flight slots
   */
  public long nextSendNanos(boolean full, int inFlight, long bytesInFlight, long now) {
    if (inFlight >= window.size() || (inFlight > 0 && bytesInFlight >= bytesInFlightMax)) {
      return Long.MAX_VALUE;
    }
    long tokenAt = tokens.nextTokenNanos(now);
    if (full) {
      return tokenAt;
    }
    long at = laterOf(tokenAt, arrivals.waitUntil(now));
    return inFlight == 0 || !anySent ? at : laterOf(at, lastSentAt + linger.nanos());
  }

  private static long laterOf(long one, long other) {
    return one - other > 0 ? one : other;
  }

  /** Records the number of commands waiting for the next batch. */
  public void setQueuedCommands(int commands) {
    arrivals.setQueuedCommands(commands);
  }

  /**
   * Returns true if recent PUTs have exceeded the sustainable rate and few rate limit tokens
   * remain.
   */
  public boolean isBudgetLow(long now) {
    return tokens.isLow(now);
  }

  /** Records that a batch was sent. */
  public void onSent(long now) {
    tokens.take(now);
    arrivals.onSent();
    anySent = true;
    lastSentAt = now;
  }

  /** Records a retried or hedged PUT, which consumes one rate limiter token like any other PUT. */
  public void onRetry(long now) {
    tokens.take(now);
  }

  /** Records that a slot was stored. */
  public void onStored() {
    window.onStored();
    linger.shrink();
  }

  /** Records that a slot is committed, so its callers are about to get their results. */
  public void onCommitted(long slot, int commands, long now) {
    arrivals.onStored(slot, commands, now);
  }

  /** Records that all slots up to {@code slot} are applied and their callers have their results. */
  public void onApplied(long slot, long now) {
    arrivals.onApplied(slot, now);
  }

  /**
   * Reduces the number of concurrent writes and increases the linger time after the store has
   * throttled a request.
   *
   * @param sentAt when the throttled request was sent
   */
  public void onThrottled(long sentAt, long now) {
    if (window.onThrottled(sentAt, now)) {
      linger.grow();
    }
  }

  /** Returns the current limit on in-flight slots. */
  public int window() {
    return window.size();
  }

  /** Returns how long a batch currently collects commands while another batch is in flight. */
  public long lingerNanos() {
    return linger.nanos();
  }
}
