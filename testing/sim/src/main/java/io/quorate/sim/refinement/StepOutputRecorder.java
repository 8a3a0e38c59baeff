// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.api.Role;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.RoleChange;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/** Records the protocol outputs of one step that are relevant to a specification. */
public final class StepOutputRecorder {
  /** A request to the object store. */
  public record RecordedStoreRequest(long requestId, ObjectRequest request) {}

  private final List<DurableWrite> writes = new ArrayList<>();
  private final List<Outgoing> sent = new ArrayList<>();
  private final List<Outgoing> released = new ArrayList<>();
  private final List<RecordedStoreRequest> storeRequests = new ArrayList<>();
  private long committed;
  private long notCommittedFrom = Long.MAX_VALUE;
  private long installed;
  private long leaderEpoch;

  /** Returns the requested writes, in order. */
  public List<DurableWrite> writes() {
    return writes;
  }

  /** Returns the messages that were sent immediately. */
  public List<Outgoing> sent() {
    return sent;
  }

  /** Returns the messages that are sent once the writes of this step are durable. */
  public List<Outgoing> released() {
    return released;
  }

  /** Returns the requests to the object store, in order. */
  public List<RecordedStoreRequest> storeRequests() {
    return storeRequests;
  }

  /**
   * Returns the first slot reported as not committed, or {@code Long.MAX_VALUE} if there is none.
   */
  public long notCommittedFrom() {
    return notCommittedFrom;
  }

  /** Returns the slot of the installed snapshot, or 0 if there is none. */
  public long installed() {
    return installed;
  }

  /** Returns the last slot reported as committed, or 0 if there is none. */
  public long committed() {
    return committed;
  }

  /** Returns the last epoch in which the replica became leader in this step, or 0 if it did not. */
  public long leaderEpoch() {
    return leaderEpoch;
  }

  /** Returns a proxy that records the relevant outputs and forwards all outputs to {@code out}. */
  Effects forwardingTo(Effects out) {
    return (Effects)
        Proxy.newProxyInstance(
            Effects.class.getClassLoader(),
            new Class<?>[] {Effects.class},
            (proxy, method, arguments) -> {
              recordOutput(method.getName(), arguments);
              try {
                return method.invoke(out, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void recordOutput(String effect, Object[] arguments) {
    switch (effect) {
      case "send" -> sent.add((Outgoing) arguments[0]);
      case "persist" -> {
        writes.add((DurableWrite) arguments[0]);
        for (Object message : (List<?>) arguments[1]) {
          released.add((Outgoing) message);
        }
      }
      case "commit" -> committed = Math.max(committed, (Long) arguments[0]);
      case "notCommitted" -> notCommittedFrom = Math.min(notCommittedFrom, (Long) arguments[0]);
      case "install" -> installed = ((SnapshotRef) arguments[0]).slot();
      case "object" ->
          storeRequests.add(
              new RecordedStoreRequest((Long) arguments[0], (ObjectRequest) arguments[1]));
      case "role" -> {
        RoleChange change = (RoleChange) arguments[0];
        leaderEpoch = change.role() == Role.LEADER ? change.epoch() : leaderEpoch;
      }
      default -> {}
    }
  }
}
