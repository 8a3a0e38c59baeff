// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Randomly chooses the latency and fault for each request. Thread-safe. */
final class FaultSampler {
  private static final long SLOW_LIST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LatencyModel latency;
  private FaultConfig faults;
  private final SplittableRandom random;

  FaultSampler(LatencyModel latency, FaultConfig faults) {
    this.latency = latency;
    this.faults = faults;
    random = new SplittableRandom(faults.seed());
  }

  /** A fault to inject into a request. */
  enum Fault {
    NONE,
    THROTTLED,
    CONFLICT,
    ERROR_EXECUTED,
    ERROR_NOT_EXECUTED,
    LOST,
    LATE
  }

  /** The fault to inject into one request, and the delays to add before and after its execution. */
  record SampledFault(Fault fault, long nanosBefore, long nanosAfter, long lateNanos) {}

  /** Sets the fault probabilities for subsequent requests. */
  synchronized void setFaults(FaultConfig other) {
    faults = other;
  }

  synchronized SampledFault sample(S3Request request) {
    long nanos = latency.sampleNanos(request.isWrite(), random);
    if (request.isListing() && random.nextDouble() < faults.slowLists()) {
      nanos += SLOW_LIST_NANOS;
    }
    long before = (long) (nanos * random.nextDouble());
    long lateNanos = TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(faults.lateMillisMax()));
    return new SampledFault(sampleFault(request), before, nanos - before, lateNanos);
  }

  private Fault sampleFault(S3Request request) {
    double point = random.nextDouble();
    boolean coin = random.nextBoolean();
    double threshold = faults.throttled();
    if (point < threshold) {
      return Fault.THROTTLED;
    }
    threshold += faults.errors();
    if (point < threshold) {
      return coin ? Fault.ERROR_EXECUTED : Fault.ERROR_NOT_EXECUTED;
    }
    threshold += faults.lost();
    if (point < threshold) {
      return Fault.LOST;
    }
    threshold += faults.late();
    if (point < threshold) {
      return request.isWrite() ? Fault.LATE : Fault.LOST;
    }
    threshold += faults.conflicts();
    return point < threshold && request.isConditionalWrite() ? Fault.CONFLICT : Fault.NONE;
  }
}
