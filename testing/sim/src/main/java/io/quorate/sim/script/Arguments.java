// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import io.quorate.sim.cluster.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The words of a step that have not been consumed yet. */
final class Arguments {

  private final List<String> words;
  private final Expressions expressions;

  Arguments(List<String> words, Expressions expressions) {
    this.words = new ArrayList<>(words);
    this.expressions = expressions;
  }

  boolean isEmpty() {
    return words.isEmpty();
  }

  /** Consumes a keyword at any position, and returns true if it was present. */
  boolean flag(String keyword) {
    return words.remove(keyword);
  }

  /** Consumes a keyword at any position, and returns the word after it. */
  Optional<Arguments> option(String keyword) {
    int at = words.indexOf(keyword);
    return flag(keyword)
        ? Optional.of(new Arguments(List.of(words.remove(at)), expressions))
        : Optional.empty();
  }

  String word() {
    return words.removeFirst();
  }

  List<String> rest() {
    List<String> rest = List.copyOf(words);
    words.clear();
    return rest;
  }

  Object value() {
    return expressions.evaluate(List.of(word()));
  }

  int number() {
    return Math.toIntExact((Long) value());
  }

  Duration duration() {
    return (Duration) value();
  }

  SimNode node() {
    return (SimNode) value();
  }

  <T> List<T> list(Class<T> type) {
    return Expressions.elements(value()).stream().map(type::cast).toList();
  }

  List<SimNode> nodes() {
    return list(SimNode.class);
  }

  /** Returns the number of a client such as {@code c2}. */
  int client() {
    return Integer.parseInt(((String) value()).substring(1));
  }
}
