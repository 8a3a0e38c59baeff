// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import io.quorate.api.NodeId;
import io.quorate.core.port.ObjectCounters;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * The object store client of one replica process. Sending, execution and response are separate
 * events. A request is executed at most once, possibly long after its sender timed out or crashed.
 * A crashed process receives no responses.
 */
public final class SimObjectStore implements ObjectStore {
  private static final long MILLI = 1_000_000;
  private static final long LATE_MAX_NANOS = 60_000 * MILLI;

  private final World world;
  private final SimBucket bucket;
  private final NodeId node;
  private final CrashSwitch crashSwitch;
  private final SimRandom random;
  private final ObjectCounters counters = new ObjectCounters();
  private final List<SimRequest> waiting = new ArrayList<>();
  private boolean closed;
  private boolean abandoned;
  private boolean hasResponded;

  SimObjectStore(
      World world, SimBucket bucket, NodeId node, CrashSwitch crashSwitch, SimRandom random) {

    this.world = world;
    this.bucket = bucket;
    this.node = node;
    this.crashSwitch = crashSwitch;

    this.random = random;
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    crashSwitch.call("object request " + request.key());
    if (closed) {
      listener.onDone(new ObjectResult.Unclear("the store is closed"));
      return;
    }
    SimRequest sent = bucket.begin(node, request, result -> complete(request, listener, result));
    waiting.removeIf(SimRequest::answered);
    waiting.add(sent);
    world.after(
        timeoutNanos,
        () -> bucket.respond(sent, new ObjectResult.Unclear("the request timed out")));
    if (!bucket.tryHold(sent)) {
      scheduleRequest(sent, timeoutNanos);
    }
  }

  private void complete(ObjectRequest request, Listener listener, ObjectResult result) {
    if (abandoned) {
      return;
    }
    hasResponded |= !(result instanceof ObjectResult.Unclear);
    counters.count(request, result);
    listener.onDone(result);
  }

  @Override
  public OptionalLong wallNanos() {
    return hasResponded ? OptionalLong.of(bucket.clock().now().wallNanos()) : OptionalLong.empty();
  }

  @Override
  public SortedMap<String, Long> counters() {
    return counters.snapshot();
  }

  @Override
  public void close() {
    closed = true;
    for (SimRequest sent : new ArrayList<>(waiting)) {
      bucket.respond(sent, new ObjectResult.Unclear("the store was closed"));
    }
    waiting.clear();
  }

  /**
   * Drops all further responses, because the replica has crashed. Requests already sent remain in
   * flight.
   */
  public void abandon() {
    closed = true;
    abandoned = true;
  }

  /**
   * Decides, based on the active faults, whether and when the request is executed and its response
   * is delivered.
   */
  private void scheduleRequest(SimRequest sent, long timeoutNanos) {
    StoreFaults faults = bucket.faults();
    long requestNanos = oneWayLatencyNanos() + faults.delayNanos(sent.key());
    long responseNanos = oneWayLatencyNanos();
    if (random.chance(bucket.options().tailRate())) {
      requestNanos += random.exponential(bucket.options().tailMeanNanos());
    }
    if (!faults.isReachableFrom(node)) {
      simulateUnreachable(sent, responseNanos);
    } else if (faults.shouldDropResponse(sent)) {
      executeAfter(requestNanos, sent);
    } else if (!faults.tryAcquirePermit(world.now())) {
      world.coverage().hit("store.503");
      respondAfter(responseNanos, sent, new ObjectResult.Throttled());
      if (sent.mutates() && random.chance(0.02)) {
        world.coverage().hit("store.503 executed");
        executeAfter(requestNanos, sent);
      }
    } else if (random.chance(faults.errorRate())) {
      simulateServerError(sent, requestNanos, responseNanos);
    } else if (sent.mutates() && random.chance(faults.lateRate())) {
      executeAfter(timeoutNanos + random.logBetween(MILLI, LATE_MAX_NANOS), sent);
    } else if (random.chance(faults.lostRate())) {
      if (random.chance(0.5)) {
        world.coverage().hit("store.answer lost");
        executeAfter(requestNanos, sent);
      } else {
        world.coverage().hit("store.request lost");
      }
    } else {
      world.after(
          requestNanos,
          () -> {
            ObjectResult result = bucket.execute(sent);
            respondAfter(responseNanos, sent, result);
          });
    }
  }

  /**
   * Handles an unreachable store. The request fails fast or times out, and may be executed later.
   */
  private void simulateUnreachable(SimRequest sent, long responseNanos) {
    world.coverage().hit("store.unreachable");
    if (random.chance(0.5)) {
      respondAfter(responseNanos, sent, new ObjectResult.Unclear("cannot connect"));
    } else if (sent.mutates() && random.chance(0.2)) {
      executeAfter(random.logBetween(100 * MILLI, LATE_MAX_NANOS), sent);
    }
  }

  private void simulateServerError(SimRequest sent, long requestNanos, long responseNanos) {
    boolean executed = random.chance(0.5);
    world.coverage().hit(executed ? "store.500 executed" : "store.500");
    respondAfter(requestNanos + responseNanos, sent, new ObjectResult.Unclear("500"));
    if (executed) {
      boolean later = random.chance(0.3);
      executeAfter(
          later
              ? requestNanos + responseNanos + random.logBetween(MILLI, 5_000 * MILLI)
              : requestNanos,
          sent);
    }
  }

  private long oneWayLatencyNanos() {
    StoreOptions options = bucket.options();
    return options.leastNanos() / 2 + random.exponential(options.meanNanos());
  }

  private void executeAfter(long nanos, SimRequest sent) {
    sent.dropResponse();
    world.after(nanos, () -> bucket.execute(sent));
  }

  private void respondAfter(long nanos, SimRequest sent, ObjectResult result) {
    world.after(nanos, () -> bucket.respond(sent, result));
  }
}
