// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the application's snapshot code, and checks that it has written or read the whole state. A
 * failure of the underlying stream is thrown unchanged, even if that code has wrapped or hidden it.
 * All other failures are attributed to the state machine.
 */
public final class SnapshotCalls {
  /** Observes the calls, to detect those that hang. Must be thread-safe. */
  public interface Monitor {
    /** Observes nothing. */
    Monitor NONE = (method, blocksCommands, bytes) -> () -> {};

    /**
     * Called on the thread that is about to call the application.
     *
     * @param bytes returns how many bytes the call has read or written so far
     * @return the action to run when the call has ended
     */
    Runnable begin(String method, boolean blocksCommands, LongSupplier bytes);
  }

  private interface Call {
    void run() throws IOException;
  }

  private final StateMachine machine;
  private final Monitor monitor;
  private final @Nullable CallingReplica replica;
  private final FailureListener failures;

  /** Creates an instance for tools and tests, in which a failed {@code close()} is an error. */
  public SnapshotCalls(StateMachine machine) {
    this(
        machine,
        Monitor.NONE,
        null,
        (message, cause) -> {
          throw new SnapshotFailedException(machine.name(), Objects.requireNonNull(cause));
        });
  }

  SnapshotCalls(
      StateMachine machine,
      Monitor monitor,
      @Nullable CallingReplica replica,
      FailureListener failures) {
    this.machine = machine;
    this.monitor = monitor;
    this.replica = replica;
    this.failures = failures;
  }

  /**
   * Captures the state. This method and those that write the view throw {@link
   * SnapshotFailedException} if the state machine fails. Any thread may close the view at any time.
   */
  public SnapshotSource capture() {
    return capture(/* blocksCommands= */ false);
  }

  private View capture(boolean blocksCommands) {
    SnapshotSource[] source = new SnapshotSource[1];
    Throwable thrown =
        call(
            "capture()",
            true,
            () -> 0,
            () ->
                source[0] =
                    Objects.requireNonNull(
                        machine.capture(), "StateMachine.capture() returned null"));
    if (thrown != null) {
      throw new SnapshotFailedException(machine.name(), thrown);
    }
    return new View(source[0], blocksCommands);
  }

  /**
   * Restores the state from the next {@code length} bytes of a stream.
   *
   * @throws RestoreFailedException if the state machine throws, or leaves data unread
   * @throws StorageFault if the disk of a {@code RocksState} fails
   */
  public void restore(InputStream source, long length, int version) throws IOException {
    StateInputStream in = new StateInputStream(source, length);
    Throwable thrown = call("restore()", true, in::position, () -> machine.restore(in, version));
    boolean complete = in.finish();
    if (thrown != null) {
      StorageFault fault = StateMachineInvoker.storageFaultIn(thrown);
      if (fault != null) {
        throw fault;
      }
      throw new RestoreFailedException(machine.name(), "failed with " + thrown, thrown);
    }
    if (!complete) {
      throw new RestoreFailedException(
          machine.name(), "read from a stream that it had closed", null);
    }
    if (in.remaining() > 0) {
      requireTrailer(in, length, version);
    }
  }

  private void requireTrailer(StateInputStream in, long length, int version) throws IOException {
    RuntimeException cause = null;
    if (in.remaining() <= TrailerCheck.BYTES_MAX) {
      TrailerCheck check = new TrailerCheck(in);
      try (View restored = capture(/* blocksCommands= */ true)) {
        restored.writeTo(check);
        if (check.isTrailer(version == machine.snapshotVersion())) {
          return;
        }
      } catch (RuntimeException e) {
        cause = e;
      }
    }
    throw new RestoreFailedException(
        machine.name(),
        "left "
            + in.remaining()
            + " of "
            + length
            + " bytes unread, so the state may be incomplete. Read all that writeTo() wrote, or"
            + " call in.skip(Long.MAX_VALUE) if the rest is not needed",
        cause);
  }

  /** Runs application code, and returns what it has thrown, or null. */
  private @Nullable Throwable call(
      String method, boolean blocksCommands, LongSupplier bytes, Call call) {
    ThreadState thread = new ThreadState().save();
    Runnable end = monitor.begin(method, blocksCommands, bytes);
    CallingReplica outer = CallingReplica.swap(blocksCommands ? replica : CallingReplica.current());
    try {
      call.run();
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      CallingReplica.swap(outer);
      thread.restore();
      end.run();
    }
  }

  /** A view of the state that is never closed while it is being written. */
  private final class View implements SnapshotSource {
    private final SnapshotSource source;
    private final boolean blocksCommands;
    private @Nullable StateOutputStream writing; // Guarded by this.
    private boolean closed; // Guarded by this.

    View(SnapshotSource source, boolean blocksCommands) {
      this.source = source;
      this.blocksCommands = blocksCommands;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      write("writeTo()", source::writeTo, out);
    }

    @Override
    public void writeForComparison(OutputStream out) throws IOException {
      write("writeForComparison()", source::writeForComparison, out);
    }

    private void write(String method, SnapshotStore.Content content, OutputStream target)
        throws IOException {
      StateOutputStream out = new StateOutputStream(target);
      Throwable thrown = null;
      if (!setWriting(out)) {
        thrown = call(method, blocksCommands, out::position, () -> content.writeTo(out));
        if (setWriting(null)) {
          closeSource();
        }
      }
      if (setWriting(null)) {
        throw new SnapshotFailedException("the snapshot was abandoned");
      }
      boolean complete = out.finish();
      if (thrown == null && !complete) {
        thrown = new IOException(method + " wrote to a stream that it had closed");
      }
      if (thrown != null) {
        throw new SnapshotFailedException(machine.name(), thrown);
      }
    }

    /** Returns true if the view is closed. */
    private synchronized boolean setWriting(@Nullable StateOutputStream out) {
      writing = out;
      return closed;
    }

    /** Closes the source. If it is being written, that call fails instead, and closes it. */
    @Override
    public void close() {
      synchronized (this) {
        if (closed) {
          return;
        }
        closed = true;
        if (writing != null) {
          writing.close();
          return;
        }
      }
      closeSource();
    }

    private void closeSource() {
      Throwable thrown = call("SnapshotSource.close()", blocksCommands, () -> 0, source::close);
      if (thrown != null) {
        // Continue, because the snapshot is already complete or abandoned.
        failures.onFailure("SnapshotSource.close() failed", thrown);
      }
    }
  }
}
