// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.Collection;
import java.util.LinkedList;

/** Replaces TeaVM's {@code ArrayDeque}, whose iterator breaks on removal. */
public final class ArrayDeque<E> extends LinkedList<E> {
  private static final long serialVersionUID = 1L;

  /** Creates an empty deque. */
  public ArrayDeque() {}

  /** Creates an empty deque. A linked list needs no capacity. */
  public ArrayDeque(int capacity) {}

  /** Creates a deque that contains the given elements. */
  public ArrayDeque(Collection<? extends E> elements) {
    super(elements);
  }
}
