// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The id of a group's history, and the ids of the histories that it continues. A restore or a
 * forced recovery creates a child of a history. A backend switch does not.
 */
public record GroupHistory(GroupIdentity id, List<GroupIdentity> ancestors) {
  /** The history of a replica that has not learned a group id yet. */
  public static final GroupHistory UNKNOWN = of(GroupIdentity.UNKNOWN);

  /** The relation between two histories. */
  public enum Relation {
    SAME,
    /** The other history has replaced this one. */
    ANCESTOR,
    /** This history has replaced the other one. */
    DESCENDANT,
    UNRELATED,
    /** At least one of the two ids is not known. */
    UNKNOWN;

    /** Returns true if the two histories are known to be different. */
    public boolean differs() {
      return this != SAME && this != UNKNOWN;
    }
  }

  /** Makes an immutable copy of the ancestors, without duplicates and without the id itself. */
  public GroupHistory {
    ancestors =
        ancestors.isEmpty()
            ? List.of()
            : ancestors.stream().filter(other -> !other.equals(id)).distinct().toList();
  }

  /** Returns a history without known ancestors. */
  public static GroupHistory of(GroupIdentity id) {
    return new GroupHistory(id, List.of());
  }

  /** Returns a history that continues this one under a new id. */
  public GroupHistory child(GroupIdentity childId) {
    List<GroupIdentity> all = new ArrayList<>(ancestors);
    all.add(id);
    return new GroupHistory(childId, all);
  }

  /** Compares this history with another one. */
  public Relation relationTo(GroupHistory other) {
    if (!id.isKnown() || !other.id.isKnown()) {
      return Relation.UNKNOWN;
    }
    if (id.equals(other.id)) {
      return Relation.SAME;
    }
    if (other.ancestors.contains(id)) {
      return Relation.ANCESTOR;
    }
    return ancestors.contains(other.id) ? Relation.DESCENDANT : Relation.UNRELATED;
  }

  /** Returns true if this history has the given id, or continues the one that had it. */
  public boolean includes(GroupIdentity other) {
    return id.equals(other) || ancestors.contains(other);
  }

  /** Appends this history. */
  public void writeTo(ByteWriter out) {
    out.putLong(id.value()).putList(ancestors, ancestor -> out.putLong(ancestor.value()));
  }

  /** Reads the result of {@link #writeTo}. */
  public static GroupHistory readFrom(ByteReader<IllegalArgumentException> in) {
    var id = new GroupIdentity(in.getLong());
    return new GroupHistory(id, in.getList(Long.BYTES, () -> new GroupIdentity(in.getLong())));
  }
}
