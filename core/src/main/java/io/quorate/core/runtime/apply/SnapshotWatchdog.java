// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.SnapshotCalls;
import io.quorate.core.port.ActorHost;
import io.quorate.core.runtime.ReplicaLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects snapshot code that hangs: a call that reads or writes nothing for the apply timeout. It
 * has its own timer, because a restore may precede the replica loop, and an idle loop sleeps. It
 * counts samples instead of measuring time, so pauses of the whole process are ignored.
 * Thread-safe.
 */
public final class SnapshotWatchdog implements SnapshotCalls.Monitor {
  private static final Logger LOG = ReplicaLogger.of(SnapshotWatchdog.class);
  private static final int SAMPLES = 10;

  private final ActorHost host;
  private final long sampleNanos;
  private final List<Call> calls = new ArrayList<>(); // Guarded by this, like the calls' fields.
  private volatile @Nullable String stall;
  private volatile @Nullable String blockingStall;
  private volatile Runnable onChange = () -> {};

  public SnapshotWatchdog(ActorHost host, Duration timeout) {
    this.host = host;
    this.sampleNanos = timeout.toNanos() / SAMPLES;
  }

  /** Sets the callback that runs when {@link #stallReason} has changed. It must not block. */
  public void setListener(Runnable listener) {
    onChange = listener;
  }

  /** Describes a call that hangs, or returns null if there is none. */
  public @Nullable String stallReason() {
    return stall;
  }

  /** Like {@link #stallReason}, but only for a call that keeps commands from being applied. */
  @Nullable String blockingStallReason() {
    return blockingStall;
  }

  @Override
  public synchronized Runnable begin(String method, boolean blocksCommands, LongSupplier bytes) {
    Call call = new Call(method, blocksCommands, bytes);
    calls.add(call);
    scheduleSample(call);
    return () -> end(call);
  }

  private void scheduleSample(Call call) {
    call.cancelSample = host.schedule(sampleNanos, () -> sample(call));
  }

  private synchronized void end(Call call) {
    call.cancelSample.run();
    calls.remove(call);
    clearStall(call);
  }

  private synchronized void sample(Call call) {
    if (!calls.contains(call)) {
      return;
    }
    scheduleSample(call);
    call.samples++;
    long bytes = call.bytes.getAsLong();
    if (bytes != call.sampledBytes) {
      call.sampledBytes = bytes;
      call.idleSamples = 0;
      clearStall(call);
    } else if (++call.idleSamples >= SAMPLES) {
      StackTraceElement[] stack = call.thread.getStackTrace();
      call.stall = describe(call, stack);
      if (call.idleSamples == SAMPLES) {
        LOG.error("{}{}", call.stall, ApplyWatchdog.format(stack));
      }
      publish();
    }
  }

  private void clearStall(Call call) {
    if (call.stall != null) {
      LOG.info("{} no longer hangs", call.method);
      call.stall = null;
      publish();
    }
  }

  private void publish() {
    String any = null;
    String blocking = null;
    for (Call call : calls) {
      if (call.stall != null) {
        any = call.stall;
        blocking = call.blocksCommands ? call.stall : blocking;
      }
    }
    stall = any;
    blockingStall = blocking;
    onChange.run();
  }

  private String describe(Call call, StackTraceElement[] stack) {
    return "a snapshot hangs in "
        + call.method
        + locate(stack)
        + ". The call began "
        + call.samples * sampleNanos / 1_000_000
        + " ms ago, and has made no progress for "
        + call.idleSamples * sampleNanos / 1_000_000
        + " ms. Fix the cause and restart, or raise state-machine.apply-timeout if it is only slow";
  }

  /** Names the innermost frame outside the JDK, which shows whether the code or the disk hangs. */
  private static String locate(StackTraceElement[] stack) {
    for (StackTraceElement frame : stack) {
      String type = frame.getClassName();
      if (!type.startsWith("java.") && !type.startsWith("jdk.") && !type.startsWith("sun.")) {
        return ", at " + frame;
      }
    }
    return "";
  }

  private static final class Call {
    final Thread thread = Thread.currentThread();
    final String method;
    final boolean blocksCommands;
    final LongSupplier bytes;
    Runnable cancelSample = () -> {};
    long sampledBytes;
    long samples;
    long idleSamples;
    @Nullable String stall;

    Call(String method, boolean blocksCommands, LongSupplier bytes) {
      this.method = method;
      this.blocksCommands = blocksCommands;
      this.bytes = bytes;
    }
  }
}
