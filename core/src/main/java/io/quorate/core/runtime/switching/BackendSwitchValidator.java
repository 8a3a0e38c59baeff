// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.replica.Replica;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;

/** Checks whether a replica can switch to another backend. Thread-safe. */
record BackendSwitchValidator(
    ReplicaEnvironment environment, BackendDirectoryManager directory, StoreGuard stores) {
  static final String UNSUPPORTED_STORAGE =
      "this storage engine does not support switching the backend";

  /** The disk space that the new log needs, in addition to the snapshot. */
  private static final long LOG_SPACE_BYTES = 16 << 20;

  private static final int SETTINGS_CHARS_MAX = 16_384;

  /** Runs all checks. This call blocks while it probes an object store. */
  BackendSwitchCheckResponse check(Replica replica, BackendSpec target, Configuration members) {
    Set<String> problems = new LinkedHashSet<>();
    int votersNeeded = 0;
    UUID currentLog = null;
    try {
      checkSettings(replica, target, members);
      loadCodec(environment.backend(target));
      votersNeeded = environment.backend(target).votersNeeded(members.voters().size());
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    try {
      checkDiskSpace();
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    try {
      RemoteLogManager next = environment.remoteLog(target);
      if (next != null) {
        next.checkVacant();
      }
      RemoteLogManager current = environment.remoteLog(directory.backend());
      currentLog = current == null ? null : current.id();
      require(
          current == null || currentLog != null,
          "the object store reports that the group's log is missing. Check the bucket, and try"
              + " again");
    } catch (IOException | IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    if (problems.isEmpty()) {
      stores.onChecked(target);
    }
    return new BackendSwitchCheckResponse(
        String.join("\n", problems),
        currentLog,
        votersNeeded,
        directory.membersFile().directoryId(),
        problems.isEmpty() && stores.isConfigured(target));
  }

  /** Accesses a marker, and returns the problem or an empty string. This call blocks. */
  String access(BackendSwitchRequest.Marker marker) {
    try {
      RemoteLogManager log =
          Objects.requireNonNull(
              environment.remoteLog(marker.target()), "the backend has no object store");
      switch (marker.action()) {
        case WRITE -> log.writeMarker(marker.id());
        case READ -> require(log.hasMarker(marker.id()), "the object does not exist");
        case DELETE -> log.deleteMarker(marker.id());
      }
      return "";
    } catch (IOException | RuntimeException e) {
      return Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
  }

  /**
   * Checks a seal on the leader before it is proposed.
   *
   * @throws IllegalArgumentException if the seal must not be proposed
   */
  void checkSeal(Replica replica, LogSeal seal) {
    require(
        seal.generation() == directory.generation() + 1,
        "another backend switch completed first. Check the status of the group");
    require(
        directory.usesObjectStore() == (seal.predecessorLog() != null),
        "the seal does not match the current backend");
    Configuration current = replica.components().storage().members().configuration();
    require(
        directory.usesObjectStore() || current.members().equals(seal.members().members()),
        "the membership changed while the switch was being checked. Try again");
    // If all voters were wiped, none of them could lead the new backend.
    require(
        !directory.differsFromChecked(seal),
        "the leader at "
            + environment.address()
            + " does not have the data directory that was checked under its name. If two processes"
            + " have that name, stop one of them. Then try again");
    checkSettings(replica, seal.successor(), seal.members());
  }

  private void checkSettings(Replica replica, BackendSpec target, Configuration members) {
    require(environment.backendFile() != null, UNSUPPORTED_STORAGE);
    require(replica.haltReason() == null, "the replica has stopped: " + replica.haltReason());
    require(
        target.settings().length() <= SETTINGS_CHARS_MAX,
        "the backend settings exceed the limit of " + SETTINGS_CHARS_MAX + " characters");
    require(!members.voters().isEmpty(), "the new backend needs at least one voter");
    Backend backend = environment.backend(target);
    boolean remote = backend.needs().objects();
    require(
        !remote || environment.remoteLog(target) != null,
        "switching to the " + target.name() + " backend is not supported");
    Configuration usable =
        replica.components().storage().members().withoutRetiredAddresses(members);
    for (Member member : members.members()) {
      // An empty directory takes its peers from the snapshot, before any handshake can warn it.
      require(
          member.equals(usable.member(member.node())),
          "the log has the address of "
              + member.node()
              + " from before the group was moved or copied. Run 'quorate admin move' or 'quorate"
              + " admin remove' for it");
      require(
          member.part() == Part.VOTER || member.part() == Part.LEARNER,
          member.node()
              + " is "
              + member.part().word()
              + ". Wait for the membership change to end");
      require(
          member.part() == Part.VOTER || !remote,
          "the "
              + target.name()
              + " backend does not support learners. Promote or remove "
              + member.node());
    }
    try {
      // Creating a core validates the quorum sizes against the number of voters.
      Seat seat = replica.components().seat();
      var _ =
          backend.core(
              new Seat(
                  seat.group(),
                  members.voters().getFirst(),
                  members.voters(),
                  seat.address(),
                  new SplittableRandom(0)));
      if (!remote) {
        var _ = backend.afterRestore(LogBase.EMPTY, 1);
      }
    } catch (Backend.CannotRecover | InvariantViolation e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Loads the backend's message classes, which would otherwise delay its first election. */
  private static void loadCodec(Backend backend) {
    try {
      var _ = backend.codec().decode(new MessageCodec.WireMessage(new byte[0], List.of()));
    } catch (MessageCodec.MalformedMessage expected) {
      // An empty message is invalid, but parsing it has loaded the classes.
    }
  }

  private void checkDiskSpace() {
    SnapshotRef newest = directory.newestSnapshot();
    long stateBytes = newest == null ? 0 : newest.sizeBytes();
    long needed = stateBytes + stateBytes / 4 + LOG_SPACE_BYTES; // The state may still grow.
    long free = environment.freeBytes();
    require(
        free >= needed,
        "the switch needs "
            + (needed >> 20)
            + " MiB of disk space, but "
            + (free >> 20)
            + " MiB is available. Free some space");
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
