// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.quorate.api.GroupId;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.TlsFiles;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a client's connections to a group.
 *
 * @param group the expected group, or null to accept any
 * @param tls the TLS files, or null for plaintext
 * @param token the client's token, or null to use its certificate or stay anonymous
 * @param replica whether the client is a replica of the group
 */
public record ClientConfig(
    @Nullable GroupId group,
    @Nullable TlsFiles tls,
    @Nullable BearerToken token,
    Limits limits,
    boolean replica) {

  /**
   * The limits of one connection.
   *
   * @param callsMax the maximum number of pending calls
   * @param queueBytesMax the maximum size of the send queue
   * @param frameBytes the frame size at which calls are sent without a flush
   * @param messageBytesMax the maximum inbound frame size, which also limits results
   * @param backoffMin the initial reconnect delay, doubled after each failure
   * @param backoffMax the maximum reconnect delay
   * @param handshakeTimeout the time allowed to connect and complete the handshake
   */
  public record Limits(
      int callsMax,
      long queueBytesMax,
      int frameBytes,
      int messageBytesMax,
      Duration backoffMin,
      Duration backoffMax,
      Duration handshakeTimeout) {

    /** Defaults suitable for a client with many commands in flight. */
    public static final Limits DEFAULT =
        new Limits(
            1 << 17,
            64L << 20,
            64 << 10,
            80 << 20,
            Duration.ofMillis(20),
            Duration.ofSeconds(1),
            Duration.ofSeconds(3));
  }
}
