// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * One side of a handshake.
 *
 * @param addressee the replica that the sender expects
 * @param directory the sender's directory. Its id is 0 if the sender stores no votes or entries
 * @param receiver what the sender remembers of the receiver
 * @param destroyed the destroyed groups that have used the sender's directory
 */
record PeerState(
    NodeId sender,
    NodeId addressee,
    String address,
    GroupHistory history,
    long creation,
    LocalDirectory directory,
    Roster roster,
    Starts starts,
    @Nullable PeerRecord receiver,
    Progress progress,
    boolean excluded,
    Tombstone destroyed) {

  /**
   * The state of the sender's log.
   *
   * @param startSlot its end when the process started, or {@link Long#MAX_VALUE} if the protocol
   *     already knew that entries may be missing
   * @param recovering whether the sender is excluded from quorums until it has caught up
   */
  record Progress(long startSlot, long lastSlot, long commitSlot, boolean recovering) {}

  boolean hasDirectory() {
    return directory.id() != 0;
  }

  byte[] encode() {
    var out = new ByteWriter().putText(addressee.value()).putText(address);
    history.writeTo(out);
    out.putLong(creation).putLong(directory.id()).putByte(directory.origin().ordinal());
    out.putLong(directory.replaces()).putFlag(directory.recorded()).putLong(directory.since());
    roster.writeTo(out);
    out.putLong(starts.first()).putList(starts.ids(), out::putLong);
    out.putFlag(receiver != null);
    if (receiver != null) {
      out.putLong(receiver.directory()).putLong(receiver.last().number());
      out.putLong(receiver.last().id()).putLong(receiver.acknowledgedSlot());
    }
    out.putLong(progress.startSlot).putLong(progress.lastSlot).putLong(progress.commitSlot);
    out.putFlag(progress.recovering).putFlag(excluded).putList(destroyed.ids(), out::putLong);
    return out.toBytes();
  }

  /** Decodes the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
  static PeerState decode(NodeId sender, byte[] bytes) {
    var in = ByteReader.of(bytes, "the handshake");
    return new PeerState(
        sender,
        NodeId.of(in.getText()),
        in.getText().replaceAll("\\s", ""), // The members file stores it as one word.
        GroupHistory.readFrom(in),
        in.getLong(),
        new LocalDirectory(
            in.getLong(),
            in.getEnum(LocalDirectory.Origin.values()),
            in.getLong(),
            in.getFlag(),
            in.getLong()),
        Roster.readFrom(in),
        new Starts(in.getLong(), in.getList(Long.BYTES, in::getLong)),
        in.getFlag()
            ? new PeerRecord(
                in.getLong(), new Starts.Start(in.getLong(), in.getLong()), in.getLong(), "")
            : null,
        new Progress(in.getLong(), in.getLong(), in.getLong(), in.getFlag()),
        in.getFlag(),
        new Tombstone(in.getList(Long.BYTES, in::getLong)));
  }
}
