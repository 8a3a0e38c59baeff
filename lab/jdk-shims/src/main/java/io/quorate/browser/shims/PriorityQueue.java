// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.AbstractQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap that breaks ties in the same order as the JDK's. It replaces TeaVM's version, which
 * violates the heap order after a removal.
 */
public final class PriorityQueue<E> extends AbstractQueue<E> {
  private final Comparator<? super E> comparator;
  private final List<E> heap = new ArrayList<>();

  /** Creates an empty queue with natural ordering. */
  @SuppressWarnings("unchecked")
  public PriorityQueue() {
    this((one, other) -> ((Comparable<? super E>) one).compareTo(other));
  }

  /** Creates an empty queue with natural ordering, which grows as needed. */
  public PriorityQueue(int capacity) {
    this();
  }

  /** Creates an empty queue with the given comparator. */
  public PriorityQueue(Comparator<? super E> comparator) {
    this.comparator = comparator;
  }

  private void siftUp(int from, E element) {
    int at = from;
    while (at > 0) {
      int parent = (at - 1) >>> 1;
      if (comparator.compare(element, heap.get(parent)) >= 0) {
        break;
      }
      heap.set(at, heap.get(parent));
      at = parent;
    }
    heap.set(at, element);
  }

  private void siftDown(int from, E element) {
    int at = from;
    while (at < size() >>> 1) {
      int child = 2 * at + 1;
      if (child + 1 < size() && comparator.compare(heap.get(child), heap.get(child + 1)) > 0) {
        child++;
      }
      if (comparator.compare(element, heap.get(child)) <= 0) {
        break;
      }
      heap.set(at, heap.get(child));
      at = child;
    }
    heap.set(at, element);
  }

  private void removeAt(int index) {
    E moved = heap.removeLast();
    if (index < size()) {
      siftDown(index, moved);
      if (heap.get(index) == moved) {
        siftUp(index, moved);
      }
    }
  }

  @Override
  public boolean offer(E element) {
    heap.add(Objects.requireNonNull(element));
    siftUp(size() - 1, element);
    return true;
  }

  @Override
  public @Nullable E peek() {
    return heap.isEmpty() ? null : heap.getFirst();
  }

  @Override
  public @Nullable E poll() {
    E least = peek();
    if (least != null) {
      removeAt(0);
    }
    return least;
  }

  @Override
  public boolean remove(@Nullable Object element) {
    int index = heap.indexOf(element);
    if (index >= 0) {
      removeAt(index);
    }
    return index >= 0;
  }

  @Override
  public boolean removeIf(Predicate<? super E> which) {
    boolean removed = heap.removeIf(which);
    for (int i = (size() >>> 1) - 1; removed && i >= 0; i--) {
      siftDown(i, heap.get(i));
    }
    return removed;
  }

  @Override
  public void clear() {
    heap.clear();
  }

  @Override
  public int size() {
    return heap.size();
  }

  /** Returns an iterator over a snapshot of the elements, which does not support removal. */
  @Override
  public Iterator<E> iterator() {
    return List.copyOf(heap).iterator();
  }
}
