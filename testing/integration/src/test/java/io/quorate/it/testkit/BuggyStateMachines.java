// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** State machines that each contain one common bug. */
final class BuggyStateMachines {
  private BuggyStateMachines() {}

  /** Returns results that depend on the wall clock. */
  static final class WallClockInResult extends InventoryStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("done at " + System.currentTimeMillis());
    }
  }

  /** Stores the wall clock time in its state. */
  static final class WallClockInState extends InventoryStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      // Use floorMod to keep the value non-negative. A negative value would fail the stock
      // invariant instead of exposing the clock dependency.
      items.put("last change", Math.floorMod(System.currentTimeMillis(), 1_000_000_000));
      return super.apply(command, context);
    }
  }

  /** Returns results that depend on {@code System.nanoTime()}, which differs on every call. */
  static final class NanoTimeInResult extends InventoryStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("done at " + System.nanoTime());
    }
  }

  /** Stores an unseeded random number in its state. */
  static final class UnseededRandom extends InventoryStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      items.put("winner", ThreadLocalRandom.current().nextInt(1_000_000));
      return super.apply(command, context);
    }
  }

  /** Keeps a counter in a static field, which all replicas in a process share. */
  static final class StaticCounter extends InventoryStateMachine {
    private static int count;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("change number " + ++count);
    }
  }

  /** Returns results that depend on identity hash order. */
  static final class IdentityHashOrder extends InventoryStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      Map<Object, String> all = new IdentityHashMap<>();
      for (String name : "a b c d e f g h i j k l".split(" ")) {
        all.put(new Object(), name);
      }
      return bytes(String.join(",", all.values()));
    }
  }

  enum Colour {
    RED,
    GREEN,
    BLUE,
    WHITE,
    BLACK,
    GREY
  }

  /** Returns enum constants in hash order, which differs between JVMs. */
  static final class EnumHashOrder extends InventoryStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      Set<Colour> colours = new HashSet<>(Set.of(Colour.values()));
      return bytes(colours.toString());
    }
  }

  /** Omits a field from its snapshots. */
  static final class IncompleteSnapshot extends InventoryStateMachine {
    private int changes;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("change number " + ++changes);
    }
  }

  /** Restores a snapshot without clearing the existing state. */
  static final class RestoreWithoutClear extends InventoryStateMachine {
    @Override
    public void restore(InputStream in, int version) throws IOException {
      read(in);
    }
  }

  /** Captures its live state for a snapshot instead of a copy. */
  static final class SnapshotWithoutCopy extends InventoryStateMachine {
    @Override
    public SnapshotSource capture() {
      return write(items);
    }
  }

  /** Modifies its state in a query. */
  static final class MutatingQuery extends InventoryStateMachine {
    @Override
    public byte[] query(byte[] query) {
      items.merge("queries", 1, Integer::sum);
      return super.query(query);
    }
  }

  /** Reuses the same byte array for every result. */
  static final class ReusedResultBuffer extends InventoryStateMachine {
    private final byte[] result = new byte[1];

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      byte[] text = super.apply(command, context);
      result[0] = text[text.length - 1];
      return result;
    }
  }

  /** Writes snapshots in the iteration order of a hash map. */
  static final class HashOrderSnapshot extends InventoryStateMachine {
    HashOrderSnapshot() {
      items = new HashMap<>();
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      for (int i = 0; i < 99 && items.size() < 90; i++) {
        items.put("item " + i, i);
      }
      // Removing keys does not shrink the hash table. A restored map has a smaller table, and
      // therefore a different iteration order.
      items.keySet().removeIf(name -> name.length() == 7);
      return super.apply(command, context);
    }

    @Override
    public SnapshotSource capture() {
      return write(new LinkedHashMap<>(items));
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      items = new HashMap<>(2);
      read(in);
    }
  }

  /** Allows the stock to become negative. */
  static final class NegativeStock extends InventoryStateMachine {
    @Override
    boolean mayTake(int present) {
      return present > -1;
    }
  }
}
