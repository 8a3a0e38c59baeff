// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.ObjectRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The active faults of an object store and its connections. Faults of the same kind accumulate.
 * Each is undone by the caller that injected it, and {@link #heal} clears them all.
 */
public final class StoreFaults {
  /** Number of hash partitions of the key space. */
  public static final int PARTITIONS = 8;

  /**
   * An extra delay for some keys.
   *
   * @param keys a substring of the keys, {@code p.3} for the fourth partition, or "-" for all
   */
  private record LatencyRule(String keys, long delayNanos) {
    boolean matches(String key) {
      return keys.equals("-") || key.contains(keys) || keys.equals(partition(key));
    }
  }

  private final TreeMap<NodeId, Integer> cut = new TreeMap<>();
  private final List<LatencyRule> slow = new ArrayList<>();
  private final List<String> denied = new ArrayList<>();
  private int responsesToDrop;
  private int outages;
  private int fullFaults;
  private double errorRate;
  private double lostRate;
  private double lateRate;
  private double conflictRate;
  private long requestsPerSecond;
  private double tokens;
  private long refilledNanos;

  StoreFaults() {}

  /** Returns the name that scripts use for a key's partition. */
  public static String partition(String key) {
    return "p." + Math.floorMod(key.hashCode() * 0x9e3779b9 >>> 7, PARTITIONS);
  }

  /** Makes the store unreachable until a matching call to {@link #outageEnds}. */
  public void outageBegins() {
    outages++;
  }

  /** Undoes one call to {@code outageBegins}. */
  public void outageEnds() {
    outages = Math.max(0, outages - 1);
  }

  /** Makes the store full until a matching call to {@link #empty}. */
  public void fill() {
    fullFaults++;
  }

  /** Undoes one call to {@code fill}. */
  public void empty() {
    fullFaults = Math.max(0, fullFaults - 1);
  }

  boolean isFull() {
    return fullFaults > 0;
  }

  /** Disconnects a replica from the store until a matching call to {@link #repair}. */
  public void cut(NodeId node) {
    cut.merge(node, 1, Integer::sum);
  }

  /** Undoes one call to {@code cut}. */
  public void repair(NodeId node) {
    cut.computeIfPresent(node, (n, count) -> count == 1 ? null : count - 1);
  }

  /**
   * Delays requests for the matching keys. The {@code keys} argument is a substring of the keys, a
   * partition such as {@code p.3}, or "-" for all keys.
   */
  public void slow(String keys, long delayNanos) {
    slow.add(new LatencyRule(keys, delayNanos));
  }

  /** Undoes one call to {@link #slow}. */
  public void fast(String keys, long delayNanos) {
    slow.remove(new LatencyRule(keys, delayNanos));
  }

  /** Makes reads return "not found" for keys that contain the given string. */
  public void deny(String keys) {
    denied.add(keys);
  }

  /** Undoes one call to {@link #deny}. */
  public void admit(String keys) {
    denied.remove(keys);
  }

  boolean denies(String key) {
    return denied.stream().anyMatch(key::contains);
  }

  /** Increases the fraction of requests that return 500, whether or not they are executed. */
  public void err(double rate) {
    errorRate = Math.max(0, errorRate + rate);
  }

  /** Increases the fraction of requests for which the request or the response is lost. */
  public void lose(double rate) {
    lostRate = Math.max(0, lostRate + rate);
  }

  /** Increases the fraction of writes that are executed after their sender timed out. */
  public void delayBeyondTimeout(double rate) {
    lateRate = Math.max(0, lateRate + rate);
  }

  /** Increases the fraction of concurrent writes to a key that return 409. */
  public void conflict(double rate) {
    conflictRate = Math.max(0, conflictRate + rate);
  }

  /** Sets the request rate above which the store returns 503, or 0 for no limit. */
  public void throttle(long perSecond) {
    requestsPerSecond = perSecond;
    tokens = 0;
  }

  /** Drops the response to the next create request, which is still executed. */
  public void loseNextAnswer() {
    responsesToDrop++;
  }

  boolean shouldDropResponse(SimRequest sent) {
    if (responsesToDrop == 0 || !(sent.request() instanceof ObjectRequest.Create)) {
      return false;
    }
    responsesToDrop--;
    return true;
  }

  /** Ends all faults. */
  void heal() {
    cut.clear();
    slow.clear();
    denied.clear();
    responsesToDrop = 0;
    outages = 0;
    fullFaults = 0;
    errorRate = 0;
    lostRate = 0;
    lateRate = 0;
    conflictRate = 0;
    requestsPerSecond = 0;
  }

  /** Returns true if the replica can reach the store. */
  public boolean isReachableFrom(NodeId node) {
    return outages == 0 && !cut.containsKey(node);
  }

  long delayNanos(String key) {
    long delay = 0;
    for (LatencyRule each : slow) {
      if (each.matches(key)) {
        delay += each.delayNanos();
      }
    }
    return delay;
  }

  double errorRate() {
    return errorRate;
  }

  double lostRate() {
    return lostRate;
  }

  double lateRate() {
    return lateRate;
  }

  double conflictRate() {
    return conflictRate;
  }

  /** Returns true if the rate limit admits another request. */
  boolean tryAcquirePermit(long nowNanos) {
    if (requestsPerSecond == 0) {
      return true;
    }
    double elapsed = (nowNanos - refilledNanos) / 1e9;
    refilledNanos = nowNanos;
    tokens = Math.min(1 + requestsPerSecond / 10.0, tokens + elapsed * requestsPerSecond);
    if (tokens < 1) {
      return false;
    }
    tokens -= 1;
    return true;
  }
}
