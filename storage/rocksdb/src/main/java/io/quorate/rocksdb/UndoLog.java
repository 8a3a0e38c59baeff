// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restores the entries that one command has changed. The former values are kept in memory up to a
 * limit. A command may change more than fits there, so the rest is found by comparing the database
 * with a view of it.
 */
final class UndoLog implements AutoCloseable {
  static final long MEMORY_BYTES_MAX = 16 << 20;
  private static final int CHANGE_OVERHEAD_BYTES = 64;

  private record Change(byte[] key, byte @Nullable [] before) {}

  private final StateDatabase database;
  private final List<Change> changes = new ArrayList<>();
  private long bytes;

  /** The database after {@link #changes}, or null if there are no further changes. */
  private StateDatabase.@Nullable View overflow;

  UndoLog(StateDatabase database) {
    this.database = database;
  }

  /** Must be called before a key changes. A null value means that the key is absent. */
  void record(byte[] key, byte @Nullable [] before) {
    if (bytes < MEMORY_BYTES_MAX) {
      changes.add(new Change(key.clone(), before));
      bytes += CHANGE_OVERHEAD_BYTES + key.length + (before == null ? 0 : before.length);
    } else if (overflow == null) {
      overflow = database.view(/* flush= */ false);
    }
  }

  void undo() {
    if (overflow != null) {
      revertTo(overflow);
    }
    for (Change change : changes.reversed()) {
      if (change.before == null) {
        database.delete(change.key);
      } else {
        database.put(change.key, change.before);
      }
    }
  }

  private void revertTo(StateDatabase.View view) {
    database.scan(
        new byte[0],
        (key, value) -> {
          if (!view.contains(key)) {
            database.delete(key);
          }
          return true;
        });
    view.scan((key, value) -> {
      if (!Arrays.equals(value, database.get(key))) {
        database.put(key, value);
      }
      return true;
    });
  }

  @Override
  public void close() {
    if (overflow != null) {
      overflow.close();
    }
  }
}
