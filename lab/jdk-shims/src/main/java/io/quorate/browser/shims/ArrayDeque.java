// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A ring buffer deque. It replaces TeaVM's version, whose iterator breaks on removal. */
public final class ArrayDeque<E> extends AbstractCollection<E> implements Deque<E> {
  private @Nullable Object[] ring;
  private int first;
  private int size;

  /** Creates an empty deque. */
  public ArrayDeque() {
    this(16);
  }

  /** Creates an empty deque with the given initial capacity. */
  public ArrayDeque(int capacity) {
    ring = new @Nullable Object[Math.max(1, capacity)];
  }

  /** Creates a deque that contains the given elements. */
  public ArrayDeque(Collection<? extends E> elements) {
    this(elements.size() + 1);
    addAll(elements);
  }

  private int physicalIndex(int index) {
    int at = first + index;
    return at < ring.length ? at : at - ring.length;
  }

  @SuppressWarnings("unchecked")
  private E elementAt(int index) {
    return (E) Objects.requireNonNull(ring[physicalIndex(index)]);
  }

  private void ensureCapacity() {
    if (size == ring.length) {
      @Nullable Object[] larger = new @Nullable Object[2 * size + 2];
      for (int i = 0; i < size; i++) {
        larger[i] = ring[physicalIndex(i)];
      }
      ring = larger;
      first = 0;
    }
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void addFirst(E element) {
    Objects.requireNonNull(element);
    ensureCapacity();
    first = first == 0 ? ring.length - 1 : first - 1;
    ring[first] = element;
    size++;
  }

  @Override
  public void addLast(E element) {
    Objects.requireNonNull(element);
    ensureCapacity();
    ring[physicalIndex(size)] = element;
    size++;
  }

  private void removeAt(int index) {
    for (int i = index; i < size - 1; i++) {
      ring[physicalIndex(i)] = ring[physicalIndex(i + 1)];
    }
    ring[physicalIndex(--size)] = null;
  }

  @Override
  public @Nullable E pollFirst() {
    if (size == 0) {
      return null;
    }
    E element = elementAt(0);
    ring[first] = null;
    first = physicalIndex(1);
    size--;
    return element;
  }

  @Override
  public @Nullable E pollLast() {
    if (size == 0) {
      return null;
    }
    E element = elementAt(size - 1);
    ring[physicalIndex(--size)] = null;
    return element;
  }

  @Override
  public @Nullable E peekFirst() {
    return size == 0 ? null : elementAt(0);
  }

  @Override
  public @Nullable E peekLast() {
    return size == 0 ? null : elementAt(size - 1);
  }

  private static <T> T requireElement(@Nullable T element) {
    if (element == null) {
      throw new NoSuchElementException();
    }
    return element;
  }

  @Override
  public boolean add(E element) {
    addLast(element);
    return true;
  }

  @Override
  public boolean offer(E element) {
    return add(element);
  }

  @Override
  public boolean offerFirst(E element) {
    addFirst(element);
    return true;
  }

  @Override
  public boolean offerLast(E element) {
    return add(element);
  }

  @Override
  public void push(E element) {
    addFirst(element);
  }

  @Override
  public E pop() {
    return removeFirst();
  }

  @Override
  public E remove() {
    return removeFirst();
  }

  @Override
  public E element() {
    return getFirst();
  }

  @Override
  public @Nullable E poll() {
    return pollFirst();
  }

  @Override
  public @Nullable E peek() {
    return peekFirst();
  }

  @Override
  public E removeFirst() {
    return requireElement(pollFirst());
  }

  @Override
  public E removeLast() {
    return requireElement(pollLast());
  }

  @Override
  public E getFirst() {
    return requireElement(peekFirst());
  }

  @Override
  public E getLast() {
    return requireElement(peekLast());
  }

  @Override
  public boolean remove(@Nullable Object element) {
    return removeFirstOccurrence(element);
  }

  @Override
  public boolean removeFirstOccurrence(@Nullable Object element) {
    for (int i = 0; i < size; i++) {
      if (elementAt(i).equals(element)) {
        removeAt(i);
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean removeLastOccurrence(@Nullable Object element) {
    for (int i = size - 1; i >= 0; i--) {
      if (elementAt(i).equals(element)) {
        removeAt(i);
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean removeIf(Predicate<? super E> which) {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      E element = elementAt(i);
      if (!which.test(element)) {
        ring[physicalIndex(kept++)] = element;
      }
    }
    boolean some = kept < size;
    while (size > kept) {
      ring[physicalIndex(--size)] = null;
    }
    return some;
  }

  @Override
  public void clear() {
    while (size > 0) {
      ring[physicalIndex(--size)] = null;
    }
  }

  @Override
  public Iterator<E> iterator() {
    return new DequeIterator(false);
  }

  @Override
  public Iterator<E> descendingIterator() {
    return new DequeIterator(true);
  }

  private final class DequeIterator implements Iterator<E> {
    private final boolean descending;
    private int next;
    private int last = -1;

    DequeIterator(boolean descending) {
      this.descending = descending;
      this.next = descending ? size - 1 : 0;
    }

    @Override
    public boolean hasNext() {
      return descending ? next >= 0 : next < size;
    }

    @Override
    public E next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      last = next;
      next += descending ? -1 : 1;
      return elementAt(last);
    }

    @Override
    public void remove() {
      if (last < 0) {
        throw new IllegalStateException();
      }
      removeAt(last);
      next -= descending ? 0 : 1;
      last = -1;
    }
  }
}
