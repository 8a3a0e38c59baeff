// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * The replica's side of {@link ExpectedHistory}, for one connection. It is confined to the thread
 * that reads the connection.
 */
public final class ClientHistoryCheck {
  /** The requirement that a call places on the replica. */
  public enum Need {
    /** Commands and the reads that go to the leader need everything that the client has seen. */
    LATEST_STATE,
    /** Other calls only need the right group. */
    SAME_GROUP,
    /** A backend switch also asks the replicas that have not learned their group id. */
    NO_OTHER_GROUP;

    /** Returns the need of a read. */
    public static Need ofRead(@Nullable ReadConsistency consistency) {
      return consistency instanceof ReadConsistency.Local
              || consistency instanceof ReadConsistency.Bounded
          ? SAME_GROUP
          : LATEST_STATE;
    }

    /** Returns the need of a request that the replica answers without its state machine. */
    public static Need ofSubject(Gateway.@Nullable Subject subject) {
      return subject == Gateway.Subject.SWITCH ? NO_OTHER_GROUP : SAME_GROUP;
    }
  }

  private final NodeId self;
  private final LocalGateway replica;
  private @Nullable GroupIdentity expected;

  /** Null once the replica has applied everything that the client has seen. */
  private @Nullable Position missing;

  /** Creates a check that accepts all calls until {@link #expect} is called. */
  public ClientHistoryCheck(NodeId self, LocalGateway replica) {
    this.self = self;
    this.replica = replica;
  }

  /** Sets the client's group id, and the highest index that the client has seen in that group. */
  public void expect(GroupIdentity id, long seenIndex) {
    expected = id;
    missing = seenIndex == 0 ? null : new Position(seenIndex);
  }

  /** Returns the error for a call, or null if the replica with the given id may serve it. */
  public @Nullable Refusal check(GroupIdentity own, Need need) {
    if (expected == null || (!own.isKnown() && need == Need.NO_OTHER_GROUP)) {
      return null;
    }
    if (!own.isKnown() || !own.equals(expected)) {
      return Refusal.of(RefusalCode.NOT_READY, describeMismatch(own, expected));
    }
    if (missing != null && missing.isReached()) {
      missing = null;
    }
    return missing == null ? null : missing.refusal(need);
  }

  private String describeMismatch(GroupIdentity own, GroupIdentity wanted) {
    if (!own.isKnown()) {
      return "node %s does not know its group id yet (health: %s)"
          .formatted(self, replica.report().health());
    }
    if (!wanted.isKnown()) {
      return "the caller does not know its group id yet";
    }
    return ("node %s has group id %s, but this client expects %s. Correct the address or group-id,"
            + " or connect again if the group was replaced")
        .formatted(self, own, wanted);
  }

  /**
   * An index that the replica has not applied. It may only lag, or be a deposed leader, so it asks
   * for the end of the log. That read starts after the client has seen the index, and therefore
   * includes it unless the group was rolled back.
   */
  private final class Position implements Gateway.ReplySink {
    private final long seenIndex;
    private volatile boolean reading;
    private volatile @Nullable Refusal rolledBack;

    Position(long seenIndex) {
      this.seenIndex = seenIndex;
    }

    boolean isReached() {
      return rolledBack == null && replica.appliedIndex() >= seenIndex;
    }

    @Nullable Refusal refusal(Need need) {
      if (rolledBack == null && !reading) {
        reading = true;
        replica.ask(Gateway.Subject.LOG_END, new byte[0], this, 0);
        replica.flush();
      }
      if (rolledBack != null || need != Need.LATEST_STATE) {
        return rolledBack;
      }
      return Refusal.of(
          RefusalCode.NOT_READY,
          "node %s has not applied index %s yet, which this client has seen"
              .formatted(self, seenIndex));
    }

    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      if (index < seenIndex) {
        rolledBack =
            Refusal.of(
                RefusalCode.ROLLED_BACK,
                ("the group was rolled back: this client has seen index %s, but the log ended at"
                        + " %s. Restore the newer data, or connect again to accept the loss")
                    .formatted(seenIndex, index));
      }
      reading = false;
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      reading = false;
    }
  }
}
