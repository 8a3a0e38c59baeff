// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.BackendHistory;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.LogBase;
import io.quorate.core.port.LogStore.StorageFault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the {@code backend} file, which records the last backend switch of a data
 * directory and takes precedence over an outdated configuration.
 *
 * @param backend the backend that the directory belongs to
 * @param pending the changes that must still be made to the directory, or null if there are none
 * @param oldLogDeleted whether the previous backend's log is known to be deleted
 * @param configured the backend in the configuration when the replica switched or last used that
 *     configuration, or null if it is unknown. It distinguishes an edited file from an outdated one
 * @param earlier see {@link BackendHistory#earlier}
 */
public record BackendMetadata(
    LogSeal seal,
    BackendSpec backend,
    @Nullable Pending pending,
    boolean oldLogDeleted,
    @Nullable BackendSpec configured,
    List<BackendSpec> earlier) {
  private static final int FORMAT = 1;

  /**
   * The initial state of the new backend. It is saved before the old log is deleted, so that an
   * interrupted switch can be completed at the next start.
   *
   * @param hardState the initial hard state, or an empty array for none
   * @param members the content of the members file
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  public record Pending(LogBase base, byte[] hardState, byte[] members) {}

  /** Creates a record without the configured and the earlier backends. */
  public BackendMetadata(
      LogSeal seal, BackendSpec backend, @Nullable Pending pending, boolean oldLogDeleted) {
    this(seal, backend, pending, oldLogDeleted, null, List.of());
  }

  /** Returns a copy with other active and configured settings. */
  public BackendMetadata withSettings(BackendSpec active, @Nullable BackendSpec inConfiguration) {
    return new BackendMetadata(seal, active, pending, oldLogDeleted, inConfiguration, earlier);
  }

  /** Returns a copy that never deletes the previous backend's log. */
  public BackendMetadata withoutOldLog() {
    return new BackendMetadata(seal, backend, pending, true, configured, earlier);
  }

  /** Returns a copy without pending changes. */
  BackendMetadata completed(boolean deleted) {
    return new BackendMetadata(seal, backend, null, deleted, configured, earlier);
  }

  BackendHistory history() {
    return new BackendHistory(seal, backend, earlier);
  }

  /** Encodes this record, followed by its checksum. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putInt(FORMAT).putBytes(seal.encode());
    backend.writeTo(out);
    out.putFlag(pending != null);
    if (pending != null) {
      out.putLong(pending.base.slot()).putLong(pending.base.epoch()).putHash(pending.base.hash());
      out.putBytes(pending.hardState).putBytes(pending.members);
    }
    out.putFlag(oldLogDeleted);
    // Earlier releases omit the following fields, and ignore them.
    out.putFlag(configured != null);
    if (configured != null) {
      configured.writeTo(out);
    }
    out.putList(earlier, spec -> spec.writeTo(out));
    return out.putCrc32c().toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws StorageFault if the content is damaged or was written by a newer release
   */
  public static BackendMetadata decode(byte[] bytes) {
    int end = bytes.length - Integer.BYTES;
    if (end <= 0 || Checksums.crc32c(bytes, 0, end) != Bytes.getInt(bytes, end)) {
      throw new StorageFault(
          "the backend file is damaged (checksum mismatch). Move the data directory aside and run"
              + " 'quorate recover --lost-disk'");
    }
    ByteReader<StorageFault> in =
        new ByteReader<>(bytes, ByteReader.Errors.of("the backend file", StorageFault::new));
    int format = in.getInt();
    if (format != FORMAT) {
      throw new StorageFault(
          "the backend file has format " + format + ", but this release reads format " + FORMAT);
    }
    return new BackendMetadata(
        LogSeal.decode(in.getBytes()),
        BackendSpec.readFrom(in),
        in.getFlag()
            ? new Pending(
                new LogBase(in.getLong(), in.getLong(), in.getHash()), in.getBytes(), in.getBytes())
            : null,
        in.getFlag(),
        in.remaining() > Integer.BYTES && in.getFlag() ? BackendSpec.readFrom(in) : null,
        in.remaining() > Integer.BYTES ? in.getList(1, () -> BackendSpec.readFrom(in)) : List.of());
  }
}
