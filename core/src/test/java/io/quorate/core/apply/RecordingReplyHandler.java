// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.OpenSessionCommand;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Records an applier's replies, one line per command, and checks that they arrive in order. */
final class RecordingReplyHandler implements Applier.ReplyHandler {
  final List<String> lines = new ArrayList<>();
  private int next;

  void begin() {
    next = 0;
  }

  @Override
  public void onResult(int ordinal, long index, long epoch, byte[] result) {
    expect(ordinal);
    lines.add(index + "@" + epoch + " " + new String(result, StandardCharsets.ISO_8859_1));
  }

  @Override
  public void onRejected(int ordinal, Refusal refusal) {
    expect(ordinal);
    lines.add(refusal.code() + " " + refusal.text());
  }

  /** Returns the result of opening a session, as it appears in {@link #lines}. */
  static String opened(long session, long ttlNanos) {
    byte[] result = OpenSessionCommand.encodeResult(session, ttlNanos);
    return new String(result, StandardCharsets.ISO_8859_1);
  }

  String last() {
    return lines.get(lines.size() - 1);
  }

  private void expect(int ordinal) {
    if (ordinal != next++) {
      throw new AssertionError("expected reply " + (next - 1) + ", got reply " + ordinal);
    }
  }
}
