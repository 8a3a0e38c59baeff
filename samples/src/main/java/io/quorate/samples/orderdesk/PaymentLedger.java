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
final class PaymentLedger {
  /** A ledger line: outcome, idempotency key, order ID and amount. */
  record LedgerEntry(boolean charged, String key, String order, long cents) {
    static LedgerEntry parse(String line) {
      String[] words = line.split(" ");
      return new LedgerEntry(
          words[0].equals("charged"), words[1], words[2], Long.parseLong(words[3]));
    }

    String text() {
      return (charged ? "charged " : "repeated ") + key + " " + order + " " + cents + "\n";
    }
  }

  private final Path file;
  private final Map<String, LedgerEntry> charges = new TreeMap<>();

  private PaymentLedger(Path file) {
    this.file = file;
  }

  static PaymentLedger open(Path file) throws IOException {
    PaymentLedger ledger = new PaymentLedger(file);
    read(file).stream()
        .filter(LedgerEntry::charged)
        .forEach(line -> ledger.charges.put(line.key(), line));
    return ledger;
  }

  static List<LedgerEntry> read(Path file) throws IOException {
    List<LedgerEntry> lines = new ArrayList<>();
    if (Files.exists(file)) {
      Files.readAllLines(file).forEach(line -> lines.add(LedgerEntry.parse(line)));
    }
    return lines;
  }

  /** Charges for an order at most once per key. Repeated calls return the same receipt. */
  synchronized String charge(String key, Order order) throws IOException {
    boolean known = charges.containsKey(key);
    LedgerEntry line = new LedgerEntry(!known, key, order.id(), order.cents());
    Files.writeString(file, line.text(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    if (!known) {
      charges.put(key, line);
    }
    return "receipt for " + key;
  }
}
