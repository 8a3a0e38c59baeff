// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import io.quorate.core.log.Checksums;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.node.files.OwnerOnly;
import io.quorate.s3.request.InFlightRequests;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An object store in a local directory, shared by any number of processes on one machine.
 * Acknowledged writes are synced and survive {@code kill -9} and power failure. Files appear
 * atomically and are never modified in place. Do not use it on network file systems, whose locks
 * and renames have weaker guarantees.
 *
 * <p>As on most S3 servers, equal contents have equal ETags.
 */
public final class DirectoryObjectStore implements ObjectStore {
  private static final int THREADS = 8;
  private static final int QUEUE_MAX = 4096;
  private static final int CLOSE_SECONDS = 10;

  private final Path directory;
  private final ObjectFileStorage files;
  private final StripedFileLocks locks;
  private final InFlightRequests inFlightRequests;
  private final ThreadPoolExecutor workers;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile @Nullable String fatalError;

  private DirectoryObjectStore(
      Path directory, ObjectFileStorage files, StripedFileLocks locks, ProcessResources resources) {
    inFlightRequests = new InFlightRequests(resources);
    this.directory = directory;
    this.files = files;
    this.locks = locks;
    ThreadFactory threads = ThreadPools.factory(resources, "folder");
    workers =
        new ThreadPoolExecutor(
            THREADS, THREADS, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE_MAX), threads);
    workers.allowCoreThreadTimeOut(true);
  }

  /** Opens a directory for a tool, which works in the shared runtime. */
  public static DirectoryObjectStore open(Path directory) throws IOException {
    return open(directory, ProcessResources.SHARED);
  }

  /**
   * Opens a directory, creating it if necessary.
   *
   * @throws IOException if the directory cannot be used; the message includes the path
   */
  public static DirectoryObjectStore open(Path directory, ProcessResources resources)
      throws IOException {
    try {
      OwnerOnly.createDirectories(directory);
      Path real = directory.toRealPath();
      return new DirectoryObjectStore(
          real, new ObjectFileStorage(real), StripedFileLocks.open(real), resources);
    } catch (IOException e) {
      throw new IOException(
          "cannot store objects in %s (%s); choose a writable directory"
              .formatted(directory, ObjectFileStorage.errorMessage(e)),
          e);
    }
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    CompletableFuture<ObjectResult> response =
        inFlightRequests.begin(request, timeoutNanos, listener);
    try {
      workers.execute(() -> {
        // Skip a request that timed out in the queue.
        if (!response.isDone()) {
          response.complete(execute(request));
        }
      });
    } catch (RejectedExecutionException e) {
      response.complete(new ObjectResult.Throttled());
    }
  }

  private ObjectResult execute(ObjectRequest request) {
    String fault = fatalError;
    if (fault != null) {
      return new ObjectResult.Refused(fault);
    }
    try {
      if (request instanceof ObjectRequest.List list) {
        return files.list(list.key(), list.continuation());
      }
      List<String> names = KeyPathMapper.toPathSegments(request.key());
      if (!KeyPathMapper.isWithinNameLimit(names)) {
        return new ObjectResult.Refused(
            "key %s has a segment that is too long for a file name; use a shorter prefix"
                .formatted(request.key()));
      }
      return locks.withLock(request.key(), lock -> execute(request, names, lock));
    } catch (ObjectFileStorage.SyncFailedException e) {
      fatalError =
          "fsync failed in %s (%s); check the disk, then restart"
              .formatted(directory, ObjectFileStorage.errorMessage(e));
      return new ObjectResult.Unclear(fatalError);
    } catch (AccessDeniedException e) {
      return new ObjectResult.Refused(
          "permission denied for %s; give this process read and write access"
              .formatted(ObjectFileStorage.errorMessage(e)));
    } catch (IOException | RuntimeException e) {
      if (ObjectFileStorage.isDiskFull(e)) {
        return new ObjectResult.Refused(
            "the disk containing %s is full; free some space".formatted(directory), true);
      }
      return new ObjectResult.Unclear(
          "%s: %s".formatted(directory, ObjectFileStorage.errorMessage(e)));
    }
  }

  private ObjectResult execute(ObjectRequest request, List<String> names, int lock)
      throws IOException {
    return switch (request) {
      case ObjectRequest.Get get -> read(names, get.unlessEtag());
      case ObjectRequest.Create create ->
          files.exists(names)
              ? new ObjectResult.PreconditionFailed()
              : write(names, create.bytes(), lock);
      case ObjectRequest.Replace replace -> {
        ObjectResult.Found existing = files.read(names);
        if (existing == null) {
          yield new ObjectResult.Absent();
        }
        yield existing.etag().equals(replace.etag())
            ? write(names, replace.bytes(), lock)
            : new ObjectResult.PreconditionFailed();
      }
      case ObjectRequest.Put put -> write(names, put.bytes(), lock);
      case ObjectRequest.Delete delete -> {
        files.delete(names);
        yield new ObjectResult.Deleted();
      }
      case ObjectRequest.List list ->
          throw new IllegalStateException(
              "unexpected LIST request in the handler for single-key requests");
    };
  }

  private ObjectResult read(List<String> names, @Nullable String ifNoneMatch) throws IOException {
    ObjectResult.Found existing = files.read(names);
    if (existing == null) {
      return new ObjectResult.Absent();
    }
    return existing.etag().equals(ifNoneMatch) ? new ObjectResult.Unchanged() : existing;
  }

  private ObjectResult write(List<String> names, byte[] bytes, int lock) throws IOException {
    files.write(names, bytes, lock);
    return new ObjectResult.Stored(Checksums.etag(bytes));
  }

  @Override
  public SortedMap<String, Long> counters() {
    return inFlightRequests.counters();
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      // The store is already closed. The file locks are shared with other stores, so they must not
      // be released twice.
      return;
    }
    workers.shutdown();
    try {
      // Let running requests finish and deliver their results. A request that hangs keeps its lock
      // until the process exits.
      if (workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        locks.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      // The lock file is empty, so a failed close loses no data.
      fatalError = ObjectFileStorage.errorMessage(e);
    }
    inFlightRequests.close();
  }
}
