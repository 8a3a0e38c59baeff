// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Records each command with its index, and interprets it. {@code in 5 s name command} sets a timer,
 * {@code cancel name} cancels it, {@code do type key payload} emits an effect, and {@code publish a
 * b} publishes two events. {@code fail …} runs the rest of the command and then throws. Semicolons
 * separate several steps.
 */
final class RecordingStateMachine implements StateMachine {
  private final List<String> lines = new ArrayList<>();

  List<String> lines() {
    return lines;
  }

  /** Returns the applied commands without their indexes. */
  List<String> commands() {
    return lines.stream().map(line -> line.substring(line.indexOf(' ') + 1)).toList();
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String text = new String(command, StandardCharsets.UTF_8);
    lines.add(context.index() + " " + text);
    boolean fails = text.startsWith("fail ");
    String answer = "";
    for (String step : (fails ? text.substring(5) : text).split("; ", -1)) {
      answer = run(step.split(" ", 5), context);
    }
    if (fails) {
      throw new IllegalStateException("injected failure");
    }
    return bytes(answer);
  }

  private static String run(String[] words, ApplyContext context) {
    String answer = "";
    switch (words[0]) {
      case "in" ->
          context.schedule(
              words[3],
              context.time().plus(Duration.ofSeconds(Long.parseLong(words[1]))),
              bytes(words[4]));
      case "cut" -> context.schedule(words[1].substring(0, 1), context.time(), bytes(words[2]));
      case "cancel" -> answer = Boolean.toString(context.cancel(words[1]));
      case "do" ->
          context.emit(Effect.of(words[1], words[2].equals("-") ? "" : words[2], bytes(words[3])));
      case "publish" -> {
        for (int i = 1; i < words.length; i++) {
          context.publish(bytes(words[i]));
        }
      }
      default -> {}
    }
    return answer;
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    return bytes(context.index() + " " + context.time());
  }

  @Override
  public SnapshotSource capture() {
    byte[] all = bytes(String.join("\n", lines));
    return out -> out.write(all);
  }

  @Override
  public void restore(InputStream in, int version) throws java.io.IOException {
    lines.clear();
    new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(lines::add);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
