// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.Layout;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotSection;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@link SnapshotSection#MACHINE}. It is the last section, because the layouts of
 * the state are known only after the state has been written.
 *
 * <pre>
 * bytes
 *   4+n  the latest description in the log, or empty
 *     4  number of held records, each: version (4), snapshot version (4), layout (4+n)
 *     4  number of written records, each: layout (4+n)
 * </pre>
 *
 * @param held the records that commands have used
 * @param written the records that the state machine encoded for this snapshot
 */
record MachineSection(
    @Nullable MachineDescription logged, List<HeldRecords.Held> held, List<Layout> written) {
  /** Stands in for the section in snapshots of earlier releases. */
  static final MachineSection EMPTY = new MachineSection(null, List.of(), List.of());

  byte[] encode() {
    ByteWriter out = new ByteWriter().putBytes(logged == null ? new byte[0] : logged.encode());
    out.putList(
        held,
        each ->
            out.putInt(each.version())
                .putInt(each.snapshotVersion())
                .putBytes(each.layout().encode()));
    out.putList(written, layout -> out.putBytes(layout.encode()));
    return out.toBytes();
  }

  static MachineSection read(SnapshotInput snapshot) throws IOException {
    if (!snapshot.has(SnapshotSection.MACHINE)) {
      return EMPTY;
    }
    try (InputStream section = snapshot.openSection(SnapshotSection.MACHINE)) {
      return decode(section.readAllBytes());
    } catch (IllegalArgumentException e) {
      throw new CorruptSnapshot(String.valueOf(e.getMessage()));
    }
  }

  private static MachineSection decode(byte[] bytes) throws CorruptSnapshot {
    var in =
        new ByteReader<>(bytes, ByteReader.Errors.of("the record layouts", CorruptSnapshot::new));
    byte[] logged = in.getBytes();
    List<HeldRecords.Held> held =
        in.getList(
            12, () -> new HeldRecords.Held(in.getInt(), in.getInt(), Layout.decode(in.getBytes())));
    List<Layout> written = in.getList(4, () -> Layout.decode(in.getBytes()));
    in.end();
    return new MachineSection(
        logged.length == 0 ? null : MachineDescription.decode(logged), held, written);
  }
}
