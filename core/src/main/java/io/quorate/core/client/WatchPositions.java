// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.Receipt;
import io.quorate.core.group.GroupHistory;

/**
 * Infers the history from which the application has a watch position. The client may move to a
 * restored group at any time, but the application learns positions there only from a read, a watch
 * or a receipt. Thread-safe.
 */
final class WatchPositions {
  private final GatewayDirectory directory;
  private volatile GroupHistory current = GroupHistory.UNKNOWN;

  /** The history of the latest read or watch. */
  private volatile GroupHistory seen = GroupHistory.UNKNOWN;

  // The indexes of the receipts from the current history, while it differs from the one seen.
  private long firstReceipt = Long.MAX_VALUE;
  private long lastReceipt;

  WatchPositions(GatewayDirectory directory) {
    this.directory = directory;
  }

  /** Records the history whose replicas serve the client. Returns true if it has changed. */
  synchronized boolean moveTo(GroupHistory history) {
    boolean changed = differ(history, current);
    if (changed) {
      current = history;
      firstReceipt = Long.MAX_VALUE;
      lastReceipt = 0;
    }
    if (!seen.id().isKnown()) {
      seen = history;
    }
    return changed;
  }

  void onSeen(GroupHistory history) {
    if (differ(history, seen)) {
      seen = history;
    }
  }

  /** Records a read, and returns its result. */
  byte[] onRead(Receipt response) {
    directory.onSeen(response.index());
    onSeen(current);
    return response.result();
  }

  /** Records a command's receipt, and returns it. */
  Receipt onReceipt(Receipt receipt) {
    directory.onSeen(receipt.index());
    if (differ(current, seen)) {
      synchronized (this) {
        firstReceipt = Math.min(firstReceipt, receipt.index());
        lastReceipt = Math.max(lastReceipt, receipt.index());
      }
    }
    return receipt;
  }

  synchronized GroupHistory historyOf(long index) {
    return index >= firstReceipt && index <= lastReceipt + 1 ? current : seen;
  }

  private static boolean differ(GroupHistory one, GroupHistory other) {
    return one.id().value() != other.id().value();
  }
}
