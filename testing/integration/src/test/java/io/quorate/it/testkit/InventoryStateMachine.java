// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A correct inventory state machine, whose subclasses each add one bug. The commands are {@code add
 * ITEM} and {@code take ITEM}, and a query returns the count of an item.
 */
class InventoryStateMachine implements StateMachine {
  private static final String[] ITEMS = {"nail", "bolt", "screw", "nut"};

  Map<String, Integer> items = new TreeMap<>();

  static byte[] randomCommand(RandomGenerator random, int client) {
    String verb = random.nextInt(3) == 0 ? "take " : "add ";
    return bytes(verb + ITEMS[random.nextInt(ITEMS.length)]);
  }

  static byte[] randomQuery(RandomGenerator random, int client) {
    return bytes(ITEMS[random.nextInt(ITEMS.length)]);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String[] words = new String(command, StandardCharsets.UTF_8).split(" ");
    int present = items.getOrDefault(words[1], 0);
    if (words[0].equals("take") && !mayTake(present)) {
      return bytes("none left");
    }
    int left = words[0].equals("take") ? present - 1 : present + 1;
    items.put(words[1], left);
    return bytes(words[1] + " " + left);
  }

  boolean mayTake(int present) {
    return present > 0;
  }

  boolean isNeverNegative() {
    return items.values().stream().allMatch(left -> left >= 0);
  }

  @Override
  public byte[] query(byte[] query) {
    return bytes("" + items.getOrDefault(new String(query, StandardCharsets.UTF_8), 0));
  }

  @Override
  public SnapshotSource capture() {
    return write(new TreeMap<>(items));
  }

  static SnapshotSource write(Map<String, Integer> items) {
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(items.size());
      for (Map.Entry<String, Integer> item : items.entrySet()) {
        data.writeUTF(item.getKey());
        data.writeInt(item.getValue());
      }
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    items.clear();
    read(in);
  }

  final void read(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    for (int left = data.readInt(); left > 0; left--) {
      items.put(data.readUTF(), data.readInt());
    }
  }
}
