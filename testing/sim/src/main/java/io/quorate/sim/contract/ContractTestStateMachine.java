// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A text-based state machine for contract tests, with named counters and a list of words.
 *
 * <ul>
 *   <li>{@code add NAME N} increments a counter and returns its new value.
 *   <li>{@code note WORD} appends a word and returns its position.
 *   <li>{@code publish A,B} publishes each word as an event, and appends them as one word.
 *   <li>{@code fail WORD} appends a word and then throws.
 * </ul>
 *
 * <p>The queries are {@code get NAME} for a counter, {@code diary} for the words separated by
 * spaces, and {@code index} for the index of the last command.
 */
public final class ContractTestStateMachine implements StateMachine {
  private final TreeMap<String, Long> counters = new TreeMap<>();
  private final StringBuilder appendedWords = new StringBuilder();
  private long words;
  private long lastIndex;

  /** Encodes a command or query as UTF-8. */
  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Decodes a result as UTF-8. */
  public static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public String name() {
    return "tally";
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    lastIndex = context.index();
    String[] words = text(command).split(" ", 3);
    return switch (words[0]) {
      case "add" -> bytes("" + counters.merge(words[1], Long.valueOf(words[2]), Long::sum));
      case "note" -> appendWord(words[1]);
      case "publish" -> {
        for (String word : words[1].split(",")) {
          context.publish(bytes(word));
        }
        yield appendWord(words[1]);
      }
      case "fail" -> {
        appendWord(words[1]);
        throw new IllegalStateException("fails on purpose: " + words[1]);
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private byte[] appendWord(String word) {
    appendedWords.append(appendedWords.isEmpty() ? "" : " ").append(word);
    words++;
    return bytes("" + words);
  }

  @Override
  public byte[] query(byte[] query) {
    List<String> words = List.of(text(query).split(" ", 2));
    return switch (words.get(0)) {
      case "get" -> bytes("" + counters.getOrDefault(words.get(1), 0L));
      case "diary" -> bytes(appendedWords.toString());
      case "index" -> bytes("" + lastIndex);
      default -> throw new IllegalArgumentException("unknown query " + words.get(0));
    };
  }

  @Override
  public SnapshotSource capture() {
    StringBuilder state = new StringBuilder();
    state
        .append(lastIndex)
        .append('\n')
        .append(words)
        .append('\n')
        .append(appendedWords)
        .append('\n');
    for (Map.Entry<String, Long> number : counters.entrySet()) {
      state.append(number.getKey()).append(' ').append(number.getValue()).append('\n');
    }
    byte[] bytes = bytes(state.toString());
    return out -> out.write(bytes);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    String[] lines = text(in.readAllBytes()).split("\n", -1);
    lastIndex = Long.parseLong(lines[0]);
    words = Long.parseLong(lines[1]);
    appendedWords.setLength(0);
    appendedWords.append(lines[2]);
    counters.clear();
    for (int i = 3; i < lines.length - 1; i++) {
      int blank = lines[i].indexOf(' ');
      counters.put(lines[i].substring(0, blank), Long.valueOf(lines[i].substring(blank + 1)));
    }
  }
}
