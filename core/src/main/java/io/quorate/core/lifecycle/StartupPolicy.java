// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.lifecycle.StartRefusedException.Reason;
import io.quorate.core.lifecycle.StartupProbe.Location;
import io.quorate.core.lifecycle.StartupProbe.RemoteLog;
import io.quorate.core.log.SnapshotRef;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which backend a data directory runs, and whether it may create a group. Once a backend
 * runs, the peer handshake decides which replicas may connect.
 */
public final class StartupPolicy {
  /** The ways in which a replica can start. */
  public enum Decision {
    /** Start the backend, which creates the group unless it exists. */
    BOOTSTRAP,
    /** Start the backend, and wait to be added to the group. */
    JOIN,
    /** Start the backend from its existing data. */
    RESUME,
    /** Do not start the backend, because the group has left it. Get the state from a peer. */
    FOLLOW_SWITCH
  }

  private final StartupConfig config;
  private final StartupProbe probe;

  /** Creates the policy for one replica. */
  public StartupPolicy(StartupConfig config, StartupProbe probe) {
    this.config = config;
    this.probe = probe;
  }

  /**
   * Returns the backend of a directory that has not recorded a switch. It differs from the
   * configured backend if the replica missed a switch and its configuration was updated.
   *
   * @param createdWith the name of the backend that created the directory, or null if unknown
   * @param saved the seal in the directory's newest snapshot, if any
   * @throws StartRefusedException if the configured backend is wrong
   */
  public BackendSpec originalBackend(@Nullable String createdWith, @Nullable LogSeal saved) {
    if (createdWith == null || createdWith.equals(config.backend().name())) {
      return config.backend();
    }
    LogSeal missed = saved != null ? saved : probe.queryPeers().latestSeal();
    if (missed == null) {
      throw new StartRefusedException(
          Reason.OTHER_BACKEND,
          config.directory()
              + " was created with the "
              + createdWith
              + " backend, but the configuration specifies the "
              + config.backend().name()
              + " backend. Set 'backend = "
              + createdWith
              + "', or use a different data directory or group name");
    }
    return missed.predecessor().name().equals(createdWith)
        ? missed.predecessor()
        : probe.settingsOf(createdWith);
  }

  /** Returns the refusal for a directory whose {@link #originalBackend} cannot be used. */
  public StartRefusedException missingSettings(BackendSpec original, RuntimeException problem) {
    return new StartRefusedException(
        Reason.MISSING_SETTINGS,
        ("%s has missed a backend switch, and needs its old %s backend to catch up, which cannot be"
                + " used: %s. Keep that backend on the class path, and restore the quorate.%2$s"
                + " section that this replica last ran with, until it has caught up")
            .formatted(config.directory(), original.name(), problem.getMessage()),
        problem);
  }

  /**
   * Returns the backend of a directory that has recorded a switch. This is the recorded backend,
   * unless its object store has moved to the configured endpoint.
   *
   * @param saved the seal in the directory's newest snapshot, if any
   * @throws StartRefusedException if the configured backend is not one of this group's
   */
  public BackendSpec switchedBackend(BackendHistory history, @Nullable LogSeal saved) {
    Location location = probe.locate(history.current());
    if (location == Location.SAME) {
      return history.current();
    }
    RemoteLog log = probe.findConfiguredLog();
    if (location == Location.OTHER_ENDPOINT && history.seal().id().equals(log.id())) {
      return config.backend();
    }
    if (isOutdated(history, log)
        || isExplainedBy(saved, history, log)
        || isExplainedBy(probe.queryPeers().latestSeal(), history, log)) {
      return history.current();
    }
    if (location == Location.OTHER_ENDPOINT && log.error() != null) {
      // Falling back is unsafe, because the old address may serve a stale copy of the bucket.
      throw new StartRefusedException(
          Reason.STORE_UNAVAILABLE,
          "cannot verify that the log has moved to the configured endpoint: "
              + log.error()
              + ". Correct quorate."
              + config.backend().name()
              + ".endpoint, or try again when the store is reachable");
    }
    throw new StartRefusedException(Reason.OTHER_HISTORY, otherHistoryMessage(history, log));
  }

  /** Returns true if the configuration names a backend that the group has left. */
  private boolean isOutdated(BackendHistory history, RemoteLog log) {
    if (log.id() != null) {
      // Any other log there was created after the group left, for example by a restore.
      return log.id().equals(history.seal().predecessorLog());
    }
    if (probe.locate(history.current()) == Location.OTHER_ENDPOINT) {
      return history.left().stream().anyMatch(left -> probe.locate(left) == Location.SAME);
    }
    // Each replica may have reached the old store through a different endpoint.
    return !history.isComplete()
        || history.left().stream().anyMatch(left -> probe.locate(left) != Location.OTHER);
  }

