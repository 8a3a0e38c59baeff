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

/** The effects of one step that a specification knows of; all are passed on. */
public final class StepEffects {
  /** A request to the object store. */
  public record Asked(long requestId, ObjectRequest request) {}

  private final List<DurableWrite> writes = new ArrayList<>();
  private final List<Outgoing> sent = new ArrayList<>();
  private final List<Outgoing> released = new ArrayList<>();
  private final List<Asked> asked = new ArrayList<>();
  private long committed;
  private long denied = Long.MAX_VALUE;
  private long installed;
  private long led;

  /** What is to be made durable, in this order. */
  public List<DurableWrite> writes() {
    return writes;
  }

  /** Messages that left at once. */
  public List<Outgoing> sent() {
    return sent;
  }

  /** Messages that leave once the writes of the step are durable. */
  public List<Outgoing> released() {
    return released;
  }

  /** Requests to the object store, in this order. */
  public List<Asked> asked() {
    return asked;
  }

  /** From which slot on proposals were said never to be committed; else the largest number. */
  public long denied() {
    return denied;
  }

  /** Slot of the snapshot that took the place of the state; 0 if none did. */
  public long installed() {
    return installed;
  }

  /** The last slot that was called committed; 0 if none was. */
  public long committed() {
    return committed;
  }

  /** The last epoch of which it called itself the leader; 0 if it did not. */
  public long led() {
    return led;
  }

  /** Passes effects on, and keeps what matters. */
  Effects before(Effects out) {
    return (Effects)
        Proxy.newProxyInstance(
            Effects.class.getClassLoader(),
            new Class<?>[] {Effects.class},
            (proxy, method, arguments) -> {
              see(method.getName(), arguments);
              try {
                return method.invoke(out, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void see(String effect, Object[] arguments) {
    switch (effect) {
      case "send" -> sent.add((Outgoing) arguments[0]);
      case "persist" -> {
        writes.add((DurableWrite) arguments[0]);
        for (Object message : (List<?>) arguments[1]) {
          released.add((Outgoing) message);
        }
      }
      case "commit" -> committed = Math.max(committed, (Long) arguments[0]);
      case "notCommitted" -> denied = Math.min(denied, (Long) arguments[0]);
      case "install" -> installed = ((SnapshotRef) arguments[0]).slot();
      case "object" -> asked.add(new Asked((Long) arguments[0], (ObjectRequest) arguments[1]));
      case "role" -> {
        RoleChange change = (RoleChange) arguments[0];
        led = change.role() == Role.LEADER ? change.epoch() : led;
      }
      default -> {}
    }
  }
}
