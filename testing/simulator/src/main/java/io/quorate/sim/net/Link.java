// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * One direction between two places. Faults overlap, so they are counted rather than switched: the
 * link is whole again when all of them ended.
 */
public final class Link {
  /** What {@link #single} takes for "never arrives". */
  public static final long LOST = -1;

  private static final long CROWD_BYTES = 1_000;

  /** Something that is to be done to one message, after so many others. */
  private static final class Single {
    private int left;
    private final long lateNanos;

    Single(int left, long lateNanos) {
      this.left = left;
      this.lateNanos = lateNanos;
    }
  }

  private final World world;
  private final SimRandom random;
  private final ArrayDeque<World.Action> held = new ArrayDeque<>();
  private final TreeMap<String, Integer> droppedKinds = new TreeMap<>();
  private final List<Single> singles = new ArrayList<>();
  private LinkProfile profile;
  private int cuts;
  private int clogs;
  private long extraNanos;
  private double extraLossRate;
  private long lastArrivalNanos;
  private long bytesOnTheWay;

  Link(World world, SimRandom random, LinkProfile profile) {
    this.world = world;
    this.random = random;
    this.profile = profile;
  }

  /** Loses everything until {@link #mend}. */
  public void cut() {
    cuts++;
  }

  /** Ends one {@link #cut}. */
  public void mend() {
    cuts = Math.max(0, cuts - 1);
  }

  /** Holds back what arrives until {@link #unclog}; then all of it comes at once. */
  public void clog() {
    clogs++;
  }

  /** Ends one {@link #clog}. */
  public void unclog() {
    clogs = Math.max(0, clogs - 1);
    release();
  }

  /** Adds a delay to every message; a negative one takes it away again. */
  public void slow(long nanos) {
    extraNanos = Math.max(0, extraNanos + nanos);
  }

  /** Adds to the share of lost frames; a negative one takes it away again. */
  public void lose(double rate) {
    extraLossRate = Math.max(0, extraLossRate + rate);
  }

  /** Loses messages of one kind until {@link #passKind}. */
  public void dropKind(String name) {
    droppedKinds.merge(name, 1, Integer::sum);
  }

  /** Ends one {@link #dropKind}. */
  public void passKind(String name) {
    droppedKinds.computeIfPresent(name, (kind, times) -> times == 1 ? null : times - 1);
  }

  /** Loses the so-manyth message from now on, or lets it arrive so much later. */
  public void single(int number, long lateNanos) {
    singles.add(new Single(number, lateNanos));
  }

  /**
   * Counts one message: 0 if nothing is to be done to it, {@link #LOST}, or by how much it is late.
   */
  long nextIsLate() {
    long late = 0;
    for (int i = 0; i < singles.size(); i++) {
      Single each = singles.get(i);
      if (--each.left == 0) {
        late = late == LOST ? LOST : each.lateNanos;
        singles.remove(i--);
      }
    }
    return late;
  }

  /** Ends all faults, and replaces the profile by one without any. */
  public void heal() {
    cuts = 0;
    clogs = 0;
    extraNanos = 0;
    extraLossRate = 0;
    droppedKinds.clear();
    singles.clear();
    profile = profile.withoutFaults();
    release();
  }

  /** Whether nothing passes. */
  public boolean isCut() {
    return cuts > 0;
  }

  boolean drops(String kind) {
    return !droppedKinds.isEmpty() && droppedKinds.containsKey(kind);
  }

  /** How many of {@code count} messages of a frame get through. */
  int survivors(int count) {
    if (cuts > 0) {
      return 0;
    }
    double rate = profile.lossRate() + extraLossRate;
    return rate > 0 && random.chance(rate) ? random.below(count) : count;
  }

  boolean duplicates() {
    return profile.duplicateRate() > 0 && random.chance(profile.duplicateRate());
  }

  void carry(long sizeBytes, World.Action arrival) {
    long at = world.now() + delay(sizeBytes);
    if (profile.ordered()) {
      at = Math.max(at, lastArrivalNanos + 1);
      lastArrivalNanos = at;
    }
    bytesOnTheWay += sizeBytes;
    world.at(
        at,
        () -> {
          bytesOnTheWay -= sizeBytes;
          arrive(arrival);
        });
  }

  /** Carries something that may arrive before what was sent earlier. */
  void carryAhead(long sizeBytes, World.Action arrival) {
    world.at(world.now() + delay(sizeBytes), () -> arrive(arrival));
  }

  /** Carries something that others overtake meanwhile. */
  void carryLate(long sizeBytes, long lateNanos, World.Action arrival) {
    world.at(world.now() + delay(sizeBytes) + lateNanos, () -> arrive(arrival));
  }

  /**
   * Whether so much is on its way that small messages go ahead of it; little is, in a simulation.
   */
  boolean isCrowded() {
    return bytesOnTheWay > CROWD_BYTES;
  }

  void carryAgain(long sizeBytes, World.Action arrival) {
    long late = random.chance(0.2) ? random.exponential(500_000_000) : 0;
    world.at(world.now() + delay(sizeBytes) + late, () -> arrive(arrival));
  }

  private void arrive(World.Action arrival) {
    if (clogs > 0) {
      held.add(arrival);
    } else {
      arrival.run();
    }
  }

  private void release() {
    while (clogs == 0 && !held.isEmpty()) {
      World.Action arrival = held.removeFirst();
      world.after(random.below(100_000), arrival);
    }
  }

  private long delay(long sizeBytes) {
    long delay = profile.leastNanos() + extraNanos;
    delay += random.exponential(profile.meanNanos());
    if (profile.spikeRate() > 0 && random.chance(profile.spikeRate())) {
      delay += random.exponential(profile.spikeNanos());
    }
    if (profile.bytesPerSecond() > 0) {
      delay += sizeBytes * 1_000_000_000L / profile.bytesPerSecond();
    }
    return delay;
  }
}
