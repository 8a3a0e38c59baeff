// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.DataDirectory;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateNode.Belonging;
import io.quorate.rocksdb.RocksStateMachine;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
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
  private final Set<Instance> open = ConcurrentHashMap.newKeySet();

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

  /** Creates the state machine of a replica, which may have a {@link MachineDirectory}. */
  public Instance create(QuorateConfig replica) {
    if (!takesDirectory(constructor)) {
      return new Instance(null, null);
    }
    try {
      // The constructor may clear the directory, and the replica locks its own only later.
      MachineDirectory directory = MachineDirectory.open(replica);
      return new Instance(directory.path(), directory);
    } catch (StorageFault e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Creates a state machine whose directory is deleted when it is closed. */
  public StateMachine createTemporary() {
    if (!takesDirectory(constructor)) {
      return new Instance(null, null).machine();
    }
    Path directory = TempDirectories.parent().resolve("quorate-state-" + UUID.randomUUID());
    // A signal skips close(), and the directory can be as large as the state.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> TempDirectories.delete(directory)));
    try {
      DurableFiles.createDirectories(directory);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          DataDirectory.toStorageFault(directory, "create it", e).getMessage(), e);
    }
    return new Instance(directory, null).machine();
  }

  /** Closes the instances that are still open. */
  @Override
  public void close() {
    open.forEach(Instance::close);
  }

  /** One state machine, with its directory if it has one. */
  public final class Instance implements AutoCloseable {
    private final @Nullable Path path;

    /** The lock on the path, or null if the path is temporary. */
    private final @Nullable MachineDirectory directory;

    private final StateMachine machine;
    private volatile @Nullable QuorateNode replica;

    private Instance(@Nullable Path path, @Nullable MachineDirectory directory) {
      this.path = path;
      this.directory = directory;
      Object[] arguments = path == null ? new Object[0] : new Object[] {path};
      try {
        this.machine = (StateMachine) UserClasses.instantiate(OPTION, constructor, arguments);
      } catch (RuntimeException e) {
        release();
        throw e;
      }
      open.add(this);
    }

    public StateMachine machine() {
      return machine;
    }

    /** Makes {@link #close} delete the directory if this replica has been removed or destroyed. */
    public void deleteWith(QuorateNode replica) {
      this.replica = replica;
    }

    /**
     * Closes the machine once. A failure is only logged, because the log has all the data. A second
     * caller waits, so that a shutdown hook does not exit before the machine's files are deleted.
     */
    @Override
    public synchronized void close() {
      if (!open.contains(this)) {
        return;
      }
      try {
        if (machine instanceof AutoCloseable closeable) {
          closeable.close();
        } else if (machine instanceof RocksStateMachine rocks) {
          rocks.state().close();
        }
      } catch (Exception e) {
        LOG.warn("cannot close the state machine {}", machine.name(), e);
      } finally {
        release();
        open.remove(this);
      }
    }

    private void release() {
      QuorateNode node = replica;
      try (directory) {
        if (directory == null && path != null) {
          DurableFiles.delete(path);
        } else if (directory != null && node != null && node.belonging() == Belonging.REMOVED) {
          directory.delete();
        }
      } catch (IOException | StorageFault e) {
        LOG.warn("cannot release {}, which is no longer needed: {}", path, e.getMessage());
      }
    }
  }
}
