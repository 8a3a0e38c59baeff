// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** The head of a message; its classes are written by {@code src/build/Heads.java}. */
public abstract class Head {
  /** Writes all fields that are not at their defaults, by number. */
  protected abstract void write(HeadWriter out);

  /** As on the wire. */
  public final byte[] toByteArray() {
    HeadWriter out = new HeadWriter();
    write(out);
    return out.bytes();
  }
}
