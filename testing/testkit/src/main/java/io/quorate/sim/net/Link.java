// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A one-way link between two endpoints. Faults can overlap, so the link counts its active faults
 * and recovers only when all of them have ended.
 */
public final class Link {
  /** A special delay value for {@link #single} that drops the message instead of delaying it. */
  public static final long LOST = -1;

  private static final long CONGESTION_BYTES = 1_000;

  /** A pending drop or delay of one future message. */
  private static final class MessageFault {
    private int left;
    private final long delayNanos;

    MessageFault(int left, long delayNanos) {
      this.left = left;
      this.delayNanos = delayNanos;
    }
  }

  private final World world;
  private final SimRandom random;
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private final TreeMap<String, Integer> droppedKinds = new TreeMap<>();
  private final List<MessageFault> messageFaults = new ArrayList<>();
  private LinkProfile profile;
  private int cuts;
  private int clogs;
  private long extraNanos;
  private double extraLossRate;
  private long lastArrivalNanos;
  private long bytesInFlight;

  Link(World world, SimRandom random, LinkProfile profile) {
    this.world = world;
    this.random = random;
    this.profile = profile;
  }

  /** Drops all messages until {@link #repair} is called. */
  public void cut() {
    cuts++;
  }

  /** Undoes one call to {@link #cut}. */
  public void repair() {
    cuts = Math.max(0, cuts - 1);
  }

  /** Holds arriving messages until {@link #unclog} releases them in a burst. */
  public void clog() {
    clogs++;
  }

  /** Undoes one call to {@link #clog}. */
  public void unclog() {
    clogs = Math.max(0, clogs - 1);
    release();
  }

  /** Adds a delay to every message. A negative value reduces it. */
  public void slow(long nanos) {
    extraNanos = Math.max(0, extraNanos + nanos);
  }

  /** Increases the frame loss rate. A negative value reduces it. */
  public void lose(double rate) {
    extraLossRate = Math.max(0, extraLossRate + rate);
  }

  /** Drops messages of one type until {@link #passKind} is called. */
  public void dropKind(String name) {
    droppedKinds.merge(name, 1, Integer::sum);
  }

  /** Undoes one call to {@link #dropKind}. */
  public void passKind(String name) {
    droppedKinds.computeIfPresent(name, (kind, times) -> times == 1 ? null : times - 1);
  }

  /** Drops or delays the n-th message from now, counting from 1. */
  public void single(int number, long delayNanos) {
    messageFaults.add(new MessageFault(number, delayNanos));
  }

  /**
   * Returns the extra delay in nanoseconds for the next message, 0 if no fault applies to it, or
   * {@link #LOST} if it must be dropped. Call this once per message.
   */
  long nextExtraDelayNanos() {
    long late = 0;
    for (int i = 0; i < messageFaults.size(); i++) {
      MessageFault each = messageFaults.get(i);
      if (--each.left == 0) {
        late = late == LOST ? LOST : each.delayNanos;
        messageFaults.remove(i--);
      }
    }
    return late;
  }

  /** Ends all faults, including those in the link's profile. */
  public void heal() {
    cuts = 0;
    clogs = 0;
    extraNanos = 0;
    extraLossRate = 0;
    droppedKinds.clear();
    messageFaults.clear();
    profile = profile.withoutFaults();
    release();
  }

  /** Returns true if the link drops all messages. */
  public boolean isCut() {
    return cuts > 0;
  }

  public boolean isClogged() {
    return clogs > 0;
  }

  boolean shouldDrop(String kind) {
    return !droppedKinds.isEmpty() && droppedKinds.containsKey(kind);
  }

  /** Returns how many of a frame's {@code count} messages are delivered. */
  int deliveredCount(int count) {
    if (cuts > 0) {
      return 0;
    }
    double rate = profile.lossRate() + extraLossRate;
    return rate > 0 && random.chance(rate) ? random.below(count) : count;
  }

  boolean shouldDuplicate() {
    return profile.duplicateRate() > 0 && random.chance(profile.duplicateRate());
  }

  void send(long sizeBytes, Runnable arrival) {
    long at = world.now() + sampleDelayNanos(sizeBytes);
    if (profile.ordered()) {
      at = Math.max(at, lastArrivalNanos + 1);
      lastArrivalNanos = at;
    }
    bytesInFlight += sizeBytes;
    world.at(
        at,
        () -> {
          bytesInFlight -= sizeBytes;
          deliverOrHold(arrival);
        });
  }

  /** Sends a message out of order: it neither waits for earlier ones nor delays later ones. */
  void sendUnordered(long sizeBytes, long delayNanos, Runnable arrival) {
    world.at(world.now() + sampleDelayNanos(sizeBytes) + delayNanos, () -> deliverOrHold(arrival));
  }

  /**
   * Returns true if the link is congested, in which case heartbeats are sent ahead of queued
   * messages. The threshold is low, because simulations send little data.
   */
  boolean isCongested() {
    return bytesInFlight > CONGESTION_BYTES;
  }

  void sendDuplicate(long sizeBytes, Runnable arrival) {
    sendUnordered(sizeBytes, random.chance(0.2) ? random.exponential(500_000_000) : 0, arrival);
  }

  private void deliverOrHold(Runnable arrival) {
    if (clogs > 0) {
      held.add(arrival);
    } else {
      arrival.run();
    }
  }

  private void release() {
    while (clogs == 0 && !held.isEmpty()) {
      Runnable arrival = held.removeFirst();
      world.after(random.below(100_000), arrival);
    }
  }

  private long sampleDelayNanos(long sizeBytes) {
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
