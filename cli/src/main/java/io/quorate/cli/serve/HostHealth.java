// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.cli.serve.ServedGroup.State;
import java.util.List;
import java.util.function.Predicate;

/**
 * The health and readiness of a process that serves a directory of groups.
 *
 * @param alive false if all groups have failed, so that a restart could do no harm
 * @param caughtUp true once the groups that started with the process no longer need to be waited
 *     for. It stays true, so that one group cannot take the whole host out of service later
 * @param failed the number of groups that have halted, are excluded or cannot start
 * @param why "ok", or the reason why the host is not ready
 */
record HostHealth(boolean alive, boolean caughtUp, long failed, String why) {
  /**
   * One file of the directory.
   *
   * @param isCopy whether another file is responsible for its group
   */
  record Group(String file, State state, boolean isCopy) {}

  /**
   * Decides from the current state of the groups.
   *
   * @param wasCaughtUp the previous value of {@link #caughtUp}
   * @param ignoreFailed whether the operator has chosen not to wait for failed groups
   */
  static HostHealth of(List<Group> groups, boolean wasCaughtUp, boolean ignoreFailed) {
    long failed = groups.stream().filter(group -> group.state.isFailed()).count();
    if (failed > 0 && failed == groups.size()) {
      return new HostHealth(false, wasCaughtUp, failed, "all groups have failed");
    }
    // A rolling update must stop here, or it takes the quorum of these groups on the next host.
    // Even a group without files may have run before, because its volume may be missing.
    String lost = list(groups, group -> group.state.isFailed() && !group.isCopy);
    String pending = list(groups, group -> group.state.isStarting());
    if (!wasCaughtUp && !ignoreFailed && !lost.isEmpty()) {
      String advice = ". Fix or remove each file, or pass --ignore-failed-groups";
      return new HostHealth(true, false, failed, "failed since the start: " + lost + advice);
    }
    if (!wasCaughtUp && !pending.isEmpty()) {
      return new HostHealth(true, false, failed, "still catching up: " + pending);
    }
    return new HostHealth(true, true, failed, "ok");
  }

  boolean ready() {
    return alive && caughtUp;
  }

  private static String list(List<Group> groups, Predicate<Group> filter) {
    List<String> files = groups.stream().filter(filter).map(Group::file).toList();
    return files.size() <= 3
        ? String.join(", ", files)
        : String.join(", ", files.subList(0, 3)) + " and " + (files.size() - 3) + " more";
  }
}
