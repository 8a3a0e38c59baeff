// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** Joins strings with a delimiter, like the JDK's {@code StringJoiner}. */
public final class StringJoiner {
  private final StringBuilder text = new StringBuilder();
  private final String delimiter;
  private final String prefix;
  private final String suffix;
  private boolean hasElements;

  /** Creates an empty joiner with the given delimiter. */
  public StringJoiner(CharSequence delimiter) {
    this(delimiter, "", "");
  }

  /** Creates an empty joiner with the given delimiter, prefix and suffix. */
  public StringJoiner(CharSequence delimiter, CharSequence prefix, CharSequence suffix) {
    this.delimiter = delimiter.toString();
    this.prefix = prefix.toString();
    this.suffix = suffix.toString();
  }

  /** Appends an element. */
  public StringJoiner add(CharSequence next) {
    text.append(hasElements ? delimiter : "").append(next);
    hasElements = true;
    return this;
  }

  /** Returns the length of the joined string. */
  public int length() {
    return toString().length();
  }

  @Override
  public String toString() {
    return prefix + text + suffix;
  }
}
