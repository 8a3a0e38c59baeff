// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.NodeId;
import io.quorate.core.identity.MemberDirectory;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotMismatchException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes the snapshot sections that exist from feature level 1 on.
 *
 * <pre>
 * bytes
 *     4  feature level
 *        the sections, each:
 *     4    tag, which is positive
 *   4+n    content
 *     4  0
 *
 * tag 1: {@link ControlState#changedSlot} (8), then for each member its name (1+n) and the id of its
 *        directory, an unused number and the slot of the record (8 each)
 * </pre>
 *
 * <p>A reader skips unknown tags, and rejects an unknown feature level. A section that readers must
 * not skip therefore requires a new level.
 *
 * <p>These bytes follow the last session, within the same checksummed blocks. Tools of earlier
 * releases can therefore still copy and verify the snapshot, whereas their replicas reject it
 * before they change any state.
 */
final class TaggedSections {
  private static final int END = 0;
  private static final int DIRECTORIES = 1;

  private TaggedSections() {}

  /** Writes the sections, or nothing at feature level 0. */
  static void write(OutputStream out, ControlState control) throws IOException {
    if (control.level() == 0) {
      return;
    }
    ByteWriter directories = new ByteWriter().putLong(control.changedSlot());
    control
        .directories()
        .forEach((member, directory) -> {
          directories.putName(member.value()).putLong(directory.id());
          directories.putLong(0).putLong(directory.slot());
        });
    ByteWriter sections = new ByteWriter().putInt(control.level());
    sections.putInt(DIRECTORIES).putBytes(directories.toBytes());
    out.write(sections.putInt(END).toBytes());
  }

  /** Reads the sections from the rest of the stream. */
  static ControlState read(InputStream rest) throws IOException {
    ByteReader<CorruptSnapshot> in = reader(rest.readAllBytes());
    if (in.remaining() == 0) {
      return ControlState.INITIAL;
    }
    int level = in.getInt();
    if (level > ControlState.LEVEL_MAX) {
      throw new SnapshotMismatchException(ControlState.unsupportedLevelMessage(level));
    }
    ControlState control = null;
    for (int tag = in.getInt(); tag != END; tag = in.getInt()) {
      byte[] content = in.getBytes();
      if (tag == DIRECTORIES) {
        control = readDirectories(level, reader(content));
      }
    }
    in.end();
    if (level < 1 || control == null) {
      throw new CorruptSnapshot("the snapshot has unexpected trailing bytes after the sessions");
    }
    return control;
  }

  private static ControlState readDirectories(int level, ByteReader<CorruptSnapshot> in)
      throws CorruptSnapshot {
    long changedSlot = in.getLong();
    SortedMap<NodeId, MemberDirectory> directories = new TreeMap<>();
    while (in.remaining() > 0) {
      NodeId member = NodeId.of(in.getName());
      long id = in.getLong();
      in.skip(Long.BYTES);
      directories.put(member, new MemberDirectory(id, in.getLong()));
    }
    return new ControlState(level, changedSlot, directories);
  }

  private static ByteReader<CorruptSnapshot> reader(byte[] bytes) {
    return new ByteReader<>(
        bytes, ByteReader.Errors.of("a tagged snapshot section", CorruptSnapshot::new));
  }
}
