// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.Arrays;

/**
 * Searches for a linearization of one key's operations, using the Wing and Gong algorithm with
 * Lowe's cache of visited configurations. The search is depth-first over a linked list of
 * invocations and completions, from which placed (linearized) operations are removed.
 *
 * <p>These rules keep the search small. Each pruning rule follows from an exchange argument.
 *
 * <ul>
 *   <li>A read that matches the current state is placed immediately, with no alternatives tried,
 *       because any valid order can move it to the front. This does not apply to a write that
 *       leaves the current state unchanged, which may be needed later.
 *   <li>An indeterminate operation is placed only if it changes the state, and only directly before
 *       an operation that it affects. Otherwise it is skipped and remains available.
 *   <li>Of two identical operations, the one that must be placed earlier goes first.
 *   <li>Candidates are tried in log index order if known, otherwise in completion order. This is
 *       only a heuristic.
 * </ul>
 */
final class LinearizationSearch {
  /** The result of a search. */
  enum SearchResult {
    ORDER,
    NO_ORDER,
    NOTHING_WITHIN_LIMITS
  }

  /**
   * A partial linearization.
   *
   * @param placedCount the number of operations placed
   * @param state the state after them
   * @param placedLast the last few placed operations
   * @param waiting the first unplaced operations, in invocation order
   */
  record SearchProgress(int placedCount, int state, int[] placedLast, int[] waiting) {}

  private static final int PLACED_SHOWN_MAX = 8;
  private static final int WAITING_SHOWN_MAX = 64;
  private static final int HEAD = 0;
  private static final int NONE = -1;

  private final TransitionTable<?> transitions;
  private final int count;
  private final int[] symbol;
  private final int[] rank;
  private final int[] callNode;
  private final int[] endNode;
  private final int[] previousIdentical;

  /**
   * The event of each list node, encoded as {@code 2 * i} for the invocation of operation {@code i}
   * and {@code 2 * i + 1} for its completion. Node 0 is the head and the last node is the tail.
   */
  private final int[] nodeEvent;

  private final int[] next;
  private final int[] prev;
  private final boolean[] placed;
  private final VisitedStateSet visited = new VisitedStateSet();

  private final int[] stackOperation;
  private final int[] stackState;
  private final boolean[] stackForced;
  private final int[] stackPriority;
  private int depth;

  private int state;
  private long hashFirst;
  private long hashSecond;
  private int determinateLeft;
  private long stepsDone;
  private int chosenPriority;

  /**
   * The priority of the last candidate that was tried, or {@code NONE} to start with the first
   * candidate.
   */
  private int after = NONE;

  private SearchProgress best = new SearchProgress(0, 0, new int[0], new int[0]);
  private int bestDeterminateLeft = Integer.MAX_VALUE;

  /**
   * Creates a search over operations 0 to {@code symbol.length - 1}.
   *
   * @param symbol each operation's symbol in the transition table
   * @param rank distinct ranks that determine the order in which candidates are tried
   * @param events the events in order, encoded as {@code 2 * i} for the invocation of operation
   *     {@code i} and {@code 2 * i + 1} for its completion. Operations with no completion are
   *     indeterminate
   */
  LinearizationSearch(TransitionTable<?> transitions, int[] symbol, int[] rank, int[] events) {
    this.transitions = transitions;
    this.count = symbol.length;
    this.symbol = symbol;
    this.rank = rank;
    callNode = new int[count];
    endNode = new int[count];
    previousIdentical = new int[count];
    placed = new boolean[count];
    stackOperation = new int[count];
    stackState = new int[count];
    stackForced = new boolean[count];
    stackPriority = new int[count];
    int nodes = events.length + 2;
    nodeEvent = new int[nodes];
    next = new int[nodes];
    prev = new int[nodes];
    Arrays.fill(endNode, NONE);
    for (int node = 0; node < nodes; node++) {
      next[node] = node + 1;
      prev[node] = node - 1;
    }
    // The tail is a sentinel. It acts as the completion of an operation that is never linearized.
    nodeEvent[nodes - 1] = 1;
    for (int i = 0; i < events.length; i++) {
      nodeEvent[i + 1] = events[i];
      int operation = events[i] >> 1;
      if ((events[i] & 1) == 0) {
        callNode[operation] = i + 1;
      } else {
        endNode[operation] = i + 1;
        determinateLeft++;
      }
    }
    linkIdenticalOperations(events);
  }