  /** Returns true if the configuration was updated for a switch that this replica has not made. */
  private boolean isExplainedBy(@Nullable LogSeal later, BackendHistory history, RemoteLog log) {
    if (later == null || later.generation() <= history.seal().generation()) {
      return false;
    }
    return later.id().equals(log.id())
        || (log.id() == null && probe.locate(later.successor()) == Location.SAME)
        || isOutdated(history.after(later), log);
  }

  private String otherHistoryMessage(BackendHistory history, RemoteLog log) {
    String problem;
    if (log.id() == null) {
      problem = "which the group is not known to have used";
    } else if (log.id().equals(history.seal().id())) {
      problem = "which holds a copy of the group's log";
    } else {
      problem = "which holds a different log";
    }
    return config.directory()
        + " belongs to a group that was switched to "
        + describe(history.current())
        + ", but the configuration specifies "
        + describe(config.backend())
        + ", "
        + problem
        + ". To stay in that group, correct the configuration. If the group has switched again,"
        + " start its other replicas first. To use a restored or copied log instead, stop all"
        + " replicas of the old group and move their data directories aside";
  }

  /** Returns the refusal for a directory that may be a copy, and would join its original's log. */
  public StartRefusedException unnamedStore(BackendSpec target) {
    return new StartRefusedException(
        Reason.OTHER_HISTORY,
        config.directory()
            + " was moved or copied, and its backend switch involves an object store. A copy would"
            + " change the log of its original, so restore a backup elsewhere instead. If the group"
            + " itself has moved, add these settings to the quorate section of its file: "
            + describe(target));
  }

  private static String describe(BackendSpec backend) {
    String settings = backend.settings().trim().replace("\n", ", ");
    return settings.isEmpty() ? backend.name() : backend.name() + " { " + settings + " }";
  }

  /**
   * Decides how the directory's backend starts.
   *
   * @throws StartRefusedException if starting it could create a second group with the same name
   */
  public Decision decide(DirectoryState directory) {
    boolean switched = directory.generation() > 0;
    return switch (directory.kind()) {
      case EMPTY -> switched || config.joins() ? Decision.JOIN : bootstrapOnDisks();
      case EMPTY_CACHE -> switched ? Decision.RESUME : bootstrapInObjectStore();
      case NON_MEMBER -> Decision.JOIN;
      case MEMBER -> {
        if (!switched && directory.members().slot() == 0) {
          checkNoDuplicateGroup(directory.members().configuration());
        }
        yield Decision.RESUME;
      }
      case CACHE, UNTRACKED -> Decision.RESUME;
    };
  }

  /**
   * Decides how a replica starts if it cannot open its object store. The bucket may have been
   * deleted after a switch that the replica missed.
   *
   * @throws StartRefusedException if no peer reports such a switch
   */
  public Decision decideWithoutStore(int generation, Exception failure) {
    if (LogSeal.generationOf(probe.queryPeers().latestSeal()) <= generation) {
      throw new StartRefusedException(
          Reason.STORE_UNAVAILABLE, String.valueOf(failure.getMessage()), failure);
    }
    return Decision.FOLLOW_SWITCH;
  }

  /**
   * Checks that a backend that uses disks may start from an empty directory. Storage that creates
   * files when it is opened calls this first, so that a refusal leaves the directory empty.
   *
   * @throws StartRefusedException if the directory must be prepared first
   */
  public void checkMayStartEmpty() {
    if (config.bootstrap() == Bootstrap.NEVER && !config.joins()) {
      throw new StartRefusedException(
          Reason.UNINITIALIZED,
          config.directory()
              + " is not initialized, and quorate.bootstrap is 'never', which is the default unless"
              + " all members are on loopback. Check that the right disk is mounted. If this member"
              + " has lost its disk, run 'quorate recover --lost-disk'. To start a new member, pass"
              + " --join. To create a new group, run 'quorate init' for each member");
    }
  }

  private Decision bootstrapOnDisks() {
    checkMayStartEmpty();
    StartupProbe.PeerAnswers answers = probe.queryPeers();
    if (answers.latestSeal() != null) {
      return Decision.FOLLOW_SWITCH;
    }
    answers
        .members()
        .forEach((peer, members) -> {
          if (!members.isEmpty() && !members.equals(config.members())) {
            throw new StartRefusedException(
                Reason.OTHER_MEMBERS,
                config.self()
                    + " has no data and cannot create the group: "
                    + MembershipChangeRules.mismatchMessage(
                        peer.value(), members, config.members()));
          }
        });
    return Decision.BOOTSTRAP;
  }

