// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import java.util.Locale;

/**
 * Suggests a replacement for an unknown fault, because a list of all faults is too long to read.
 */
final class FaultHint {
  private static final int TYPOS_MAX = 2;

  private FaultHint() {}

  static String of(String word) {
    String hint = "use crash, pause, isolate, partition, cut, heal or another keyword of FaultKind";
    int least = TYPOS_MAX + 1;
    for (FaultKind kind : FaultKind.values()) {
      int typos = editDistance(word.toLowerCase(Locale.ROOT), kind.word());
      if (typos < least) {
        least = typos;
        hint = "did you mean " + kind.word() + "?";
      }
    }
    return hint;
  }

  private static int editDistance(String from, String to) {
    int[][] edits = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
        } else {
          int replaced = edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
          edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        }
      }
    }
    return edits[from.length()][to.length()];
  }
}
