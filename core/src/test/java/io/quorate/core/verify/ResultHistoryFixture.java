// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;

/** Builds a result history from entries whose result hashes are chosen by the test. */
public final class ResultHistoryFixture {
  public final ResultHashHistory history = new ResultHashHistory();

  /** Returns the next entry without applying it. */
  public Entry next(long epoch, int commands) {
    return entry(epoch, history.last().index() + 1, commands);
  }

  Entry entry(long epoch, long firstIndex, int commands) {
    Slab.Writer slab = new Slab.Writer(64);
    for (int i = 0; i < commands; i++) {
      slab.append(CommandKind.PLAIN, 0, 0, 0, new byte[0], 0, 0);
    }
    AppliedPosition last = history.last();
    ChainHash parent = last.hash();
    return Entry.seal(
        slab.frame(), EntryKind.COMMANDS, last.slot() + 1, epoch, firstIndex, commands, 0, parent);
  }

  /** Applies an entry of epoch 1 whose commands have these result hashes. */
  public Entry apply(int... hashes) {
    Entry entry = next(1, hashes.length);
    history.append(entry, hashes, StateDigest.NONE);
    return entry;
  }

  /** Applies an entry and records the given state digest after it. */
  Entry applyWithDigest(int digest, int... hashes) {
    Entry entry = next(1, hashes.length);
    history.append(entry, hashes, new StateDigest(entry.slot(), entry.lastIndex(), digest));
    return entry;
  }

  /**
   * Returns the result hash checkpoint for all entries applied so far, with state machine version
   * 1.
   */
  public ResultHashCheckpoint record() {
    return ResultHashCheckpoint.of(history, history.last(), 1);
  }
}
