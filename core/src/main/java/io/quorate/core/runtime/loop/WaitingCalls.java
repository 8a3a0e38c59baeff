// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.LoopQueue.AdminCall;
import io.quorate.core.runtime.shared.ReadCall;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads and requests of operators that wait for what the core says of them. By the loop. */
public final class WaitingCalls {
  private record ReadGroup(List<ReadCall> calls, long deadlineNanos) {}

  private final ApplyQueue apply;
  private final Duration readTimeout;
  private final Map<Long, ReadGroup> reads = new LinkedHashMap<>();
  private final Map<Long, AdminCall> admins = new HashMap<>();
  private long nextId = 1;

  public WaitingCalls(ApplyQueue apply, Duration readTimeout) {
    this.apply = apply;
    this.readTimeout = readTimeout;
  }

  /** Keeps reads that are decided together; returns their number. */
  public long add(List<ReadCall> calls) {
    long id = nextId++;
    reads.put(id, new ReadGroup(calls, calls.get(0).deadlineNanos()));
    return id;
  }

  /** Keeps a request; returns its number. */
  public long add(AdminCall call) {
    long id = nextId++;
    admins.put(id, call);
    return id;
  }

  /** The state of a slot is fresh enough for them, until the given time. */
  void answerReads(long readId, long slot, long freshUntilNanos) {
    ReadGroup group = reads.remove(readId);
    if (group != null) { // else it timed out before
      apply.offerReads(group.calls, slot, freshUntilNanos);
    }
  }

  void refuseReads(long readId, Refusal why) {
    ReadGroup group = reads.remove(readId);
    if (group != null) {
      refuse(group.calls, why);
    }
  }

  void answerAdmin(long requestId, long epoch) {
    AdminCall call = admins.remove(requestId);
    if (call != null) {
      call.sink().done(call.tag(), 0, epoch, new byte[0]);
      call.sink().flush();
    }
  }

  void refuseAdmin(long requestId, Refusal why) {
    AdminCall call = admins.remove(requestId);
    if (call != null) {
      refuse(call, why);
    }
  }

  /** Refuses the reads that waited too long; returns when the next one is due. */
  long expireReads(Now now) {
    while (!reads.isEmpty()) {
      Map.Entry<Long, ReadGroup> oldest = reads.entrySet().iterator().next();
      if (oldest.getValue().deadlineNanos > now.monotonicNanos()) {
        return oldest.getValue().deadlineNanos;
      }
      refuseReads(
          oldest.getKey(),
          Refusal.of(
              RefusalCode.NOT_READY,
              "no proof of leadership within " + readTimeout.toMillis() + " ms"));
    }
    return Long.MAX_VALUE;
  }

  /**
   * Ends all calls because the replica stops. The protocol has already started on the admin
   * requests, so the group may still complete them.
   */
  void refuseAll(Refusal why) {
    for (long readId : List.copyOf(reads.keySet())) {
      refuseReads(readId, why);
    }
    for (long requestId : List.copyOf(admins.keySet())) {
      refuseAdmin(requestId, Refusal.of(RefusalCode.INDETERMINATE, why.text()));
    }
  }

  static void refuse(List<ReadCall> calls, Refusal why) {
    for (ReadCall call : calls) {
      call.sink().refused(call.tag(), why);
    }
    for (ReadCall call : calls) {
      call.sink().flush();
    }
  }

  static void refuse(AdminCall call, Refusal why) {
    call.sink().refused(call.tag(), why);
    call.sink().flush();
  }
}
