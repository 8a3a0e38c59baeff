// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A state machine that appends each word to a list and returns its position. The word {@code soon}
 * sets a timer that appends {@code rang}, {@code never} sets a one-year timer, and {@code mail}
 * emits an effect.
 */
final class WordListStateMachine implements StateMachine {
  private List<String> words = new ArrayList<>();

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public String name() {
    return "diary";
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String word = text(command);
    words.add(word);
    switch (word) {
      case "soon" -> context.schedule("bell", context.time().plusMillis(200), bytes("rang"));
      case "never" ->
          context.schedule("year", context.time().plusSeconds(365 * 86_400), bytes("year"));
      case "mail" -> context.emit(Effect.of("post", bytes("a letter")));
      default -> {}
    }
    return bytes(Integer.toString(words.size()));
  }

  @Override
  public byte[] query(byte[] query, QueryContext now) {
    return bytes(String.join(" ", words));
  }

  @Override
  public SnapshotSource capture() {
    byte[] state = bytes(String.join(" ", words));
    return out -> out.write(state);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    words = new ArrayList<>(List.of(text(in.readAllBytes()).split(" ")));
    words.remove(""); // An empty snapshot has no words.
  }
}
