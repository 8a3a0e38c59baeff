// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.quorate.core.time.Backoff;
import java.time.Duration;
import java.util.Random;

/**
 * The size limits and timeouts of connections.
 *
 * @param messageBytesMax the maximum inbound frame size; entries and results must fit
 * @param peerQueueBytesMax the send queue limit per peer; a larger message is accepted if the queue
 *     is empty
 * @param callQueueBytesMax the send queue limit of a client's connection
 * @param callsMax the pending calls of one connection above which a client refuses further ones,
 *     and a replica stops reading
 * @param backoffMin the initial reconnect delay, doubled after each failure
 * @param backoffMax the maximum reconnect delay
 * @param mismatchRetry a peer's reconnect delay after a handshake found a configuration mismatch
 * @param handshakeTimeout the time allowed to connect and complete the handshake
 */
public record TransportLimits(
    int messageBytesMax,
    long peerQueueBytesMax,
    long callQueueBytesMax,
    int callsMax,
    Duration backoffMin,
    Duration backoffMax,
    Duration mismatchRetry,
    Duration handshakeTimeout) {
  /** Defaults suitable for entries of up to 64 MiB and a group within one site. */
  public static final TransportLimits DEFAULT =
      of(80 << 20, 64L << 20, Duration.ofMillis(20), Duration.ofSeconds(1));

  /** Returns limits with the values that users can configure. */
  public static TransportLimits of(
      int messageBytesMax, long peerQueueBytesMax, Duration backoffMin, Duration backoffMax) {
    return new TransportLimits(
        messageBytesMax,
        peerQueueBytesMax,
        64L << 20,
        1 << 17,
        backoffMin,
        backoffMax,
        Duration.ofSeconds(5),
        Duration.ofSeconds(3));
  }

  /** Returns the delays between the attempts to connect. */
  public Backoff newBackoff() {
    return new Backoff(backoffMin, backoffMax, new Random());
  }
}
