// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol.log;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Memory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An acceptor's persistent state other than the log.
 *
 * <p>The fields are encoded in this order:
 *
 * <pre>
 * format                1 byte, always 1
 * promised ballot       8 bytes
 * data loss state       1 byte
 * proposer              1-byte length, then the node ID in UTF-8
 * accepted prefixes     4-byte count, then 16 bytes per prefix
 * out-of-order entries  4-byte count, then per entry: 8-byte ballot, 4-byte length, entry frame
 * checksum              4 bytes, CRC32C
 * </pre>
 *
 * @param promised the promised ballot; proposals in earlier ballots are rejected
 * @param promisedTo the proposer that received the promise, or null
 * @param dataLossState whether the replica has lost accepted entries or promises
 * @param acceptedPrefixes log prefixes accepted again in a later ballot than the one that created
 *     them
 * @param outOfOrderEntries entries accepted after a gap in the log, in ascending order
 */
public record HardState(
    long promised,
    @Nullable NodeId promisedTo,
    Memory dataLossState,
    List<AcceptedPrefix> acceptedPrefixes,
    List<OutOfOrderEntry> outOfOrderEntries) {
  private static final String RECOVERY_HINT =
      "keep this replica stopped and see 'Lost or damaged files' in docs/operating/recovery.md";
  private static final byte FORMAT = 1;
  private static final int MIN_BYTES = 23;

  /** The state of a replica before its first write. */
  public static final HardState NONE = new HardState(0, null, Memory.WHOLE, List.of(), List.of());

  /** The state of a replica that has lost its disk and must recover. */
  public static final HardState LOST =
      new HardState(0, null, Memory.PROMISES_LOST, List.of(), List.of());

  /**
   * Records that all slots up to {@code through} were accepted in {@code ballot} or a later ballot.
   */
  public record AcceptedPrefix(long through, long ballot) {}

  /**
   * An entry that was accepted before its predecessor arrived, and the ballot in which it was
   * accepted.
   */
  public record OutOfOrderEntry(long ballot, Entry entry) {}

  /** Serializes this record. */
  public byte[] encode() {
    NodeId proposer = promisedTo;
    byte[] name =
        proposer == null ? new byte[0] : proposer.value().getBytes(StandardCharsets.UTF_8);
    int size = MIN_BYTES + name.length + acceptedPrefixes.size() * 16;
    for (OutOfOrderEntry each : outOfOrderEntries) {
      size += 12 + each.entry.sizeBytes();
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    out.put(FORMAT).putLong(promised).put((byte) dataLossState.ordinal());
    out.put((byte) name.length).put(name).putInt(acceptedPrefixes.size());
    for (AcceptedPrefix each : acceptedPrefixes) {
      out.putLong(each.through).putLong(each.ballot);
    }
    out.putInt(outOfOrderEntries.size());
    for (OutOfOrderEntry each : outOfOrderEntries) {
      out.putLong(each.ballot).putInt(each.entry.sizeBytes()).put(each.entry.frame());
    }
    return out.putInt(crc(out.array())).array();
  }

  /** Parses the output of {@link #encode}. A damaged record halts the replica. */
  public static HardState decode(byte[] bytes) {
    Check.that(
        bytes.length >= MIN_BYTES && bytes[0] == FORMAT,
        "the stored ballot and votes have an unknown format; " + RECOVERY_HINT);
    ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    Check.that(
        in.getInt(bytes.length - Integer.BYTES) == crc(bytes),
        "the stored ballot and votes are damaged; " + RECOVERY_HINT);
    long promised = in.getLong();
    Memory dataLossState = Memory.values()[in.get()];
    byte[] name = new byte[in.get()];
    in.get(name);
    NodeId promisedTo =
        name.length == 0 ? null : NodeId.of(new String(name, StandardCharsets.UTF_8));
    List<AcceptedPrefix> acceptedPrefixes = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      acceptedPrefixes.add(new AcceptedPrefix(in.getLong(), in.getLong()));
    }
    List<OutOfOrderEntry> outOfOrderEntries = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      long ballot = in.getLong();
      byte[] frame = new byte[in.getInt()];
      in.get(frame);
      outOfOrderEntries.add(new OutOfOrderEntry(ballot, entry(frame)));
    }
    return new HardState(promised, promisedTo, dataLossState, acceptedPrefixes, outOfOrderEntries);
  }

  private static Entry entry(byte[] frame) {
    try {
      return Entry.decode(frame);
    } catch (CorruptEntry e) {
      throw new IllegalStateException(
          "the hard state has a valid checksum but contains an invalid entry", e);
    }
  }

  private static int crc(byte[] bytes) {
    return Checksums.crc32c(bytes, 0, bytes.length - Integer.BYTES);
  }
}
