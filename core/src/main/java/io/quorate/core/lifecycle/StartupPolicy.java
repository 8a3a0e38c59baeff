// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.StartRefusedException.Reason;
import io.quorate.core.lifecycle.StartupProbe.Location;
import io.quorate.core.lifecycle.StartupProbe.RemoteLog;
import io.quorate.core.log.SnapshotRef;
import java.util.List;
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

  /** Returns the refusal for a directory that could be a moved group as well as a copy. */
  public StartRefusedException undeclaredMove() {
    return new StartRefusedException(
        Reason.UNDECLARED_MOVE,
        ("quorate.members lists no member at the address that %s has recorded for it. If the whole"
             + " group has moved, run 'quorate recover --moved' for each member. If this is a copy"
             + " and the original still exists, run 'quorate recover --copy' for each member."
             + " Otherwise correct quorate.members")
            .formatted(config.directory()));
  }

  /** Returns the settings of a backend as they appear in a configuration file. */
  public static String describe(BackendSpec backend) {
    String settings = backend.settings().trim().replace("\n", ", ");
    return settings.isEmpty() ? backend.name() : backend.name() + " { " + settings + " }";
  }

  /**
   * Decides how the directory's backend starts.
   *
   * @throws StartRefusedException if there is no data, and the configuration allows no creation
   */
  public Decision decide(DirectoryState directory) {
    boolean switched = directory.generation() > 0;
    return switch (directory.kind()) {
      case EMPTY -> {
        if (!switched) {
          checkMayStartEmpty();
        }
        yield switched || config.joins() ? Decision.JOIN : Decision.BOOTSTRAP;
      }
      case EMPTY_CACHE -> switched ? Decision.RESUME : bootstrapInObjectStore();
      case NON_MEMBER -> Decision.JOIN;
      case MEMBER, CACHE, UNTRACKED -> Decision.RESUME;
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
    if (!mayCreateAutomatically() && !config.joins()) {
      throw new StartRefusedException(
          Reason.UNINITIALIZED,
          config.directory()
              + " is not initialized, and "
              + whyNotAutomatic()
              + ". Check that the right disk is mounted. If this member"
              + " has lost its disk, run 'quorate recover --lost-disk'. To start a new member, pass"
              + " --join. To create a new group, run 'quorate init' for each member");
    }
  }

  /** A lost disk or a wrong prefix must not give a second group the id that clients rely on. */
  private boolean mayCreateAutomatically() {
    return config.bootstrap() == Bootstrap.AUTO && !config.groupId().isKnown();
  }

  private String whyNotAutomatic() {
    return config.groupId().isKnown()
        ? "a group with a group-id is never created automatically"
        : "quorate.bootstrap is 'never', which is the default unless all members are on loopback";
  }

  private Decision bootstrapInObjectStore() {
    boolean mayCreate = mayCreateAutomatically();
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
            + ", and "
            + whyNotAutomatic()
            + ". Check the backend, bucket and prefix. To create a new group, run 'quorate"
            + " init' once");
  }

  /**
   * Checks that an operator may create the group's log in an object store.
   *
   * @throws StartRefusedException if a peer reports a backend switch, or uses another store
   */
  public void checkMayInitializeLog() {
    var explicit =
        new StartupPolicy(
            config.withBootstrap(Bootstrap.AUTO).withGroupId(GroupIdentity.UNKNOWN), probe);
    Decision decision = explicit.bootstrapInObjectStore();
    if (decision == Decision.FOLLOW_SWITCH) {
      throw new StartRefusedException(
          Reason.DUPLICATE_GROUP,
          "group "
              + config.group()
              + " already exists and has switched its backend. If this member has lost its disk,"
              + " run 'quorate recover --lost-disk'. To start a new member, pass --join to 'quorate"
              + " serve'");
    }
    if (decision == Decision.BOOTSTRAP) {
      List<NodeId> running = probe.queryPeers().running();
      if (!running.isEmpty()) {
        throw new StartRefusedException(
            Reason.DUPLICATE_GROUP,
            "group "
                + config.group()
                + " is already running on "
                + joinNames(running)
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
   * configuration may be outdated, so it counts only if the snapshot lacks this voter. Joining
   * would fail if no member had a members file.
   */
  public List<NodeId> defaultMembers(int generation, SnapshotRef snapshot) {
    // If a snapshot is damaged, the previous one may come from S3, which records no members.
    boolean current = LogSeal.generationOf(LogSeal.of(snapshot)) == generation;
    if (generation > 0 && current && !config.joins()) {
      Configuration saved = Configuration.decode(snapshot.configuration());
      return saved.isVoter(config.self()) ? saved.voters() : config.members();
    }
    return defaultMembers(generation);
  }

  /** Returns the voters that apply until the log changes them. */
  public List<NodeId> initialVoters(DirectoryState directory) {
    Configuration stored = directory.members().configuration();
    if (!directory.usesObjectStore()) {
      boolean unknown =
          stored.members().isEmpty() && directory.kind() != DirectoryState.Kind.NON_MEMBER;
      return unknown ? defaultMembers(directory.generation()) : stored.voters();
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
