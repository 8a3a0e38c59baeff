// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.DataDirectory;
import io.quorate.disk.files.DirectoryLock;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.QuorateConfig;
import io.quorate.rocksdb.RocksStateMachine;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates instances of the class given by {@code --machine}, and closes those that are {@link
 * AutoCloseable}, or else their {@code RocksState}. The caller must stop a machine's node first.
 * Thread-safe.
 *
 * <p>Errors are reported as in {@link UserClasses}.
 */
public final class UserMachines implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UserMachines.class);
  private static final String OPTION = "--machine";

  private final Constructor<?> constructor;
  private final Queue<Instance> open = new ConcurrentLinkedQueue<>();

  private UserMachines(Constructor<?> constructor) {
    this.constructor = constructor;
  }

  /**
   * Loads a class whose constructor takes nothing, or a directory. If it has both, the first is
   * used, because the path may then have another meaning.
   */
  public static UserMachines load(String name, String jars) {
    Constructor<?> constructor =
        UserClasses.constructors(OPTION, name, StateMachine.class, jars).stream()
            .filter(each -> each.getParameterCount() == 0 || takesDirectory(each))
            .min(Comparator.comparingInt(Constructor::getParameterCount))
            .orElse(null);
    if (constructor == null) {
      throw new IllegalArgumentException(
          OPTION
              + ": "
              + name
              + " must be public and have a public constructor that takes no arguments, or only"
              + " a Path for its directory");
    }
    return new UserMachines(constructor);
  }

  private static boolean takesDirectory(Constructor<?> constructor) {
    return List.of(constructor.getParameterTypes()).equals(List.of(Path.class));
  }

  /**
   * Returns {@code <data-dir>/<group>+state/<node>}, which is on the replica's volume. It is not
   * below {@code <group>}, where tools take every directory for a replica. No group has a plus sign
   * in its name.
   */
  public static Path directoryOf(QuorateConfig replica) {
    Path group = Objects.requireNonNull(replica.dataDirectory().getParent());
    return group.resolveSibling(replica.group() + "+state").resolve(replica.node().value());
  }

  /** Creates the state machine of a replica. Its directory is kept for the next start. */
  public Instance create(QuorateConfig replica) {
    return register(new Instance(directoryOf(replica), false));
  }

  /** Creates a state machine whose directory is deleted when it is closed. */
  public StateMachine createTemporary() {
    Path directory = TempDirectories.parent().resolve("quorate-state-" + UUID.randomUUID());
    // A signal skips close(), and the directory can be as large as the state.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> TempDirectories.delete(directory)));
    return register(new Instance(directory, true)).machine();
  }

  private Instance register(Instance instance) {
    open.add(instance);
    return instance;
  }

  /** Closes the instances that are still open. */
  @Override
  public void close() {
    open.forEach(Instance::close);
  }

  /** One state machine, with its directory if it has one. */
  public final class Instance implements AutoCloseable {
    private final Path directory;
    private final boolean temporary;
    private final StateMachine machine;
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable DirectoryLock lock;

    private Instance(Path directory, boolean temporary) {
      this.directory = directory;
      this.temporary = temporary;
      try {
        this.machine = (StateMachine) UserClasses.instantiate(OPTION, constructor, arguments());
      } catch (RuntimeException e) {
        release(temporary);
        throw e;
      }
    }

    private Object[] arguments() {
      if (!takesDirectory(constructor)) {
        return new Object[0];
      }
      try {
        DurableFiles.createDirectories(directory);
        if (!temporary) {
          // The constructor may clear the directory, and the replica locks its own only later.
          lock =
              DirectoryLock.acquire(
                  Objects.requireNonNull(directory.getParent()),
                  directory.getFileName() + "+lock",
                  holder ->
                      new StorageFault(
                          directory + " is in use by " + holder + ". Stop that replica first"));
        }
        return new Object[] {directory};
      } catch (StorageFault e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      } catch (IOException e) {
        throw new IllegalArgumentException(
            DataDirectory.toStorageFault(directory, "create it", e).getMessage(), e);
      }
    }

    public StateMachine machine() {
      return machine;
    }

    /** Closes the machine once. A failure is only logged, because the log has all the data. */
    @Override
    public void close() {
      close(temporary);
    }

    private void close(boolean delete) {
      if (closed.getAndSet(true)) {
        return;
      }
      open.remove(this);
      try {
        if (machine instanceof AutoCloseable closeable) {
          closeable.close();
        } else if (machine instanceof RocksStateMachine rocks) {
          rocks.state().close();
        }
      } catch (Exception e) {
        LOG.warn("cannot close the state machine {}", machine.name(), e);
      }
      release(delete);
    }

    /** Closes the machine and deletes its directory. */
    public void delete() {
      close(/* delete= */ true);
    }

    private void release(boolean delete) {
      try (var _ = lock) {
        if (delete && takesDirectory(constructor)) {
          DurableFiles.delete(directory);
        }
      } catch (IOException e) {
        LOG.warn("cannot release {}, which is no longer needed: {}", directory, e.toString());
      }
    }
  }
}
