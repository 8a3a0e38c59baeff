// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.memory;

import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A minimal in-memory {@link SnapshotStore}. */
public final class MemorySnapshotStore implements SnapshotStore {
  private final Disk disk;

  private MemorySnapshotStore(Disk disk) {
    this.disk = disk;
  }

  /** The stored data, which outlives the stores opened on it. Thread-safe. */
  public static final class Disk {
    private final Map<SnapshotRef, byte[]> complete = new LinkedHashMap<>();
    private final Map<String, byte[]> partial = new LinkedHashMap<>();

    /** Opens a store on this disk. */
    public SnapshotStore open() {
      return new MemorySnapshotStore(this);
    }

    /** Returns an independent copy of this disk. */
    public synchronized Disk copy() {
      Disk copy = new Disk();
      copy.complete.putAll(complete);
      copy.partial.putAll(partial);
      return copy;
    }

    /** Flips a bit in a complete snapshot and returns true. */
    public synchronized boolean corrupt(SnapshotRef snapshot, long offset) {
      byte[] bytes = complete.get(snapshot);
      if (bytes == null) {
        throw new IllegalArgumentException("snapshot not found: " + snapshot);
      }
      byte[] damaged = bytes.clone();
      damaged[(int) offset] ^= 0x10;
      complete.put(snapshot, damaged);
      return true;
    }
  }

  @Override
  public List<SnapshotRef> list() {
    synchronized (disk) {
      return disk.complete.entrySet().stream()
          .filter(entry -> isIntact(entry.getKey(), entry.getValue()))
          .map(Map.Entry::getKey)
          .sorted(Comparator.comparingLong(SnapshotRef::slot))
          .toList();
    }
  }

  @Override
  public SnapshotRef save(SnapshotRef draft, Content content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      content.writeTo(out);
    } catch (IOException e) {
      throw new StorageFault("failed to write snapshot " + draft, e);
    }
    byte[] bytes = out.toByteArray();
    SnapshotRef complete = draft.completed(bytes.length, Checksums.sha256().digest(bytes));
    synchronized (disk) {
      disk.complete.put(complete, bytes);
    }
    return complete;
  }

  @Override
  public InputStream open(SnapshotRef snapshot) {
    return new ByteArrayInputStream(readVerified(snapshot).orElseThrow());
  }

  @Override
  public byte[] readChunk(SnapshotRef snapshot, long offset, int bytesMax) {
    byte[] bytes = readVerified(snapshot).orElse(new byte[0]);
    int from = (int) Math.min(offset, bytes.length);
    return Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + bytesMax));
  }

  private Optional<byte[]> readVerified(SnapshotRef snapshot) {
    synchronized (disk) {
      byte[] bytes = disk.complete.get(snapshot);
      if (bytes != null && !isIntact(snapshot, bytes)) {
        throw new StorageFault(snapshot + " is damaged");
      }
      return Optional.ofNullable(bytes);
    }
  }

  @Override
  public long receive(SnapshotRef snapshot, long offset, byte[] bytes) {
    synchronized (disk) {
      byte[] known = offset == 0 ? new byte[0] : disk.partial.get(snapshot.id());
      if (known == null) {
        return disk.complete.containsKey(snapshot) ? snapshot.sizeBytes() : 0;
      }
      if (offset != known.length) {
        return known.length;
      }
      byte[] longer = Arrays.copyOf(known, known.length + bytes.length);
      System.arraycopy(bytes, 0, longer, known.length, bytes.length);
      disk.partial.put(snapshot.id(), longer);
      if (longer.length < snapshot.sizeBytes()) {
        return longer.length;
      }
      disk.partial.remove(snapshot.id());
      if (!isIntact(snapshot, longer)) {
        return 0;
      }
      disk.complete.put(snapshot, longer);
      return longer.length;
    }
  }

  @Override
  public void prune(int keep, List<SnapshotRef> pinned) {
    List<SnapshotRef> intact = list();
    synchronized (disk) {
      disk.partial.clear();
      List<SnapshotRef> kept =
          new ArrayList<>(intact.subList(Math.max(0, intact.size() - keep), intact.size()));
      kept.addAll(pinned);
      disk.complete.keySet().retainAll(kept);
    }
  }

  @Override
  public void close() {}

  private static boolean isIntact(SnapshotRef snapshot, byte[] bytes) {
    return bytes.length == snapshot.sizeBytes()
        && Arrays.equals(Checksums.sha256().digest(bytes), snapshot.sha256());
  }
}
