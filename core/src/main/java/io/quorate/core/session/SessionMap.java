// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.check.Check;
import org.jspecify.annotations.Nullable;

/**
 * A hash map from id to session that uses linear probing and avoids boxing. Its layout depends on
 * its history and is not replicated state, so callers that depend on order must sort by id.
 */
final class SessionMap {
  private long[] ids = new long[16];
  private @Nullable Session[] rows = new @Nullable Session[16];
  private int size;

  int size() {
    return size;
  }

  /** Returns the position of a session, or -1 if it is absent. */
  int find(long id) {
    int mask = ids.length - 1;
    int at = hash(id) & mask;
    while (ids[at] != 0) {
      if (ids[at] == id) {
        return at;
      }
      at = (at + 1) & mask;
    }
    return -1;
  }

  /** Returns the session at a position that {@link #find} returned. */
  Session at(int position) {
    Session session = rows[position];
    if (session == null) {
      throw new IllegalStateException("the session table has no entry at position " + position);
    }
    return session;
  }

  /** Replaces the session at the given position with one that has the same id. */
  void replace(int position, Session session) {
    rows[position] = session;
  }

  void add(Session session) {
    Check.that(session.id >= 1, "invalid session id %s", session.id);
    if ((size + 1) * 2 > ids.length) {
      grow();
    }
    insert(session);
    size++;
  }

  void remove(long id) {
    int hole = find(id);
    Check.that(hole >= 0, "session %s is not in the session table", id);
    int mask = ids.length - 1;
    int at = (hole + 1) & mask;
    while (ids[at] != 0) {
      // Move the entry into the freed position, unless that would place it before its hash
      // position, where lookups could not find it.
      int fromHome = (at - hash(ids[at])) & mask;
      int fromHole = (at - hole) & mask;
      if (fromHome >= fromHole) {
        ids[hole] = ids[at];
        rows[hole] = rows[at];
        hole = at;
      }
      at = (at + 1) & mask;
    }
    ids[hole] = 0;
    rows[hole] = null;
    size--;
  }

  /** Returns all sessions in no particular order. */
  Session[] toArray() {
    Session[] all = new Session[size];
    int count = 0;
    for (Session row : rows) {
      if (row != null) {
        all[count++] = row;
      }
    }
    return all;
  }

  private void insert(Session session) {
    int mask = ids.length - 1;
    int at = hash(session.id) & mask;
    while (ids[at] != 0) {
      Check.that(ids[at] != session.id, "session %s is already in the session table", session.id);
      at = (at + 1) & mask;
    }
    ids[at] = session.id;
    rows[at] = session;
  }

  private void grow() {
    Session[] all = toArray();
    ids = new long[ids.length * 2];
    rows = new @Nullable Session[ids.length];
    for (Session session : all) {
      insert(session);
    }
  }

  private static int hash(long id) {
    return (int) ((id * 0x9E3779B97F4A7C15L) >>> 32);
  }
}
