// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore.StorageFault;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;

/**
 * A test state machine that keeps the sum of its one-byte commands. Once version 2 is active, each
 * value is multiplied by ten before it is added.
 */
final class SumStateMachine implements StateMachine {
  /** The command on which a faulty {@link Variant} misbehaves. */
  static final byte TRIGGER = 7;

  /** An implementation of the state machine. All faulty variants report version 1. */
  enum Variant {
    /** A correct implementation of version 1. */
    VERSION_1,
    /** A correct implementation of version 2. */
    VERSION_2,
    /** A correct implementation of version 2 with a snapshot format that version 1 cannot read. */
    NEW_FORMAT,
    /**
     * A correct implementation of version 1 that is not thread-safe, so commands must be validated
     * on the apply loop.
     */
    NOT_THREAD_SAFE,
    /** Throws a runtime exception when it applies the trigger command. */
    THROWS,
    /** Throws a {@code StackOverflowError} when it applies the trigger command. */
    CRASHES,
    /**
     * Adds the value of the trigger command twice, simulating a change in application logic without
     * a new version.
     */
    CHANGED_RULE,
    /** Changes state that affects the digest but not the results. */
    HIDDEN_STATE,
    /** Changes state that affects neither the digest nor the results, but only the snapshot. */
    SILENT_STATE,
    /** Has the correct state, but every instance writes it differently, except for comparisons. */
    UNSTABLE_SNAPSHOT,
    /** Has the correct state, but every instance returns another result for the trigger command. */
    UNSTABLE_RESULT,
    /** Has a result and a state that differ in every instance after the trigger command. */
    UNSTABLE_STATE,
    /** Like {@link #UNSTABLE_RESULT}, but also schedules a timer. */
    EXTRA_TIMER,
    /** Throws an {@code IOError} whenever it reads the sum. */
    DAMAGED_STORAGE,
    /** Throws an {@code IOError} for every query, although its storage is intact. */
    QUERY_ERROR,
    /** Fails to decode the trigger command. */
    CANNOT_DECODE
  }

  private final int instance;
  private Variant variant;
  private int captures;
  private int openViews;
  private boolean viewsOverlapped;
  private long sum;
  private long hidden;
  private long silent;

  SumStateMachine(Variant variant, int instance) {
    this.instance = instance;
    this.variant = variant;
  }

  void setVariant(Variant other) {
    variant = other;
  }

  int captures() {
    return captures;
  }

  boolean viewsOverlapped() {
    return viewsOverlapped;
  }

  long sum() {
    return sum;
  }

  @Override
  public int version() {
    return variant == Variant.VERSION_2 || variant == Variant.NEW_FORMAT ? 2 : 1;
  }

  @Override
  public int snapshotVersion() {
    return variant == Variant.NEW_FORMAT ? 2 : 1;
  }

  @Override
  public boolean validatesConcurrently() {
    return variant != Variant.NOT_THREAD_SAFE;
  }

  @Override
  public int requiredVersion(byte[] command) {
    decode(command);
    return 1;
  }

  private byte decode(byte[] command) {
    if (command.length != 1 || (variant == Variant.CANNOT_DECODE && command[0] == TRIGGER)) {
      throw new IllegalArgumentException("unknown command");
    }
    return command[0];
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    byte amount = decode(command);
    if (amount == TRIGGER) {
      switch (variant) {
        case THROWS -> throw new IllegalStateException("a file is missing");
        case CRASHES -> throw new StackOverflowError();
        case CHANGED_RULE -> sum += amount;
        case HIDDEN_STATE -> hidden++;
        case SILENT_STATE -> silent++;
        case UNSTABLE_STATE -> sum += instance;
        case EXTRA_TIMER -> context.schedule("extra", Instant.MAX, command);
        case VERSION_1,
            VERSION_2,
            UNSTABLE_RESULT,
            UNSTABLE_SNAPSHOT,
            NEW_FORMAT,
            NOT_THREAD_SAFE,
            DAMAGED_STORAGE,
            QUERY_ERROR,
            CANNOT_DECODE -> {}
      }
    }
    sum += context.version() >= 2 ? 10L * amount : amount;
    boolean unstable =
        amount == TRIGGER && (variant == Variant.UNSTABLE_RESULT || variant == Variant.EXTRA_TIMER);
    return unstable ? Arrays.copyOf(query(command), Long.BYTES + instance) : query(command);
  }

  @Override
  public byte[] query(byte[] query) {
    if (variant == Variant.DAMAGED_STORAGE) {
      throw new IOError(new StorageFault("checksum mismatch"));
    }
    if (variant == Variant.QUERY_ERROR) {
      throw new IOError(new IOException("truncated query"));
    }
    return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
  }

  @Override
  public byte[] digest() {
    return ByteBuffer.allocate(Long.BYTES).putLong(hidden).array();
  }

  @Override
  public SnapshotSource capture() {
    captures++;
    viewsOverlapped |= openViews++ > 0;
    long capturedSum = sum;
    long capturedHidden = hidden;
    long capturedSilent = silent;
    int padding = variant == Variant.UNSTABLE_SNAPSHOT ? instance : 0;
    return new SnapshotSource() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        writeForComparison(out);
        out.write(padding);
      }

      @Override
      public void writeForComparison(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(capturedSum);
        data.writeLong(capturedHidden);
        data.writeLong(capturedSilent);
      }

      @Override
      public void close() {
        openViews--;
      }
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    DataInputStream data = new DataInputStream(in);
    sum = data.readLong();
    hidden = data.readLong();
    silent = data.readLong();
    data.skipNBytes(1);
  }
}
