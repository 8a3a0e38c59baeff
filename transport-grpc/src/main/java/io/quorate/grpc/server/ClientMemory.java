// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.core.runtime.ProcessResource;
import io.quorate.grpc.ByteBudget;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * The memory that remote clients may occupy.
 *
 * @param requests calls that have not been answered
 * @param responses responses that the network has not taken
 * @param results the reserve for results of commands that do not fit into {@code responses}
 * @param unread data that clients may send to connections that have stopped reading
 * @param refusals counts the calls and results that did not fit
 */
record ClientMemory(
    ByteBudget requests,
    ByteBudget responses,
    ByteBudget results,
    ByteBudget unread,
    LongAdder refusals) {
  /** The budgets that all servers in this process share. */
  static final ProcessResource<ClientMemory> PROCESS =
      new ProcessResource<>(owner -> forHeap(owner.heapBytes()));

  /** Shared streams keep unread data in the heap, where it takes 5/8 of its budget at most. */
  static ClientMemory forHeap(long bytes) {
    return new ClientMemory(
        new ByteBudget(bytes / 4),
        new ByteBudget(bytes / 16),
        new ByteBudget(bytes / 4),
        new ByteBudget(bytes / 5),
        new LongAdder());
  }

  /**
   * Returns the budgets of one group. A group that is stuck holds requests but no responses, so
   * responses are shared directly among the connections.
   */
  ClientMemory forGroup() {
    return new ClientMemory(
        requests.newShare(), responses, results, unread.newShare(), new LongAdder());
  }

  Map<String, Long> counters() {
    return Map.of(
        "client_request_bytes",
        requests.used(),
        "client_response_bytes",
        responses.used() + results.used(),
        "client_memory_refusals",
        refusals.sum());
  }
}
