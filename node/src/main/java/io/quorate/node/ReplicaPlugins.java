// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Module;
import com.google.inject.Stage;
import com.google.inject.spi.Message;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.port.Backend;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.RuntimeModule;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.wiring.ExplicitBindingsModule;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replica components that the configuration selects. Creating them opens no files or ports.
 *
 * @param log the backend's log in an object store, or null if it has none
 * @param resources the runtime in which the components work
 */
record ReplicaPlugins(
    Backend backend,
    StorageEngine storage,
    ObjectStorage objects,
    Network network,
    @Nullable SharedLog log,
    ProcessResources resources) {
  /** Creates the components for a tool, which works in the shared runtime. */
  static ReplicaPlugins of(QuorateConfig config) {
    return of(config, ProcessResources.SHARED);
  }

  /**
   * Creates the components in a separate injector, so that the bindings of plugins never conflict
   * with those of an application or of another group.
   *
   * @throws ConfigurationException if a plugin lacks a required binding
   */
  static ReplicaPlugins of(QuorateConfig config, ProcessResources resources) {
    Injector injector;
    try {
      injector =
          Guice.createInjector(
              Stage.PRODUCTION,
              new ExplicitBindingsModule(),
              binder -> {
                // Request the providers up front, so that Guice reports all missing bindings
                // together.
                Stream.of(Backend.class, StorageEngine.class, Network.class)
                    .forEach(binder::getProvider);
                binder.install(RuntimeModule.of(resources));
                config.plugins().forEach(binder::install);
              });
    } catch (CreationException e) {
      throw new ConfigurationException(
          e.getErrorMessages().stream().map(Message::getMessage).toList());
    }
    Backend backend = injector.getInstance(Backend.class);
    return new ReplicaPlugins(
        backend,
        injector.getInstance(StorageEngine.class),
        injector.getExistingBinding(Key.get(ObjectStorage.class)) == null
            ? noObjects(backend)
            : injector.getInstance(ObjectStorage.class),
        injector.getInstance(Network.class),
        injector.getExistingBinding(Key.get(SharedLog.class)) == null
            ? null
            : injector.getInstance(SharedLog.class),
        resources);
  }

  /** Opens and locks the replica's data directory, which must belong to the named backend. */
  StorageEngine.Opened openFiles(QuorateConfig config, String backendName) {
    return storage.open(config.dataDirectory(), config.group(), config.node(), backendName);
  }

  /** Returns the startup rules, which may contact the other replicas. */
  StartupPolicy policy(QuorateConfig config) {
    return new StartupPolicy(config.startup(), new PeerProbe(config, this));
  }

  /** Returns a copy with the components that an application has supplied or kept. */
  ReplicaPlugins with(
      Backend backend, StorageEngine storage, ObjectStorage objects, Network network) {
    return new ReplicaPlugins(
        backend,
        storage,
        objects.equals(this.objects) ? objects : new ApplicationObjectStorage(objects),
        network,
        log,
        resources);
  }

  /** Returns the log of a backend in its object store, or null if the backend uses disks. */
  @Nullable RemoteLogManager remoteLog(QuorateConfig config, BackendSpec backend) {
    QuorateConfig effective = BackendSpecs.overlayStored(config, backend);
    return (effective.equals(config) ? this : afterSwitch(effective)).remoteLog(effective);
  }

  /** Returns the components for another backend. They keep the application's overrides. */
  ReplicaPlugins afterSwitch(QuorateConfig effective) {
    ReplicaPlugins next = of(effective, resources);
    // The override stands for the configured store, so it does not replace another bucket.
    boolean overridden =
        objects instanceof ApplicationObjectStorage
            && next.log != null
            && (log == null || log.storeName().equals(next.log.storeName()));
    return new ReplicaPlugins(
        next.backend, storage, overridden ? objects : next.objects, network, next.log, resources);
  }

  /** Returns the replica's log in its object store, or null. Does not contact the store. */
  @Nullable RemoteLogManager remoteLog(QuorateConfig config) {
    if (log == null) {
      return null;
    }
    return objects instanceof ApplicationObjectStorage
        ? log.remoteLog(config.group(), () -> objects.open(config.group(), config.node()))
            .orElse(null)
        : log.remoteLog(config.group()).orElse(null);
  }

  /** Returns the backend that a group with this configuration runs after a switch. */
  static Backend backendOf(QuorateConfig config, BackendSpec spec) {
    return of(BackendSpecs.overlayStored(config, spec)).backend();
  }

  /** Creates the component that a single plugin binds. */
  static <T> T instance(Class<T> type, Module plugin, ProcessResources resources) {
    Module runtime = RuntimeModule.of(resources);
    return Guice.createInjector(Stage.PRODUCTION, new ExplicitBindingsModule(), runtime, plugin)
        .getInstance(type);
  }

  private static ObjectStorage noObjects(Backend backend) {
    return (group, node) -> {
      if (backend.needs().objects()) {
        throw new ConfigurationException(
            "the "
                + backend.name()
                + " backend requires an object store, but its plugin provides none");
      }
      return ObjectStore.NONE;
    };
  }
}
