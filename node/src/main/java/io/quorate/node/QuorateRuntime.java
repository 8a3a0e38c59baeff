// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Binding;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.ProvidedBy;
import com.google.inject.Provider;
import io.quorate.api.ReplicatedLog;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.core.runtime.BusyPoller;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.WorkerPool;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.DataSize;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Owns the threads, ports, connections and memory budgets that replicas and clients share. They use
 * the {@linkplain #shared shared runtime} unless you pass or bind another one.
 *
 * <pre>{@code
 * try (QuorateRuntime runtime = QuorateRuntime.create()) {
 *   QuorateNode node = QuorateNode.builder(config, new Orders()).runtime(runtime).start();
 * }
 * }</pre>
 *
 * <p>Runtimes are independent, so their groups cannot share a port. This class is thread-safe.
 */
@ProvidedBy(QuorateRuntime.SharedProvider.class)
public final class QuorateRuntime implements AutoCloseable {
  private static final QuorateRuntime SHARED = new QuorateRuntime(ProcessResources.SHARED);
  private static final Duration THREADS_TIMEOUT = Duration.ofSeconds(10);
  private static final long HEAP_BYTES_MIN = 64 << 20;
  private static final ProcessResource<WorkerPool> CLOSING_THREADS =
      ProcessResource.workers("quorate-close", 32, Duration.ofSeconds(10));

  private final ProcessResources resources;

  // Guarded by this. The sets are weak, so that they drop what the application has closed.
  private final Set<QuorateNode> nodes = Collections.newSetFromMap(new WeakHashMap<>());
  private final Set<ReplicatedLog> clients = Collections.newSetFromMap(new WeakHashMap<>());
  private boolean closed;

  private QuorateRuntime(ProcessResources resources) {
    this.resources = resources;
  }

  /** Returns the default runtime, which is sized for the whole JVM and cannot be closed. */
  public static QuorateRuntime shared() {
    return SHARED;
  }

  /** Creates a runtime that is sized for the whole JVM. It starts its threads on demand. */
  public static QuorateRuntime create() {
    return new QuorateRuntime(
        new ProcessResources(SHARED.resources.processors(), SHARED.resources.heapBytes()));
  }

  /**
   * Creates a runtime for a share of the JVM. The arguments are not hard limits.
   *
   * @param processors the number of processors for which the thread pools are sized
   * @param heap the heap size from which the budgets for remote clients are derived
   * @throws IllegalArgumentException if there is no processor, or less than 64 MiB
   */
  public static QuorateRuntime create(int processors, DataSize heap) {
    if (processors < 1 || heap.bytes() < HEAP_BYTES_MIN) {
      throw new IllegalArgumentException(
          "a runtime needs at least 1 processor and 64 MiB, but got "
              + processors
              + " and "
              + heap);
    }
    return new QuorateRuntime(new ProcessResources(processors, heap.bytes()));
  }

  /** Returns the application's binding, also if its injector requires explicit bindings. */
  static QuorateRuntime boundIn(Injector injector) {
    Binding<QuorateRuntime> binding = injector.getExistingBinding(Key.get(QuorateRuntime.class));
    return binding == null ? SHARED : binding.getProvider().get();
  }

  ProcessResources resources() {
    return resources;
  }

  synchronized void register(QuorateNode node) {
    requireUsable();
    nodes.add(node);
  }

  synchronized void register(ReplicatedLog client) {
    requireUsable();
    clients.add(client);
  }

  /** Checks that this runtime is open, and that no JVM flag would be silently read as false. */
  synchronized void requireUsable() {
    if (closed) {
      throw new IllegalStateException("this runtime is closed");
    }
    for (String flag : List.of(BusyPoller.OFF_PROPERTY, DeterminismAudit.PROPERTY)) {
      String value = System.getProperty(flag, "false");
      if (!value.matches("(?i)true|false")) {
        throw new ConfigurationException(
            "the system property %s is '%s'. Set it to true or false".formatted(flag, value));
      }
    }
  }

  /** Closes in parallel, so that groups on a hung disk do not use up their timeouts in turn. */
  <T> void closeAll(Collection<T> all, Consumer<T> closer) {
    WorkerPool pool = resources.get(CLOSING_THREADS);
    CompletableFuture.allOf(
            all.stream()
                .map(each -> CompletableFuture.runAsync(() -> closer.accept(each), pool))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /**
   * Closes the clients and replicas that are still open, and waits up to 10 s for the threads to
   * exit. Further calls, and calls on the shared runtime, have no effect.
   */
  @Override
  public void close() {
    List<ReplicatedLog> openClients;
    List<QuorateNode> openNodes;
    synchronized (this) {
      if (closed || this == SHARED) {
        return;
      }
      closed = true;
      openClients = List.copyOf(clients);
      openNodes = List.copyOf(nodes);
    }
    try {
      closeAll(openClients, ReplicatedLog::close);
    } finally {
      try {
        closeAll(openNodes, QuorateNode::close);
      } finally {
        stopThreads();
      }
    }
  }

  private void stopThreads() {
    boolean interrupted = Thread.interrupted(); // Closing a replica interrupts its leader tasks.
    try {
      List<String> hung = resources.close(THREADS_TIMEOUT);
      if (!hung.isEmpty()) {
        LoggerFactory.getLogger(QuorateRuntime.class)
            .warn("these threads are still busy, and exit when their calls return: {}", hung);
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  static final class SharedProvider implements Provider<QuorateRuntime> {
    @Inject
    SharedProvider() {}

    @Override
    public QuorateRuntime get() {
      return SHARED;
    }
  }
}
