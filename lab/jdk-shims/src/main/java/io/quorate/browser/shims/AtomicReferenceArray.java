// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import org.jspecify.annotations.Nullable;

/** A single-threaded replacement for the JDK's {@code AtomicReferenceArray}. */
public class AtomicReferenceArray<E> {
  private final @Nullable Object[] elements;

  /** Creates an array of the given length, filled with nulls. */
  public AtomicReferenceArray(int length) {
    elements = new @Nullable Object[length];
  }

  /** Returns the length of the array. */
  public final int length() {
    return elements.length;
  }

  /** Returns the element at {@code index}. */
  @SuppressWarnings("unchecked")
  public final @Nullable E get(int index) {
    return (E) elements[index];
  }

  /** Sets the element at {@code index}. */
  public final void set(int index, @Nullable E element) {
    elements[index] = element;
  }

  /** Sets the element at {@code index}. */
  public final void lazySet(int index, @Nullable E element) {
    elements[index] = element;
  }

  /** Sets the element at {@code index} and returns its previous value. */
  public final @Nullable E getAndSet(int index, @Nullable E element) {
    E before = get(index);
    elements[index] = element;
    return before;
  }

  /** Sets the element at {@code index} if it is currently {@code expected}. */
  public final boolean compareAndSet(int index, @Nullable E expected, @Nullable E element) {
    boolean same = elements[index] == expected;
    if (same) {
      elements[index] = element;
    }
    return same;
  }
}
