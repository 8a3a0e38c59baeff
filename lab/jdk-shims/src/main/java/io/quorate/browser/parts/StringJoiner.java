// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** Texts with something between them. */
public final class StringJoiner {
  private final StringBuilder text = new StringBuilder();
  private final String between;
  private final String before;
  private final String after;
  private boolean some;

  /** Nothing yet. */
  public StringJoiner(CharSequence between) {
    this(between, "", "");
  }

  /** Nothing yet, with something before and after it all. */
  public StringJoiner(CharSequence between, CharSequence before, CharSequence after) {
    this.between = between.toString();
    this.before = before.toString();
    this.after = after.toString();
  }

  /** Adds a text. */
  public StringJoiner add(CharSequence next) {
    text.append(some ? between : "").append(next);
    some = true;
    return this;
  }

  /** Length of it all. */
  public int length() {
    return toString().length();
  }

  @Override
  public String toString() {
    return before + text + after;
  }
}
