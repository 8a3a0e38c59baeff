// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.log;

import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteReader.Errors;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Checksums;
import java.util.UUID;

/**
 * The identity of the latest root manifest that a replica has seen. Apart from snapshots, this is
 * all that an S3 replica stores locally. It lets the replica reject, with a specific error, a
 * bucket that was restored from a copy or belongs to another group. Losing it does not affect
 * correctness.
 *
 * <pre>
 * encoded: 1 byte format (1), 16 bytes group, 8 bytes version, 16 bytes nonce, 8 bytes epoch,
 *          4 bytes CRC32C
 * </pre>
 *
 * @param version the root's version, or 0 if no root has been seen
 */
public record HardState(UUID group, long version, UUID nonce, long epoch) {
  private static final byte FORMAT = 1;
  private static final int BYTES = 53;

  /** The initial state of a replica that has never read a root manifest. */
  public static final HardState NONE = new HardState(new UUID(0, 0), 0, new UUID(0, 0), 0);

  /** Encodes this record. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter(BYTES).putByte(FORMAT);
    return out.putUuid(group).putLong(version).putUuid(nonce).putLong(epoch).putCrc32c().toBytes();
  }

  /** Decodes the output of {@link #encode}. A corrupt record halts the replica. */
  public static HardState decode(byte[] bytes) {
    var in = new ByteReader<>(bytes, Errors.of("the hard state", InvariantViolation::new));
    Check.that(
        bytes.length == BYTES && in.getByte() == FORMAT && Checksums.endsWithCrc32c(bytes),
        "the local hard state is corrupt; move this replica's data directory aside "
            + "(the log is safe in the bucket)");
    return new HardState(in.getUuid(), in.getLong(), in.getUuid(), in.getLong());
  }
}
