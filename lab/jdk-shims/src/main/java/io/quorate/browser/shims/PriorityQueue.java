// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.AbstractQueue;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap that breaks ties in the same order as the JDK's. It replaces TeaVM's version, which
 * violates the heap order after a removal.
 */
public final class PriorityQueue<E> extends AbstractQueue<E> {
  private final @Nullable Comparator<? super E> comparator;
  private @Nullable Object[] heap;
  private int size;

  /** Creates an empty queue with natural ordering. */
  public PriorityQueue() {
    this(11, null);
  }

  /** Creates an empty queue with the given initial capacity. */
  public PriorityQueue(int capacity) {
    this(capacity, null);
  }

  /** Creates an empty queue with the given comparator. */
  public PriorityQueue(Comparator<? super E> comparator) {
    this(11, comparator);
  }

  /** Creates an empty queue with the given initial capacity and comparator. */
  public PriorityQueue(int capacity, @Nullable Comparator<? super E> comparator) {
    this.heap = new @Nullable Object[Math.max(1, capacity)];
    this.comparator = comparator;
  }

  /** Creates a queue of the given elements, with natural ordering. */
  public PriorityQueue(Collection<? extends E> elements) {
    this(elements.size() + 1, null);
    addAll(elements);
  }

  @SuppressWarnings("unchecked")
  private E elementAt(int index) {
    return (E) Objects.requireNonNull(heap[index]);
  }

  @SuppressWarnings("unchecked")
  private int compare(E one, E other) {
    return comparator != null
        ? comparator.compare(one, other)
        : ((Comparable<? super E>) one).compareTo(other);
  }

  private void siftUp(int from, E element) {
    int at = from;
    while (at > 0) {
      int parent = (at - 1) >>> 1;
      if (compare(element, elementAt(parent)) >= 0) {
        break;
      }
      heap[at] = heap[parent];
      at = parent;
    }
    heap[at] = element;
  }

  private void siftDown(int from, E element) {
    int at = from;
    while (at < size >>> 1) {
      int child = 2 * at + 1;
      if (child + 1 < size && compare(elementAt(child), elementAt(child + 1)) > 0) {
        child++;
      }
      if (compare(element, elementAt(child)) <= 0) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = element;
  }

  private void removeAt(int index) {
    E moved = elementAt(--size);
    heap[size] = null;
    if (index < size) {
      siftDown(index, moved);
      if (heap[index] == moved) {
        siftUp(index, moved);
      }
    }
  }

  @Override
  public boolean add(E element) {
    return offer(element);
  }

  @Override
  public boolean offer(E element) {
    Objects.requireNonNull(element);
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size + 2);
    }
    siftUp(size++, element);
    return true;
  }

  @Override
  public @Nullable E peek() {
    return size == 0 ? null : elementAt(0);
  }

  @Override
  public @Nullable E poll() {
    if (size == 0) {
      return null;
    }
    E least = elementAt(0);
    removeAt(0);
    return least;
  }

  @Override
  public boolean remove(@Nullable Object element) {
    for (int i = 0; i < size; i++) {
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
        heap[kept++] = element;
      }
    }
    if (kept == size) {
      return false;
    }
    Arrays.fill(heap, kept, size, null);
    size = kept;
    for (int i = (size >>> 1) - 1; i >= 0; i--) {
      siftDown(i, elementAt(i));
    }
    return true;
  }

  @Override
  public void clear() {
    Arrays.fill(heap, 0, size, null);
    size = 0;
  }

  @Override
  public int size() {
    return size;
  }

  /** Returns an iterator over a snapshot of the elements. */
  @Override
  public Iterator<E> iterator() {
    @Nullable Object[] now = Arrays.copyOf(heap, size);
    return new Iterator<>() {
      private int next;

      @Override
      public boolean hasNext() {
        return next < now.length;
      }

      @Override
      @SuppressWarnings("unchecked")
      public E next() {
        return (E) Objects.requireNonNull(now[next++]);
      }

      @Override
      public void remove() {
        for (int i = 0; i < size; i++) {
          if (heap[i] == now[next - 1]) {
            removeAt(i);
            return;
          }
        }
      }
    };
  }
}
