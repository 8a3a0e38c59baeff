// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * An optional part of a run. Each feature has its own random stream, so adding one does not change
 * which of the others a seed selects. {@link FeatureExtensions} implements them.
 */
enum SimFeature {
  /** Replicas and clients have the settings that ship, instead of random ones. */
  DEFAULTS("defaults", 0.3, Scope.ALWAYS),
  /** Clients find the members by address. Without this, they reach every replica by its name. */
  DISCOVERY("discovery", 1, Scope.ALWAYS),
  /** The load has quiet periods, in which the group sleeps. */
  SLEEP("sleep", 0.3, Scope.SWARM),
  /** The machines also run another group, and are sometimes congested. */
  GROUPS("groups", 0.15, Scope.OWN_STATE_MACHINE),
  /** Bursts of commands overload a slow state machine. */
  BURSTS("bursts", 0.15, Scope.SWARM),
  /** A replica alternates between two programs whose results differ, but whose states do not. */
  REWORDED("reworded", 0.15, Scope.OWN_STATE_MACHINE),
  /** Some members are preferred as the leader. */
  PREFERRED("preferred", 0.2, Scope.SWARM),
  /** A long-lived client uses {@code log.submit}. */
  SUBMIT("submit", 0.5, Scope.SWARM),
  /** A long-lived client watches all events. */
  WATCH("watch", 0.3, Scope.ALWAYS),
  /** Every leader runs a periodic task that submits commands. */
  LEADER_TASKS("leader-tasks", 0.3, Scope.SWARM),
  /** The group switches between all four backends. */
  SWITCH("switch", 0.15, Scope.ALL_BACKENDS),
  /** An operator changes, moves and recovers the group, and makes mistakes. */
  OPERATOR("operator", 0.1, Scope.OWN_STATE_MACHINE),
  /** Before everything heals, a quorum must serve the clients while the rest is broken. */
  MINORITY("minority", 0.5, Scope.SWARM),
  /** A caller of the plain services sends its calls through any replica. */
  PROXY("proxy", 0.2, Scope.OWN_STATE_MACHINE),
  /** After the run, all disks of a second group are rolled back while its clients keep running. */
  ROLLBACK("rollback", 0.1, Scope.OWN_STATE_MACHINE),
  /** The application's snapshot code throws, hangs, hides errors and reads too little. */
  SNAPSHOT_CODE("snapshot-code", 0.15, Scope.OWN_STATE_MACHINE),
  /** Restores of received snapshots are slow or fail, and such replicas must not stop the group. */
  RESTORES("restores", 0.2, Scope.OWN_STATE_MACHINE),

  /** Some queries run in views, which are slow and sometimes lose their storage. */
  VIEWS("views", 0.3, Scope.OWN_STATE_MACHINE),
  /** Replicas that share a bucket keep crashing, and are replaced under new names. */
  CRASH_LOOP("crash-loop", 0.15, Scope.OWN_STATE_MACHINE),
  ;

  /** The runs that select a feature at random. Other runs have it only if they name it. */
  enum Scope {
    /** All runs, because the feature injects no faults. */
    ALWAYS,
    /** Runs whose faults include {@code swarm}. */
    SWARM,
    /** Like {@link #SWARM}, but not with a user's state machine. */
    OWN_STATE_MACHINE,
    /** Like {@link #SWARM}, but only if the run is not meant to test one backend. */
    ALL_BACKENDS
  }

  private final String word;
  private final double probability;
  private final Scope scope;

  SimFeature(String word, double probability, Scope scope) {
    this.word = word;
    this.probability = probability;
    this.scope = scope;
  }

  /** Returns the name in scenario files and on the command line. */
  String word() {
    return word;
  }

  Scope scope() {
    return scope;
  }

  boolean isSelectedBy(long seed) {
    return new SimRandom(seed).child("feature/" + word).chance(probability);
  }

  static SimFeature named(String word) {
    List<String> words = new ArrayList<>();
    for (SimFeature feature : values()) {
      if (feature.word.equals(word)) {
        return feature;
      }
      words.add(feature.word);
    }
    throw new IllegalArgumentException("feature \"" + word + "\" is unknown; use any of " + words);
  }
}
