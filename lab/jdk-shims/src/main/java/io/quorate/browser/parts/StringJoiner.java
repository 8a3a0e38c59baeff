// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** Joins strings with a delimiter, like the JDK's {@code StringJoiner}. */
public final class StringJoiner {
  private final StringBuilder text = new StringBuilder();
  private final String between;
  private final String before;
  private final String after;
  private boolean some;

  /** Creates an empty joiner with the given delimiter. */
  public StringJoiner(CharSequence between) {
    this(between, "", "");
  }

  /** Creates an empty joiner with the given delimiter, prefix and suffix. */
  public StringJoiner(CharSequence between, CharSequence before, CharSequence after) {
    this.between = between.toString();
    this.before = before.toString();
    this.after = after.toString();
  }

  /** Appends an element. */
  public StringJoiner add(CharSequence next) {
    text.append(some ? between : "").append(next);
    some = true;
    return this;
  }

  /** Returns the length of the joined string. */
  public int length() {
    return toString().length();
  }

  @Override
  public String toString() {
    return before + text + after;
  }
}
