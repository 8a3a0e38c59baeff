// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.core.group.GroupView;

/**
 * The content of a data directory before its backend starts.
 *
 * @param generation the number of backend switches that the directory has recorded
 * @param members the stored membership
 */
public record DirectoryState(Kind kind, int generation, GroupView members) {
  /** The role that the directory's files give to the replica. */
  public enum Kind {
    /** The backend uses disks, and the directory has no data. */
    EMPTY,
    /** The replica has not been added yet, or was removed. */
    NON_MEMBER,
    /** The replica is a member. */
    MEMBER,
    /** The storage engine does not support a members file. */
    UNTRACKED,
    /** The log is in an object store, and the directory has no snapshot of it. */
    EMPTY_CACHE,
    /** The log is in an object store, and the directory has a snapshot of it. */
    CACHE
  }

  /** Returns true if the log is in an object store. */
  public boolean usesObjectStore() {
    return kind == Kind.EMPTY_CACHE || kind == Kind.CACHE;
  }
}
