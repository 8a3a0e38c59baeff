// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rolling hash of the results that this process has computed. The hash is a sum, so any range
 * of commands can be compared, and snapshots need not contain it. The hash value is kept for every
 * recent command and for a sample of older ones, which takes at most 1.1 MiB. Thread-safe.
 */
public final class ResultHashHistory {
  /** The number of recent commands for which every rolling hash value is kept. */
  public static final int RECENT_COMMANDS = 1 << 18;

  private static final int DIGESTS_MAX = 64;
  private static final int PINS_MAX = 3;

  /**
   * The outcome of a comparison.
   *
   * @param from the first index for which both histories have a hash; {@link Long#MAX_VALUE} if
   *     none
   * @param to the last index of the matching range that starts at {@code from}
   * @param difference the first mismatch, or null if none was found
   */
  record Comparison(long from, long to, @Nullable Divergence difference) {}

  private final RollingHashBuffer[] rings = {
    new RollingHashBuffer(0, RECENT_COMMANDS),
    new RollingHashBuffer(8, 1 << 14),
    new RollingHashBuffer(16, 1 << 12)
  };

  /**
   * The rolling hash value at the index of each recent snapshot. These values are retained because
   * a restart replays the log from a snapshot, so the comparison of results starts there.
   */
  private final TreeMap<Long, Integer> pins = new TreeMap<>();

  private final ArrayDeque<StateDigest> digests = new ArrayDeque<>();
  private long origin;
  private long slot;
  private long epoch;
  private ChainHash hash = ChainHash.ROOT;
  private long index;
  private int sum;

  /** The rolling hash value at the latest {@link StateHash}. */
  private @Nullable ResultHashSample mark;

  /** Creates the history of an empty log. */
  public ResultHashHistory() {
    pins.put(0L, 0);
  }

  /** Clears the history after the state is replaced by a snapshot at the given position. */
  public synchronized void restart(AppliedPosition snapshot) {
    restartAt(snapshot.index());
    slot = snapshot.slot();
    epoch = snapshot.epoch();
    hash = snapshot.hash();
  }

  private void restartAt(long newOrigin) {
    for (RollingHashBuffer ring : rings) {
      ring.clear();
    }
    pins.clear();
    digests.clear();
    mark = null;
    origin = newOrigin;
    index = newOrigin;
    pins.put(origin, sum);
  }

  /**
   * Adds an applied entry.
   *
   * @param hashes the result hash of each command in the entry; extra elements are ignored
   */
  public synchronized void append(Entry entry, int[] hashes, StateDigest digest) {
    if (entry.firstIndex() != index + 1) {
      // Restart the history, because a forced recovery left a gap in the indexes.
      restartAt(entry.firstIndex() - 1);
    }
    int[] sums = new int[entry.count()];
    for (int i = 0; i < sums.length; i++) {
      sum += hashes[i];
      sums[i] = sum;
    }
    for (RollingHashBuffer ring : rings) {
      ring.offer(index + 1, sums);
    }
    index += sums.length;
    slot = entry.slot();
    epoch = entry.epoch();
    hash = entry.hash();
    if (digest.exists()) {
      if (digests.size() == DIGESTS_MAX) {
        digests.removeFirst();
      }
      digests.addLast(digest);
    }
  }

  /** Retains the current rolling hash, because a snapshot is being taken at this index. */
  public synchronized void pin() {
    pins.put(index, sum);
    if (pins.size() > PINS_MAX) {
      pins.remove(pins.firstKey());
    }
  }

  /** Retains the current rolling hash, because the state is hashed here. Returns the index. */
  public synchronized long mark() {
    mark = new ResultHashSample(index, sum);
    return index;
  }

  /** Returns the position after the last applied entry. */
  public synchronized AppliedPosition last() {
    return new AppliedPosition(
        slot, epoch, hash, index, digests.isEmpty() ? StateDigest.NONE : digests.getLast());
  }

  /**
   * Returns the index at which this history begins, such as the last index of the restored
   * snapshot.
   */
  synchronized long origin() {
    return origin;
  }

  /** Returns the index of the oldest snapshot whose rolling hash value is still retained. */
  synchronized long oldestPin() {
    return pins.firstKey();
  }

  synchronized StateDigest digestAt(long wantedSlot) {
    for (StateDigest digest : digests) {
      if (digest.slot() == wantedSlot) {
        return digest;
      }
    }
    return StateDigest.NONE;
  }

  /**
   * Returns about {@code count} hash samples from a range, in index order. Their indexes are
   * multiples of a power of two, so other replicas are likely to have the same samples. The bounds
   * are rounded down if necessary.
   */
  synchronized List<ResultHashSample> sample(long from, long to, int count) {
    long first = Math.max(from, origin);
    long last = Math.min(to, index);
    if (first > last) {
      return new ArrayList<>();
    }
    TreeSet<Long> wanted = new TreeSet<>(pins.keySet());
    if (mark != null) {
      wanted.add(mark.index());
    }
    wanted.removeIf(pin -> pin < first || pin > last);
    wanted.add(floor(first));
    wanted.add(floor(last));
    long stride = 1;
    while ((last - first) / stride > count) {
      stride *= 2;
    }
    List<ResultHashSample> samples = new ArrayList<>();
    long next = (first / stride + 1) * stride;
    for (long fixed : wanted) {
      for (; next <= fixed; next += stride) {
        if (next < fixed) {
          addSample(samples, next);
        }
      }
      addSample(samples, fixed);
    }
    for (; next < last; next += stride) {
      addSample(samples, next);
    }
    return samples;
  }

  private void addSample(List<ResultHashSample> samples, long at) {
    Integer known = sumAt(at);
    if (known != null) {
      samples.add(new ResultHashSample(at, known));
    }
  }

  /** Finds the first mismatch after an index, using the samples that both histories contain. */
  synchronized Comparison compare(List<ResultHashSample> theirs, long after) {
    long from = Long.MAX_VALUE;
    ResultHashSample previous = null;
    int ownPrevious = 0;
    for (ResultHashSample sample : theirs) {
      Integer own = sumAt(sample.index());
      if (own == null) {
        continue;
      }
      from = Math.min(from, sample.index());
      if (previous != null && sample.index() > after) {
        int theirHash = sample.sum() - previous.sum();
        if (theirHash != own - ownPrevious) {
          long to = previous.index();
          return new Comparison(from, to, new Divergence(false, to, sample.index(), theirHash));
        }
      }
      previous = sample;
      ownPrevious = own;
    }
    return new Comparison(from, previous == null ? 0 : previous.index(), null);
  }

  private long floor(long at) {
    for (RollingHashBuffer ring : rings) {
      if (!pins.containsKey(at) && ring.has(ring.align(at))) {
        return ring.align(at);
      }
    }
    return at;
  }

  private @Nullable Integer sumAt(long at) {
    for (RollingHashBuffer ring : rings) {
      if (ring.has(at)) {
        return ring.get(at);
      }
    }
    if (mark != null && mark.index() == at) {
      return mark.sum();
    }
    return pins.get(at);
  }
}
