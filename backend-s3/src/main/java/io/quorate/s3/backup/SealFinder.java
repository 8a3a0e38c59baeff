// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.group.LogSeal;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Searches the entries of a log for backend switches, without applying them. */
record SealFinder(BlockingObjectStoreClient store, ObjectKeys keys, UUID log) {
  private static final int READ_BATCH_SIZE = 16;

  List<LogSeal> find() throws IOException {
    List<String> names = store.list(keys.log()).stream().map(ObjectResult.Item::key).toList();
    List<LogSeal> seals = new ArrayList<>();
    for (int from = 0; from < names.size(); from += READ_BATCH_SIZE) {
      List<String> batch = names.subList(from, Math.min(from + READ_BATCH_SIZE, names.size()));
      List<byte @Nullable []> objects = store.getAll(batch);
      for (int i = 0; i < batch.size(); i++) {
        addSeals(batch.get(i), objects.get(i), seals);
      }
    }
    return seals;
  }

  private void addSeals(String key, byte @Nullable [] object, List<LogSeal> seals) {
    try {
      if (object != null
          && keys.parse(key) instanceof ObjectKeys.ParsedKey.SlotKey at
          && LogObject.decode(key, log, at.epoch(), at.slot(), object)
              instanceof LogObject.Data data
          && data.entry().kind() == EntryKind.COMMANDS) {
        for (Slab.Cursor cursor = new Slab.Cursor().reset(data.entry()); cursor.advance(); ) {
          if (cursor.kind() == CommandKind.SEAL) {
            seals.add(LogSeal.decode(cursor.payload()));
          }
        }
      }
    } catch (CorruptObjectException e) {
      // The object is damaged, or an earlier log at this location has left it.
    }
  }
}
