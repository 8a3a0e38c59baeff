// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.RoleChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records a replica's recent role changes, and counts leader losses by reason. Thread-safe. */
public final class RoleHistory {
  /** The maximum number of role changes kept in the history. */
  public static final int CHANGES_MAX = 16;

  /**
   * The maximum number of distinct reasons for losing a leader that are counted separately. All
   * further reasons share one counter.
   */
  static final int REASONS_MAX = 24;

  /** The label for reasons beyond {@link #REASONS_MAX}. */
  static final String OTHER = "other";

  /**
   * A role change and its time.
   *
   * @param wallMillis milliseconds since 1970, by the replica's wall clock
   */
  public record Moment(long wallMillis, RoleChange change) {}

  private final List<Moment> moments = new ArrayList<>();
  private final SortedMap<String, Long> elections = new TreeMap<>();
  private @Nullable NodeId leader;
  private boolean stopped;

  /** Creates an empty history. */
  public RoleHistory() {}

  /** Records a change of role, epoch or leader. Duplicates are ignored. */
  public synchronized void changed(RoleChange change, long wallMillis) {
    if (stopped) {
      return;
    }
    NodeId before = leader;
    leader = change.leader();
    if (before != null && !before.equals(leader)) {
      String kind = toMetricLabel(change.reason());
      boolean hasCapacity = elections.containsKey(kind) || elections.size() < REASONS_MAX;
      String counted = hasCapacity ? kind : OTHER;
      elections.put(counted, elections.getOrDefault(counted, 0L) + 1);
    }
    int last = moments.size() - 1;
    if (last >= 0 && isSame(moments.get(last).change(), change)) {
      return;
    }
    if (last >= 1 && leader == null && isSame(moments.get(last - 1).change(), change)) {
      // Collapse repeated failed elections, so that they do not push the cause of the outage out of
      // the history.
      moments.remove(last);
      return;
    }
    add(new Moment(wallMillis, change));
  }

  /** Records that the replica has stopped. Later changes are ignored. */
  public synchronized void ended(Role role, String reason, long wallMillis) {
    long epoch = moments.isEmpty() ? 0 : moments.get(moments.size() - 1).change().epoch();
    add(new Moment(wallMillis, new RoleChange(role, epoch, null, reason)));
    stopped = true;
  }

  private void add(Moment moment) {
    if (moments.size() == CHANGES_MAX) {
      moments.remove(0);
    }
    moments.add(moment);
  }

  private static boolean isSame(RoleChange one, RoleChange other) {
    return one.role() == other.role()
        && one.epoch() == other.epoch()
        && Objects.equals(one.leader(), other.leader());
  }

  /**
   * Converts the reason for a role change to a low-cardinality metric label. Words that contain
   * digits are masked, and any text after a colon is dropped.
   */
  private static String toMetricLabel(String reason) {
    int details = reason.indexOf(": ");
    String sentence = details < 0 ? reason : reason.substring(0, details);
    return sentence.replaceAll("\\S*\\d\\S*", "#");
  }

  /** Returns the recent changes, oldest first. */
  public synchronized List<Moment> moments() {
    return List.copyOf(moments);
  }

  /** Returns how often this replica lost its leader or its own leadership, by reason. */
  public synchronized SortedMap<String, Long> elections() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(elections));
  }
}
