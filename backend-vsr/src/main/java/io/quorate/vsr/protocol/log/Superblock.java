// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.log;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.RecoveryCount;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica's persistent state other than the log.
 *
 * <p>The fields are encoded in this order:
 *
 * <pre>
 * format               1 byte, always 1
 * flags                1 byte: 1 = recovering, 2 = has target, 4 = target hash is known,
 *                      8 = disk lost, 16 = has recovery counts, 32 = has members
 * configuration epoch  8 bytes
 * view                 8 bytes
 * last normal view     8 bytes
 * target               8-byte base, 8-byte base view, 8-byte op, 16-byte hash, 4-byte run count,
 *                      then per run: 8-byte first op, 8-byte view
 * recovery counts      4-byte count, then per member: 8-byte number, 8-byte nonce,
 *                      4-byte length, node ID in ASCII
 * members              4-byte length, then the encoded {@link GroupView}
 * checksum             4 bytes, CRC32C
 * </pre>
 *
 * @param lastNormalView latest view whose log this replica has installed
 * @param recovering whether the replica may have lost acknowledged ops and is excluded from all
 *     quorums
 * @param target the ops in the log of {@code lastNormalView} that the replica has yet to fetch, or
 *     null if none
 * @param diskLost whether the replica has lost its disk, including its promises (VRR §4.3), and has
 *     not yet learned which view to resume in; implies {@code recovering}
 * @param recoveryCounts members that are known to have lost their disks
 * @param members the configuration after a membership change, or null for the initial one
 */
public record Superblock(
    long view,
    long lastNormalView,
    boolean recovering,
    @Nullable LogSummary target,
    boolean diskLost,
    List<RecoveryCount> recoveryCounts,
    @Nullable GroupView members) {
  /** The stored epoch-number (VRR §7), which never changes. */
  private static final long CONFIGURATION = 0;

  private static final String RECOVERY_HINT =
      "keep this replica stopped and see 'Lost or damaged files' in docs/operating/recovery.md";
  private static final byte FORMAT = 1;
  private static final int FLAG_RECOVERING = 1;
  private static final int FLAG_TARGET = 2;
  private static final int FLAG_TARGET_HASH = 4;
  private static final int FLAG_DISK_LOST = 8;
  private static final int FLAG_RECOVERY_COUNTS = 16;
  private static final int FLAG_MEMBERS = 32;
  private static final int TARGET_OFFSET = 26;

  /** The state of a replica before its first write. */
  public static final Superblock NONE = new Superblock(0, 0, false, null);

  /** The state of a replica that has lost its disk and must recover (VRR §4.3). */
  public static final Superblock LOST = new Superblock(0, 0, true, null, true, List.of(), null);

  /** Creates a superblock for a group with no membership change and no disk loss. */
  public Superblock(
      long view, long lastNormalView, boolean recovering, @Nullable LogSummary target) {
    this(view, lastNormalView, recovering, target, false, List.of(), null);
  }

  /** Serializes this record. */
  public byte[] encode() {
    int flags =
        (recovering ? FLAG_RECOVERING : 0)
            | (target == null ? 0 : FLAG_TARGET)
            | (target == null || target.hash() == null ? 0 : FLAG_TARGET_HASH)
            | (diskLost ? FLAG_DISK_LOST : 0)
            | (recoveryCounts.isEmpty() ? 0 : FLAG_RECOVERY_COUNTS)
            | (members == null ? 0 : FLAG_MEMBERS);
    ByteWriter out = new ByteWriter().putByte(FORMAT).putByte(flags);
    out.putLong(CONFIGURATION).putLong(view).putLong(lastNormalView);
    if (target != null) {
      writeTarget(target, out);
    }
    if (!recoveryCounts.isEmpty()) {
      out.putInt(recoveryCounts.size());
      for (RecoveryCount each : recoveryCounts) {
        out.putLong(each.number()).putLong(each.nonce()).putText(each.node().value());
      }
    }
    if (members != null) {
      out.putBytes(members.encode());
    }
    return out.putCrc32c().toBytes();
  }

  private static void writeTarget(LogSummary target, ByteWriter out) {
    ChainHash hash = target.hash();
    out.putLong(target.base()).putLong(target.baseView()).putLong(target.op());
    out.putHash(hash == null ? ChainHash.ROOT : hash).putInt(target.runs().size());
    for (LogSummary.Run run : target.runs()) {
      out.putLong(run.firstOp()).putLong(run.view());
    }
  }

  /** Parses the output of {@link #encode}. A damaged record halts the replica. */
  public static Superblock decode(byte[] bytes) {
    Check.that(
        bytes.length >= TARGET_OFFSET + Integer.BYTES && bytes[0] == FORMAT,
        "the superblock has an unknown format; " + RECOVERY_HINT);
    Check.that(Checksums.endsWithCrc32c(bytes), "the superblock is damaged; " + RECOVERY_HINT);
    var in =
        new ByteReader<>(bytes, ByteReader.Errors.of("the superblock", InvariantViolation::new));
    in.skip(1);
    int flags = in.getByte();
    long configuration = in.getLong();
    Check.that(
        configuration == CONFIGURATION,
        "the superblock has configuration epoch %s, but this release supports only %s",
        configuration,
        CONFIGURATION);
    Superblock decoded =
        new Superblock(
            in.getLong(),
            in.getLong(),
            (flags & FLAG_RECOVERING) != 0,
            (flags & FLAG_TARGET) == 0 ? null : readTarget(in, (flags & FLAG_TARGET_HASH) != 0),
            (flags & FLAG_DISK_LOST) != 0,
            (flags & FLAG_RECOVERY_COUNTS) == 0 ? List.of() : readRecoveryCounts(in),
            (flags & FLAG_MEMBERS) == 0 ? null : GroupView.decode(in.getBytes()));
    Check.that(
        in.remaining() == Integer.BYTES,
        "the superblock has an unexpected length of %s bytes",
        bytes.length);
    return decoded;
  }

  private static LogSummary readTarget(ByteReader<InvariantViolation> in, boolean hasHash) {
    long base = in.getLong();
    long baseView = in.getLong();
    long op = in.getLong();
    ChainHash hash = in.getHash();
    List<LogSummary.Run> runs = new ArrayList<>();
    int count = in.getInt();
    Check.that(count >= 0, "the superblock has a negative run count: %s", count);
    for (int i = 0; i < count; i++) {
      runs.add(new LogSummary.Run(in.getLong(), in.getLong()));
    }
    return new LogSummary(base, baseView, runs, op, hasHash ? hash : null);
  }

  private static List<RecoveryCount> readRecoveryCounts(ByteReader<InvariantViolation> in) {
    List<RecoveryCount> found = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      long number = in.getLong();
      long nonce = in.getLong();
      found.add(new RecoveryCount(NodeId.of(in.getText()), number, nonce));
    }
    return found;
  }
}
