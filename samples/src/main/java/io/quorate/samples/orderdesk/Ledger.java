// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The payment provider's ledger file. Each request adds one line, marked {@code charged}, or {@code
 * repeated} if its key was already known.
 */
final class Ledger {
  /** A ledger line: outcome, idempotency key, order ID and amount. */
  record Line(boolean charged, String key, String order, long cents) {
    static Line parse(String line) {
      String[] words = line.split(" ");
      return new Line(words[0].equals("charged"), words[1], words[2], Long.parseLong(words[3]));
    }

    String text() {
      return (charged ? "charged " : "repeated ") + key + " " + order + " " + cents + "\n";
    }
  }

  private final Path file;
  private final Map<String, Line> charges = new TreeMap<>();

  private Ledger(Path file) {
    this.file = file;
  }

  static Ledger open(Path file) throws IOException {
    Ledger ledger = new Ledger(file);
    read(file).stream().filter(Line::charged).forEach(line -> ledger.charges.put(line.key(), line));
    return ledger;
  }

  static List<Line> read(Path file) throws IOException {
    List<Line> lines = new ArrayList<>();
    if (Files.exists(file)) {
      Files.readAllLines(file).forEach(line -> lines.add(Line.parse(line)));
    }
    return lines;
  }

  /** Charges for an order at most once per key. Repeated calls return the same receipt. */
  synchronized String charge(String key, Order order) throws IOException {
    boolean known = charges.containsKey(key);
    Line line = new Line(!known, key, order.id(), order.cents());
    Files.writeString(file, line.text(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    if (!known) {
      charges.put(key, line);
    }
    return "receipt for " + key;
  }
}