  /**
   * Links each operation to the previous identical operation. Completed operations are linked in
   * completion order, and indeterminate ones in invocation order.
   */
  private void linkIdenticalOperations(int[] events) {
    Arrays.fill(previousIdentical, NONE);
    int[] lastEnded = new int[transitions.symbolCount()];
    int[] lastOpen = new int[transitions.symbolCount()];
    Arrays.fill(lastEnded, NONE);
    Arrays.fill(lastOpen, NONE);
    for (int event : events) {
      int operation = event >> 1;
      boolean open = endNode[operation] == NONE;
      if ((event & 1) == 0 && open) {
        previousIdentical[operation] = lastOpen[symbol[operation]];
        lastOpen[symbol[operation]] = operation;
      } else if ((event & 1) == 1) {
        previousIdentical[operation] = lastEnded[symbol[operation]];
        lastEnded[symbol[operation]] = operation;
      }
    }
  }

  /**
   * Searches until a linearization is found or ruled out, or a limit is reached. Another call
   * resumes the search.
   *
   * @param stepsMax the limit on the total steps of all calls
   */
  SearchResult run(long stepsMax, long deadlineNanos) {
    while (determinateLeft > 0) {
      if (stepsDone >= stepsMax
          || (stepsDone & 0x3FFF) == 0x3FFF && isPastDeadline(deadlineNanos)) {
        return SearchResult.NOTHING_WITHIN_LIMITS;
      }
      stepsDone++;
      if (after == NONE) {
        placeReads();
        if (determinateLeft == 0) {
          break;
        }
      }
      int candidate = nextCandidate(after);
      if (candidate != NONE) {
        place(candidate, transitions.next(state, symbol[candidate]), false);
        after = NONE;
      } else {
        recordProgress();
        if (!backtrack()) {
          return SearchResult.NO_ORDER;
        }
        after = stackPriority[depth];
      }
    }
    recordProgress();
    return SearchResult.ORDER;
  }

  long stepsDone() {
    return stepsDone;
  }

  /**
   * Returns the best partial linearization found, which is the one that omits the fewest operations
   * with a known outcome.
   */
  SearchProgress best() {
    return best;
  }

  private static boolean isPastDeadline(long deadlineNanos) {
    return System.nanoTime() - deadlineNanos > 0;
  }

  /** Linearizes all reads that are eligible to go next and that match the current state. */
  private void placeReads() {
    int node = next[HEAD];
    while ((nodeEvent[node] & 1) == 0) {
      int operation = nodeEvent[node] >> 1;
      node = next[node];
      if (transitions.isRead(symbol[operation])
          && transitions.next(state, symbol[operation]) == state) {
        if (node == endNode[operation]) {
          node = next[node];
        }
        place(operation, state, true);
      }
    }
  }

  /**
   * Returns the next operation to try, or {@code NONE} if there is none. Candidates are tried in
   * ascending order of priority value, starting above {@code after}, and are skipped if they lead
   * to a search state that was already visited. Candidates that unblock the result of {@link
   * #blockedOperation} come first.
   */
  private int nextCandidate(int after) {
    int above = after;
    int spare = lastPlacedIsIndeterminate() ? stackState[depth - 1] : NONE;
    int urgent = blockedOperation();
    while (true) {
      int best = NONE;
      int bestPriority = Integer.MAX_VALUE;
      int node = next[HEAD];
      while ((nodeEvent[node] & 1) == 0) {
        int operation = nodeEvent[node] >> 1;
        int priority = priority(operation, urgent);
        if (priority > above && priority < bestPriority && isUseful(operation, spare)) {
          best = operation;
          bestPriority = priority;
        }
        node = next[node];
      }
      if (best == NONE || addConfiguration(best)) {
        chosenPriority = bestPriority;
        return best;
      }
      above = bestPriority;
    }
  }

