// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;

/** Runs random collection operations, so that tests can compare the browser with the JVM. */
public final class CollectionsFuzzer {
  private static long state;

  private CollectionsFuzzer() {}

  private static int next(int bound) {
    state = state * 6364136223846793005L + 1442695040888963407L;
    return (int) ((state >>> 33) % bound);
  }

  private static String fuzzTreeMap(int seed) {
    state = seed;
    TreeMap<Long, Long> map = new TreeMap<>();
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < 60; i++) {
      long key = next(24);
      int what = next(25);
      String out =
          switch (what) {
            case 0, 1, 2, 3, 4, 5 -> "put " + map.put(key, (long) i);
            case 6 -> "remove " + map.remove(key);
            case 7 -> {
              map.headMap(key, true).clear();
              yield "head clear";
            }
            case 8 -> {
              map.tailMap(key, true).clear();
              yield "tail clear";
            }
            case 9 -> "ceiling " + map.ceilingKey(key) + " " + map.ceilingEntry(key);
            case 10 -> "floor " + map.floorKey(key) + " " + map.floorEntry(key);
            case 11 -> "higher " + map.higherKey(key) + " lower " + map.lowerKey(key);
            case 12 -> "head " + map.headMap(key) + map.headMap(key, true).size();
            case 13 -> "tail " + map.tailMap(key) + map.tailMap(key, false).size();
            case 14 -> "sub " + map.subMap(key, true, key + 5, false);
            case 15 -> "down " + map.descendingMap();
            case 16 -> {
              for (Map.Entry<Long, Long> each : map.entrySet()) {
                if (each.getValue() % 2 == 0) {
                  each.setValue(each.getValue() + 100);
                }
              }
              yield "set";
            }
            case 17 -> "removeIf " + map.values().removeIf(v -> v % 5 == 0);
            case 18 -> "keys removeIf " + map.keySet().removeIf(v -> v % 5 == 0);
            case 19 -> "poll " + map.pollFirstEntry() + map.firstEntry() + map.lastEntry();
            case 20 -> {
              Iterator<Long> each = map.keySet().iterator();
              while (each.hasNext()) {
                if (each.next() % 3 == 0) {
                  each.remove();
                }
              }
              yield "iterator";
            }
            case 21 -> "down tail " + map.tailMap(key, false).descendingMap().values();
            case 22 ->
                "copy "
                    + new TreeMap<>(map)
                    + new ArrayList<>(map.subMap(key, true, key + 5, true).values());
            case 23 ->
                "range removeIf " + map.subMap(key, key + 9).keySet().removeIf(v -> v % 3 == 0);
            default -> {
              NavigableMap<Long, Long> tail = map.tailMap(key, false);
              yield "merge "
                  + map.merge(key, 1L, Long::sum)
                  + (tail.isEmpty() ? "" : tail.firstKey() + " " + tail.lastKey())
                  + map.computeIfAbsent(key + 1, k -> k);
            }
          };
      log.append(key).append(' ').append(out).append(" -> ").append(map).append('\n');
    }
    return log.toString();
  }

  private static String fuzzTreeSet(int seed) {
    state = seed;
    TreeSet<Integer> set = new TreeSet<>();
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < 60; i++) {
      int key = next(24);
      String out =
          switch (next(12)) {
            case 0, 1, 2, 3 -> "add " + set.add(key);
            case 4 -> "remove " + set.remove(key);
            case 5 -> {
              set.headSet(key, next(2) == 0).clear();
              yield "head clear";
            }
            case 6 -> {
              set.tailSet(key, next(2) == 0).clear();
              yield "tail clear";
            }
            case 7 ->
                "near " + set.ceiling(key) + set.floor(key) + set.higher(key) + set.lower(key);
            case 8 -> "sets " + set.headSet(key) + set.tailSet(key) + set.descendingSet();
            case 9 -> "poll " + set.pollFirst() + set.pollLast();
            case 10 -> "removeIf " + set.removeIf(v -> v % 4 == 0);
            default -> "sub " + set.tailSet(key, true).headSet(key + 4, true);
          };
      log.append(key).append(' ').append(out).append(" -> ").append(set).append('\n');
    }
    return log.toString();
  }

  private static String fuzzDeque(int seed) {
    state = seed;
    ArrayDeque<Integer> deque = new ArrayDeque<>();
    PriorityQueue<Integer> queue = new PriorityQueue<>();
    LinkedHashMap<Integer, Integer> map = new LinkedHashMap<>();
    List<Integer> list = new ArrayList<>();
    BitSet bits = new BitSet();
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < 80; i++) {
      int key = next(16);
      String out =
          switch (next(14)) {
            case 0, 1, 2, 3, 4 -> {
              deque.add(key);
              queue.add(key);
              map.put(key, i);
              list.add(key);
              bits.set(key);
              yield "add";
            }
            case 5 -> {
              deque.addFirst(key);
              list.add(0, key);
              yield "first";
            }
            case 6 -> "poll " + deque.pollFirst() + deque.pollLast() + queue.poll();
            case 7 -> "remove " + deque.remove(key) + queue.remove(key) + map.remove(key);
            case 8 -> {
              for (Iterator<Integer> each = deque.iterator(); each.hasNext(); ) {
                if (each.next() % 3 == 0) {
                  each.remove();
                }
              }
              yield "iterator";
            }
            case 9 ->
                "removeIf "
                    + deque.removeIf(v -> v % 4 == 1)
                    + queue.removeIf(v -> v % 4 == 1)
                    + list.removeIf(v -> v % 4 == 1)
                    + map.values().removeIf(v -> v % 4 == 1)
                    + map.keySet().removeIf(v -> v % 4 == 2);
            case 10 -> {
              list.subList(0, list.size() / 2).clear();
              bits.clear(key);
              yield "sub";
            }
            case 11 -> "bits " + bits.nextSetBit(key) + bits.cardinality() + bits.nextClearBit(key);
            case 12 -> "merge " + map.merge(key, 3, Integer::sum) + map.putIfAbsent(key + 1, 9);
            default -> {
              list.sort(null);
              yield "peek " + deque.peekFirst() + deque.peekLast() + queue.peek();
            }
          };
      log.append(key).append(' ').append(out).append(" -> ").append(deque).append(queue.size());
      log.append(map).append(list).append(bits).append('\n');
    }
    return log.toString();
  }

  /** Runs the operations for a collection type and seed, and returns one line per operation. */
  public static String run(String kind, int seed) {
    try {
      return switch (kind) {
        case "map" -> fuzzTreeMap(seed);
        case "set" -> fuzzTreeSet(seed);
        default -> fuzzDeque(seed);
      };
    } catch (RuntimeException e) {
      return "threw " + e.getClass().getName();
    }
  }
}
