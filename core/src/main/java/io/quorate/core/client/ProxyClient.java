// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.SessionOptions;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ForwardingSink;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls for remote callers that know only one replica. It finds the leader through that
 * replica's client, and therefore uses the replica's credentials: the transport must check the
 * caller's rights first. It keeps no state about sessions and never renews them.
 *
 * <p>Thread-safe. Futures complete on replica and network threads, which must not be blocked.
 *
 * @param leader returns the leader that the replica knows, if any
 * @param stateMachine the name of the replica's state machine
 * @param commandBytesMax the replica's {@code limits.command}
 */
public record ProxyClient(
    LogClient client,
    LocalGateway local,
    Supplier<@Nullable NodeId> leader,
    String stateMachine,
    long commandBytesMax) {
  /** A {@link LocalGateway} that also offers its transport a proxy. */
  public interface Source {
    /** Returns the proxy, or null while the replica is starting. */
    @Nullable ProxyClient proxy();
  }

  /** Opens a session. The result is an encoded {@link OpenSessionCommand.OpenResult}. */
  public CompletableFuture<Receipt> openSession(
      Nonce nonce, SessionOptions options, long timeoutNanos) {
    byte[] payload = OpenSessionCommand.encodeRequest(nonce, options);
    return forward(
        RetryingCall.Request.of(CommandKind.OPEN_SESSION, payload), CallKind.COMMAND, timeoutNanos);
  }

  /** Closes a session. */
  public CompletableFuture<Receipt> closeSession(SessionRef session, long timeoutNanos) {
    return forward(session.closeRequest(), CallKind.COMMAND, timeoutNanos);
  }

  /** Submits a command that the caller has numbered. */
  public CompletableFuture<Receipt> submit(
      SessionRef session, long sequence, long firstPending, byte[] command, long timeoutNanos) {
    return forward(
        (gateway, sink, tag) ->
            session.submit(
                gateway, sequence, firstPending, command, new StaleSequenceSink(sink), tag),
        CallKind.COMMAND,
        timeoutNanos);
  }

  /** Submits a command without a session. It is not resent once it may have been logged. */
  public CompletableFuture<Receipt> submitOnce(byte[] command, long timeoutNanos) {
    return forward(
        RetryingCall.Request.of(CommandKind.PLAIN, command), CallKind.COMMAND_ONCE, timeoutNanos);
  }

  /** Performs a linearizable read. */
  public CompletableFuture<Receipt> read(byte[] query, long timeoutNanos) {
    return forward(
        (gateway, sink, tag) -> gateway.read(ReadConsistency.LINEARIZABLE, query, sink, tag),
        CallKind.READ,
        timeoutNanos);
  }

  /** Sends one read-only request to the local replica, without retries or a timeout. */
  public CompletableFuture<Receipt> askLocal(BiConsumer<LocalGateway, ReplySink> request) {
    var response = new CompletableFuture<Receipt>();
    request.accept(local, new FutureSink(response, this));
    local.flush();
    return response;
  }

  private CompletableFuture<Receipt> forward(
      RetryingCall.Request request, CallKind kind, long timeoutNanos) {
    // The client leaves a hung leader only when an attempt times out. That never happens if callers
    // have short deadlines or no sessions, so start with the leader that the replica knows.
    return client
        .calls()
        .callThrottled(
            request, kind, Function.identity(), ClientOptions.DIRECT, leader.get(), timeoutNanos);
  }

  private record FutureSink(CompletableFuture<Receipt> response, Object client)
      implements ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      response.complete(new Receipt(index, epoch, result));
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      response.completeExceptionally(ClientErrorMapper.ofRead(refusal));
    }
  }

  /**
   * Reports a stale sequence number like an expired session. It would otherwise look like a lost
   * response, and the caller would retry forever.
   */
  private record StaleSequenceSink(ReplySink sink) implements ForwardingSink {

    @Override
    public void refused(long tag, Refusal refusal) {
      boolean stale = refusal.code() == RefusalCode.STALE_SEQUENCE;
      sink.refused(tag, stale ? Refusal.of(RefusalCode.SESSION_EXPIRED, refusal.text()) : refusal);
    }
  }
}
