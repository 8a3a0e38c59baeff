// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.port.RemoteLogManager;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a replica away from the object stores that only its data directory names. The directory may
 * be a copy, which would change the log of its original. Thread-safe.
 */
final class StoreGuard {
  private final StartupConfig config;
  private final ReplicaEnvironment environment;
  private final BackendDirectoryManager directory;

  /** The targets that an operator has asked this process to check for a switch. */
  private final Set<BackendSpec> checked = Collections.newSetFromMap(new ConcurrentHashMap<>());

  StoreGuard(
      StartupConfig config, ReplicaEnvironment environment, BackendDirectoryManager directory) {
    this.config = config;
    this.directory = directory;
    this.environment = environment;
  }

  void onChecked(BackendSpec target) {
    checked.add(target);
  }

  /** Returns true if a backend uses no object store, or one that the configuration file names. */
  boolean isConfigured(BackendSpec backend) {
    return backend.equals(config.backend())
        || !environment.usesObjectStore(backend)
        || environment.probe().namesStoreOf(backend);
  }

  private boolean allows(BackendSpec backend) {
    return checked.stream().anyMatch(target -> hasSameLog(target, backend))
        || isConfigured(backend)
        || succeedsConfiguredStore(backend);
  }

  /**
   * A replica that may write the old bucket is no copy, so it may follow the seal in that bucket.
   */
  private boolean succeedsConfiguredStore(BackendSpec backend) {
    LogSeal seal = LogSeal.of(directory.newestSnapshot());
    return seal != null
        && environment.usesObjectStore(seal.predecessor())
        && isConfigured(seal.predecessor())
        && hasSameLog(seal.successor(), backend);
  }

  /** Throws unless this replica may read and write a backend's object store. */
  void require(BackendSpec backend) throws IOException {
    if (!allows(backend)) {
      throw new IOException(
          ("%s needs an object store that its configuration does not name. If this replica belongs"
               + " to the group that uses the store, restart it with these settings in the quorate"
               + " section of its file: %s. If it is a copy, it would change the log of its"
               + " original, so restore a backup elsewhere instead")
              .formatted(config.directory(), StartupPolicy.describe(backend)));
    }
  }

  boolean hasSameLog(BackendSpec first, BackendSpec second) {
    if (!first.name().equals(second.name())) {
      return false;
    }
    RemoteLogManager log = environment.remoteLog(first);
    RemoteLogManager other = environment.remoteLog(second);
    return log == null || (other != null && log.hasSameLocation(other));
  }
}
