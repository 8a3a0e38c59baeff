// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members that a replica has applied, and the directories that hold their names.
 *
 * <p>A record comes from the replica's own log or from a peer, and the one with the later slot
 * wins. A replica learns of removals only from its log, because it may still need the removed
 * member to find out that the removal was committed.
 *
 * @param view the last applied membership change. Its slot is 0 for the initial members
 */
public record Roster(GroupView view, SortedMap<NodeId, MemberDirectory> holders) {
  /** Makes an immutable copy of the map. */
  public Roster {
    holders = Collections.unmodifiableSortedMap(new TreeMap<>(holders));
  }

  /** Returns a roster without records. */
  static Roster of(long slot, Configuration members) {
    return new Roster(new GroupView(slot, members), new TreeMap<>());
  }

  /** Returns the applied members. */
  public Configuration members() {
    return view.configuration();
  }

  /** Returns the id of the directory that is recorded for a name, or 0 if there is none. */
  public long holderOf(NodeId name) {
    MemberDirectory holder = holders.get(name);
    return holder == null ? 0 : holder.id();
  }

  /**
   * Returns true if a voter has no record yet. That happens only in a group that was created,
   * restored or migrated, and its initial directory may have voted.
   */
  public boolean isUnrecordedVoter(NodeId name) {
    return members().isVoter(name) && !holders.containsKey(name);
  }

  /** Returns true if no directory can have counted for a member, so that any may become it. */
  public boolean isVacant(NodeId name) {
    return members().has(name) && holderOf(name) == 0 && !isUnrecordedVoter(name);
  }

  /** Returns the slot of the latest change or record that this roster has. */
  public long lastChange() {
    return holders.values().stream()
        .mapToLong(MemberDirectory::slot)
        .reduce(view.slot(), Math::max);
  }

  /** Returns this roster after a membership change, which frees the names that it lacks. */
  Roster afterChange(long slot, Configuration members) {
    SortedMap<NodeId, MemberDirectory> kept = new TreeMap<>(holders);
    kept.entrySet().removeIf(each -> !members.has(each.getKey()) && each.getValue().slot() <= slot);
    return new Roster(new GroupView(slot, members), kept);
  }

  /** Returns this roster with the records that the log has at an applied slot. */
  Roster afterApplied(long slot, Map<NodeId, MemberDirectory> logged) {
    SortedMap<NodeId, MemberDirectory> next = new TreeMap<>(holders);
    next.entrySet()
        .removeIf(each -> !logged.containsKey(each.getKey()) && each.getValue().slot() <= slot);
    logged.forEach((name, holder) ->
        next.merge(
            name, holder, (known, _) -> known.id() == holder.id() ? holder : later(holder, known)));
    return new Roster(view, next);
  }

  /** Returns this roster with a peer's later records. An earlier one may be of a removed member. */
  Roster merge(Roster other) {
    SortedMap<NodeId, MemberDirectory> next = new TreeMap<>(holders);
    other.holders.forEach((name, holder) -> {
      boolean isLater =
          holder.slot() > view.slot() || (holder.slot() == view.slot() && members().has(name));
      if (isLater && holder.id() != holderOf(name)) {
        next.merge(name, holder, Roster::later);
      }
    });
    return new Roster(view, next);
  }

  /** Returns this roster with a record, whose slot must follow {@link #lastChange}. */
  Roster with(NodeId name, long directory, long slot) {
    SortedMap<NodeId, MemberDirectory> next = new TreeMap<>(holders);
    next.put(name, new MemberDirectory(directory, slot));
    return new Roster(view, next);
  }

  private static MemberDirectory later(MemberDirectory first, MemberDirectory second) {
    return second.slot() > first.slot() ? second : first;
  }

  void writeTo(ByteWriter out) {
    out.putLong(view.slot());
    members().writeTo(out);
    out.putInt(holders.size());
    holders.forEach(
        (name, holder) -> out.putText(name.value()).putLong(holder.id()).putLong(holder.slot()));
  }

  static Roster readFrom(ByteReader<IllegalArgumentException> in) {
    var view = new GroupView(in.getLong(), Configuration.readFrom(in));
    SortedMap<NodeId, MemberDirectory> holders = new TreeMap<>();
    for (int count = in.getCount(2 * Long.BYTES); count > 0; count--) {
      holders.put(NodeId.of(in.getText()), new MemberDirectory(in.getLong(), in.getLong()));
    }
    return new Roster(view, holders);
  }
}