  /**
   * Finds the completed operation that is expected to be linearized next. Returns it if its
   * response is impossible in the current state, and {@code NONE} otherwise.
   */
  private int blockedOperation() {
    int urgent = NONE;
    int node = next[HEAD];
    while ((nodeEvent[node] & 1) == 0) {
      int operation = nodeEvent[node] >> 1;
      if (endNode[operation] != NONE && (urgent == NONE || rank[operation] < rank[urgent])) {
        urgent = operation;
      }
      node = next[node];
    }
    boolean fits =
        urgent != NONE && transitions.next(state, symbol[urgent]) != TransitionTable.IMPOSSIBLE;
    return fits ? NONE : urgent;
  }

  private int priority(int operation, int urgent) {
    if (urgent != NONE) {
      int after = transitions.next(state, symbol[operation]);
      if (after != TransitionTable.IMPOSSIBLE
          && transitions.next(after, symbol[urgent]) != TransitionTable.IMPOSSIBLE) {
        return rank[operation];
      }
    }
    return count + rank[operation];
  }

  private boolean isUseful(int operation, int stateWithoutOpen) {
    int after = transitions.next(state, symbol[operation]);
    if (after == TransitionTable.IMPOSSIBLE) {
      return false;
    }
    boolean open = endNode[operation] == NONE;
    if (open && after == state) {
      return false;
    }
    int identical = previousIdentical[operation];
    if (identical != NONE && !placed[identical] && callNode[identical] < callNode[operation]) {
      return false;
    }
    return stateWithoutOpen == NONE
        || transitions.next(stateWithoutOpen, symbol[operation]) != after;
  }

  private boolean addConfiguration(int operation) {
    int after = transitions.next(state, symbol[operation]);
    // Pruning after an indeterminate operation depends on the preceding state, so include that
    // state in the cache key.
    long context = endNode[operation] == NONE ? state + 1L : 0;
    long stateMix = mix(after * 0x1_0000_0001L + 0x5851F42D4C957F2DL * context + 1);
    return visited.add(
        hashFirst ^ mix(2L * operation + 1) ^ stateMix,
        hashSecond ^ mix(~(2L * operation + 1)) ^ mix(~stateMix));
  }

  private boolean lastPlacedIsIndeterminate() {
    return depth > 0 && endNode[stackOperation[depth - 1]] == NONE;
  }

  private void place(int operation, int after, boolean forced) {
    stackOperation[depth] = operation;
    stackState[depth] = state;
    stackForced[depth] = forced;
    stackPriority[depth] = chosenPriority;
    depth++;
    placed[operation] = true;
    toggleHash(operation);
    state = after;
    unlink(callNode[operation]);
    if (endNode[operation] != NONE) {
      unlink(endNode[operation]);
      determinateLeft--;
    }
  }

  /**
   * Backtracks to the most recent choice point and undoes that choice. Returns false if there is
   * none.
   */
  private boolean backtrack() {
    while (depth > 0) {
      depth--;
      int operation = stackOperation[depth];
      placed[operation] = false;
      toggleHash(operation);
      state = stackState[depth];
      if (endNode[operation] != NONE) {
        relink(endNode[operation]);
        determinateLeft++;
      }
      relink(callNode[operation]);
      if (!stackForced[depth]) {
        return true;
      }
    }
    return false;
  }

  private void recordProgress() {
    if (determinateLeft < bestDeterminateLeft) {
      bestDeterminateLeft = determinateLeft;
      int[] last = Arrays.copyOfRange(stackOperation, Math.max(0, depth - PLACED_SHOWN_MAX), depth);
      int[] waiting = new int[WAITING_SHOWN_MAX];
      int found = 0;
      for (int node = next[HEAD]; node < next.length - 1 && found < waiting.length; ) {
        if ((nodeEvent[node] & 1) == 0) {
          waiting[found] = nodeEvent[node] >> 1;
          found++;
        }
        node = next[node];
      }
      best = new SearchProgress(depth, state, last, Arrays.copyOf(waiting, found));
    }
  }

  private void toggleHash(int operation) {
    hashFirst ^= mix(2L * operation + 1);
    hashSecond ^= mix(~(2L * operation + 1));
  }

  private void unlink(int node) {
    next[prev[node]] = next[node];
    prev[next[node]] = prev[node];
  }

  private void relink(int node) {
    next[prev[node]] = node;
    prev[next[node]] = node;
  }

  private static long mix(long value) {
    long z = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
    z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
    return z ^ z >>> 31;
  }
}