  private Decision bootstrapInObjectStore() {
    boolean mayCreate = config.bootstrap() == Bootstrap.AUTO;
    if (mayCreate && config.peers().isEmpty()) {
      return Decision.BOOTSTRAP;
    }
    RemoteLog log = probe.findConfiguredLog();
    if (log.id() != null) {
      return Decision.RESUME;
    }
    if (probe.queryPeers().latestSeal() != null) {
      return Decision.FOLLOW_SWITCH; // The bucket may have been emptied after the switch.
    }
    if (mayCreate) {
      return Decision.BOOTSTRAP;
    }
    if (log.error() != null) {
      throw new StartRefusedException(Reason.STORE_UNAVAILABLE, log.error());
    }
    throw new StartRefusedException(
        Reason.UNINITIALIZED,
        "group "
            + config.group()
            + " has no log in "
            + describe(config.backend())
            + ", and quorate.bootstrap is 'never', which is the default unless all members are on"
            + " loopback. Check the backend, bucket and prefix. To create a new group, run 'quorate"
            + " init' once");
  }

  /** Checks the configured nodes that have never been members of this replica's group. */
  private void checkNoDuplicateGroup(Configuration initialMembers) {
    List<NodeId> unknown =
        config.peers().stream().filter(node -> !initialMembers.has(node)).toList();
    probe
        .queryViews(unknown)
        .forEach((peer, view) -> {
          if (view.slot() == 0
              && view.configuration().has(config.self())
              && !view.configuration().equals(initialMembers)) {
            throw new StartRefusedException(
                Reason.DUPLICATE_GROUP,
                ("%s belongs to group %s with members %s, but %s belongs to another group with the"
                     + " same name, created separately by %s. If the addresses are wrong, correct"
                     + " quorate.members. To keep the data of %s, stop the other replicas and move"
                     + " their data directories aside. To keep the other replicas' data instead,"
                     + " move %s aside")
                    .formatted(
                        config.self(),
                        config.group(),
                        initialMembers,
                        peer,
                        view.configuration(),
                        config.self(),
                        config.directory()));
          }
        });
  }

  /**
   * Checks that an operator may create the group, which must not exist in another form.
   *
   * @throws StartRefusedException if a peer reports other members or a backend switch, or uses
   *     another store
   */
  public void checkMayInitialize(boolean usesObjectStore) {
    var explicit = new StartupPolicy(config.withBootstrap(Bootstrap.AUTO), probe);
    Decision decision =
        usesObjectStore ? explicit.bootstrapInObjectStore() : explicit.bootstrapOnDisks();
    if (decision == Decision.FOLLOW_SWITCH) {
      throw new StartRefusedException(
          Reason.DUPLICATE_GROUP,
          "group "
              + config.group()
              + " already exists and has switched its backend. If this member has lost its disk,"
              + " run 'quorate recover --lost-disk'. To start a new member, pass --join to 'quorate"
              + " serve'");
    }
    if (usesObjectStore && decision == Decision.BOOTSTRAP) {
      Set<NodeId> running = probe.queryPeers().members().keySet();
      if (!running.isEmpty()) {
        throw new StartRefusedException(
            Reason.DUPLICATE_GROUP,
            "group "
                + config.group()
                + " is already running on "
                + joinNames(List.copyOf(running))
                + ", but its log is not in the configured store. Use the same bucket and prefix on"
                + " all members");
      }
    }
  }

  /** Returns the members of a directory without a members file, or an empty list if it joins. */
  public List<NodeId> defaultMembers(int generation) {
    return config.joins() || generation > 0 ? List.of() : config.members();
  }

  /**
   * Like {@link #defaultMembers(int)}, for a directory with a snapshot. After a switch, the
   * configuration may be outdated, and joining would fail if no member had a members file.
   */
  public List<NodeId> defaultMembers(int generation, SnapshotRef snapshot) {
    // If a snapshot is damaged, the previous one may come from S3, which records no members.
    boolean current = LogSeal.generationOf(LogSeal.of(snapshot)) == generation;
    if (generation > 0 && current && !config.joins()) {
      Configuration saved = Configuration.decode(snapshot.configuration());
      if (saved.isVoter(config.self())) {
        return saved.voters();
      }
    }
    return defaultMembers(generation);
  }

  /** Returns the voters that apply until the log changes them. */
  public List<NodeId> initialVoters(DirectoryState directory) {
    Configuration stored = directory.members().configuration();
    if (!directory.usesObjectStore()) {
      return stored.members().isEmpty() ? defaultMembers(directory.generation()) : stored.voters();
    }
    SortedSet<NodeId> voters = new TreeSet<>(config.members());
    if (directory.generation() > 0) {
      // The configuration may still list members that were removed before the switch.
      voters.removeIf(node -> !stored.has(node));
    }
    voters.add(config.self());
    return List.copyOf(voters);
  }

  /** Returns the configured nodes to connect to. A member ignores those outside its group. */
  public List<NodeId> contacts(DirectoryState directory) {
    Configuration stored = directory.members().configuration();
    return directory.kind() == DirectoryState.Kind.MEMBER && !stored.members().isEmpty()
        ? config.members().stream().filter(stored::has).toList()
        : config.members();
  }

  private static String joinNames(List<NodeId> members) {
    return String.join(", ", members.stream().map(NodeId::value).toList());
  }
}
