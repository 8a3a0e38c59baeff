// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.samples.kv.KvResult.Change;
import io.quorate.samples.kv.KvStateMachine.BulkLoadState;
import io.quorate.samples.kv.KvStateMachine.VersionedValue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A snapshot of the store. Equal states produce equal bytes.
 *
 * <pre>
 * items   1, key, value, revision; repeated; 0
 * changes how many; revision, key, whether there is a value, value; last revision forgotten
 * loads   how many; name, lines, revision
 * revision
 * </pre>
 *
 * <p>Numbers take 8 bytes and counts 4, both big-endian. Strings are length-prefixed UTF-8.
 */
record KvSnapshot(
    FreezableMap.View<VersionedValue> items,
    List<Change> changes,
    long lastEvicted,
    TreeMap<String, BulkLoadState> loads,
    long revision)
    implements SnapshotSource {

  /** The decoded contents of a snapshot. */
  record DecodedSnapshot(
      FreezableMap<VersionedValue> items,
      List<Change> changes,
      long lastEvicted,
      TreeMap<String, BulkLoadState> loads,
      long revision) {}

  @Override
  public void writeTo(OutputStream stream) throws IOException {
    DataOutputStream out = new DataOutputStream(stream);
    Iterator<Map.Entry<String, VersionedValue>> entries = items.entries();
    while (entries.hasNext()) {
      Map.Entry<String, VersionedValue> entry = entries.next();
      out.writeByte(1);
      writeText(out, entry.getKey());
      writeText(out, entry.getValue().value());
      out.writeLong(entry.getValue().revision());
    }
    out.writeByte(0);
    out.writeInt(changes.size());
    for (Change change : changes) {
      out.writeLong(change.revision());
      writeText(out, change.key());
      out.writeBoolean(change.value().isPresent());
      if (change.value().isPresent()) {
        writeText(out, change.value().get());
      }
    }
    out.writeLong(lastEvicted);
    out.writeInt(loads.size());
    for (Map.Entry<String, BulkLoadState> entry : loads.entrySet()) {
      writeText(out, entry.getKey());
      out.writeLong(entry.getValue().lines());
      out.writeLong(entry.getValue().revision());
    }
    out.writeLong(revision);
    out.flush();
  }

  @Override
  public void close() {
    items.close();
  }

  /** Reads a snapshot that was written by {@link #writeTo}. */
  static DecodedSnapshot read(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    FreezableMap<VersionedValue> items = new FreezableMap<>();
    while (in.readByte() == 1) {
      items.set(readText(in), new VersionedValue(readText(in), in.readLong()));
    }
    List<Change> changes = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      long revision = in.readLong();
      String key = readText(in);
      changes.add(
          new Change(
              revision, key, in.readBoolean() ? Optional.of(readText(in)) : Optional.empty()));
    }
    long lastEvicted = in.readLong();
    TreeMap<String, BulkLoadState> loads = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      loads.put(readText(in), new BulkLoadState(in.readLong(), in.readLong()));
    }
    return new DecodedSnapshot(items, changes, lastEvicted, loads, in.readLong());
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    out.writeInt(utf8.length);
    out.write(utf8);
  }

  private static String readText(DataInputStream in) throws IOException {
    int length = in.readInt();
    byte[] utf8 = in.readNBytes(length);
    if (utf8.length != length) {
      throw new IOException("the snapshot is truncated in the middle of a string");
    }
    return new String(utf8, StandardCharsets.UTF_8);
  }
}
