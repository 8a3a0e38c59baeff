// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.sim.world.World;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The server side of a connection between a client and a replica process. Tracks pending calls and
 * checks that each gets exactly one response.
 */
final class ServerConnection implements ReplySink {

  /** The network path for responses. */
  interface ResponseChannel {
    /** Sends a response, which may be lost. */
    void send(long sizeBytes, Runnable arrival);
  }

  /** A pending request, with the callback and correlation tag for its response. */
  private record PendingRequest(ReplySink sink, long tag, long sinceNanos) {}

  private final World world;
  private final String name;
  private final ResponseChannel responses;
  private final Map<Long, PendingRequest> pending = new LinkedHashMap<>();
  private long nextTag;

  ServerConnection(World world, String name, ResponseChannel responses) {
    this.world = world;
    this.name = name;
    this.responses = responses;
  }

  /** Registers a pending call and returns the tag that identifies its response. */
  long register(ReplySink sink, long tag) {
    pending.put(++nextTag, new PendingRequest(sink, tag, world.now()));
    return nextTag;
  }

  /**
   * Returns the start time of the oldest pending call, or {@link Long#MAX_VALUE} if there is none.
   */
  long oldestNanos() {
    return pending.isEmpty() ? Long.MAX_VALUE : pending.values().iterator().next().sinceNanos();
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    PendingRequest call = removePending(tag);
    if (call != null) {
      responses.send(
          result.length + 32L,
          () -> {
            call.sink.done(call.tag, index, epoch, result);
            call.sink.flush();
          });
    }
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    PendingRequest call = removePending(tag);
    if (call != null) {
      world.coverage().hit("refused." + refusal.code());
      responses.send(
          64,
          () -> {
            call.sink.refused(call.tag, refusal);
            call.sink.flush();
          });
    }
  }

  private @Nullable PendingRequest removePending(long tag) {
    PendingRequest call = pending.remove(tag);
    if (call == null) {
      world.fail(name + " sent two responses to request " + tag);
    }
    return call;
  }

  /**
   * Fails all pending calls because the replica is down. The notifications may be delayed or lost.
   */
  void breakConnection() {
    Refusal broken =
        Refusal.of(RefusalCode.INDETERMINATE, "the connection closed before a response arrived");
    for (PendingRequest call : pending.values()) {
      responses.send(64, () -> call.sink.refused(call.tag, broken));
    }
    pending.clear();
  }
}
