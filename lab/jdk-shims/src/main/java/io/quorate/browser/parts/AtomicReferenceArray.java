// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import org.jspecify.annotations.Nullable;

/** An array. */
public class AtomicReferenceArray<E> {
  private final @Nullable Object[] elements;

  /** So many empty places. */
  public AtomicReferenceArray(int length) {
    elements = new @Nullable Object[length];
  }

  /** Number of places. */
  public final int length() {
    return elements.length;
  }

  /** What is in a place. */
  @SuppressWarnings("unchecked")
  public final @Nullable E get(int index) {
    return (E) elements[index];
  }

  /** Puts something into a place. */
  public final void set(int index, @Nullable E element) {
    elements[index] = element;
  }

  /** The same. */
  public final void lazySet(int index, @Nullable E element) {
    elements[index] = element;
  }

  /** Puts something into a place; gives what was there. */
  public final @Nullable E getAndSet(int index, @Nullable E element) {
    E before = get(index);
    elements[index] = element;
    return before;
  }

  /** Puts something into a place if it has what is expected. */
  public final boolean compareAndSet(int index, @Nullable E expected, @Nullable E element) {
    boolean same = elements[index] == expected;
    if (same) {
      elements[index] = element;
    }
    return same;
  }
}
