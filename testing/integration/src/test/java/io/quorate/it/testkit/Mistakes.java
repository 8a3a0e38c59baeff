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

/** What beginners do to a state machine. */
final class Mistakes {
  private Mistakes() {}

  /** Answers depend on the time of day. */
  static final class ReadsTheClock extends Stock {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("done at " + System.currentTimeMillis());
    }
  }

  /** The state depends on the time of day. */
  static final class KeepsTheClock extends Stock {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      // Not a cast, which is negative for 25 days in 50 and would break the invariant instead.
      items.put("last change", Math.floorMod(System.currentTimeMillis(), 1_000_000_000));
      return super.apply(command, context);
    }
  }

  /** Answers depend on a clock that shows another time whenever it is read. */
  static final class ReadsAFineClock extends Stock {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("done at " + System.nanoTime());
    }
  }

  /** Draws for itself. */
  static final class DrawsLots extends Stock {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      items.put("winner", ThreadLocalRandom.current().nextInt(1_000_000));
      return super.apply(command, context);
    }
  }

  /** Counts in a field that all replicas of a process share. */
  static final class SharesAField extends Stock {
    private static int count;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("change number " + ++count);
    }
  }

  /** Lists what it has in the order of identities. */
  static final class ListsByIdentity extends Stock {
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

  /** Lists enum constants in the order of their hash codes, which each JVM draws anew. */
  static final class ListsEnums extends Stock {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      Set<Colour> colours = new HashSet<>(Set.of(Colour.values()));
      return bytes(colours.toString());
    }
  }

  /** Has a field that no snapshot has. */
  static final class ForgetsAField extends Stock {
    private int changes;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      super.apply(command, context);
      return bytes("change number " + ++changes);
    }
  }

  /** Adds what it restores to what it has. */
  static final class KeepsTheOld extends Stock {
    @Override
    public void restore(InputStream in, int version) throws IOException {
      read(in);
    }
  }

  /** Hands out its state instead of a copy. */
  static final class HandsOutItsState extends Stock {
    @Override
    public SnapshotSource capture() {
      return write(items);
    }
  }

  /** Notes who asked. */
  static final class NotesQueries extends Stock {
    @Override
    public byte[] query(byte[] query) {
      items.merge("queries", 1, Integer::sum);
      return super.query(query);
    }
  }

  /** Uses one array for all results. */
  static final class ReusesItsResult extends Stock {
    private final byte[] result = new byte[1];

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      byte[] text = super.apply(command, context);
      result[0] = text[text.length - 1];
      return result;
    }
  }

  /** Writes a hash table as it comes. */
  static final class WritesAHashTable extends Stock {
    WritesAHashTable() {
      items = new HashMap<>();
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      for (int i = 0; i < 99 && items.size() < 90; i++) {
        items.put("item " + i, i);
      }
      items
          .keySet()
          .removeIf(name -> name.length() == 7); // leaves an order that nobody would get anew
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

  /** Lets the last one be taken twice. */
  static final class SellsWhatIsGone extends Stock {
    @Override
    boolean mayTake(int present) {
      return present > -1;
    }
  }
}
