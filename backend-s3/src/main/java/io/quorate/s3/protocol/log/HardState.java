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
 * All that an S3 replica keeps on its own disk besides snapshots: the newest root that it has seen,
 * so that a bucket which was restored from a copy, or is another group's, is refused by name. A
 * replica may lose it and is still right.
 *
 * <pre>
 * encoded: 1 byte format (1), 16 bytes group, 8 bytes version, 16 bytes nonce, 8 bytes epoch,
 *          4 bytes CRC32C
 * </pre>
 *
 * @param version 0 if none was seen
 */
public record HardState(UUID group, long version, UUID nonce, long epoch) {
  private static final byte FORMAT = 1;
  private static final int BYTES = 53;

  /** What a replica has before it has seen a root. */
  public static final HardState NONE = new HardState(new UUID(0, 0), 0, new UUID(0, 0), 0);

  /** The bytes of this record. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter(BYTES).putByte(FORMAT);
    return out.putUuid(group).putLong(version).putUuid(nonce).putLong(epoch).putCrc32c().toBytes();
  }

  /** Reads what {@link #encode} wrote; a record that is not whole halts the replica. */
  public static HardState decode(byte[] bytes) {
    var in = new ByteReader<>(bytes, Errors.of("the hard state", InvariantViolation::new));
    Check.that(
        bytes.length == BYTES && in.getByte() == FORMAT && Checksums.endsWithCrc32c(bytes),
        "what this replica remembers of its root is damaged: remove its data directory, the log is"
            + " in the bucket");
    return new HardState(in.getUuid(), in.getLong(), in.getUuid(), in.getLong());
  }
}
