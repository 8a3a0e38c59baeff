// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.Backend;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.world.SimRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Creates the backends that a run can switch to. The settings of a {@link BackendSpec} consist of a
 * key prefix and the seed of a random configuration. Without a seed, it has the default
 * configuration.
 */
public final class BackendCatalog {
  /**
   * The key prefixes for logs in the object store. With two prefixes, a run can move the log to
   * another prefix and later reuse the first one.
   */
  private static final List<String> PREFIXES = List.of("a", "b");

  private final SimCluster cluster;
  private final Map<String, SimBackend> backends = new TreeMap<>();
  private final @Nullable RemoteLogPlugin remote;
  private final @Nullable BucketInvariant bucketInvariant;
  private final Map<BackendSpec, BucketInvariant> defaultLogs = new HashMap<>();

  BackendCatalog(SimCluster cluster, List<SimPlugin> plugins, LongConsumer onRetire) {
    this.cluster = cluster;
    remote =
        plugins.stream()
            .filter(RemoteLogPlugin.class::isInstance)
            .map(RemoteLogPlugin.class::cast)
            .findFirst()
            .orElse(null);
    bucketInvariant = remote == null ? null : remote.invariant(PREFIXES, onRetire);
    backends.put(cluster.protocol(), cluster.tested()); // A custom backend may have no plugin.

    plugins.stream()
        .map(SimPlugin::backend)
        .forEach(backend -> backends.put(backend.name(), backend));
  }

  BucketInvariant bucketInvariant() {
    return Objects.requireNonNull(bucketInvariant);
  }

  private RemoteLogPlugin remote() {
    return Objects.requireNonNull(remote, "no backend can create a log in an object store");
  }

  /** Returns a random backend with random settings. */
  public BackendSpec randomSpec(SimRandom random) {
    return randomSpec(random.pick(names()), random);
  }

  BackendSpec randomSpec(String name, SimRandom random) {
    return new BackendSpec(name, random.pick(PREFIXES) + "/" + random.below(1 << 30));
  }

  /** Returns the names of the backends. */
  public List<String> names() {
    return List.copyOf(backends.keySet());
  }

  /** Returns a backend's default settings. Those for an object store have an unused prefix. */
  public BackendSpec newDefaultSpec(String name) {
    return newSpec(name, "");
  }

  /** Like {@link #newDefaultSpec}, but with random settings. */
  public BackendSpec newRandomSpec(String name, SimRandom random) {
    return newSpec(name, Integer.toString(random.below(1 << 30)));
  }

  private BackendSpec newSpec(String name, String seed) {
    var spec = new BackendSpec(name, seed);
    if (usesObjectStore(spec)) {
      spec = new BackendSpec(name, "p" + (defaultLogs.size() + 1) + "/" + seed);
      BucketInvariant invariant = remote().invariant(List.of(prefix(spec)), epoch -> {});
      defaultLogs.put(spec, invariant);
      Objects.requireNonNull(cluster.objectStore()).watch(invariant);
    }
    return spec;
  }

  /** Returns the invariants for a result of {@link #newDefaultSpec} or {@link #newRandomSpec}. */
  List<ProtocolInvariant> invariants(BackendSpec spec) {
    if (usesObjectStore(spec)) {
      return List.of(Objects.requireNonNull(defaultLogs.get(spec)));
    }
    if (!(template(spec).create() instanceof ConfigurableBackendFactory<?> configurable)) {
      return template(spec).invariants().get();
    }
    // A name can pass to a machine with another clock, so leases are measured in true time.
    ToLongFunction<NodeId> clocks = _ -> cluster.world().now();
    return (hasDefaults(spec)
            ? configurable.withDefaults(0, clocks)
            : configurable.withRandomConfig(random(spec), 0, clocks))
        .invariants()
        .get();
  }

  /** Returns true if the backend keeps its log in the object store. */
  public boolean usesObjectStore(BackendSpec spec) {
    return template(spec).traits().sharedStore();
  }

  SimBackend configure(BackendSpec spec) {
    SimBackend template = template(spec);
    if (usesObjectStore(spec)) {
      return new SimBackend(
          spec.name(),
          random -> remote().backendAt(prefix(spec), random),
          template.traits(),
          () -> List.of(bucketInvariant()));
    }
    return template.create() instanceof ConfigurableBackendFactory<?> configurable
        ? configurable.withRandomConfig(
            random(spec), 0, node -> cluster.node(node).clock().now().monotonicNanos())
        : template;
  }

  /** Creates a backend. */
  public Backend backend(BackendSpec spec) {
    if (hasDefaults(spec)) {
      return usesObjectStore(spec)
          ? remote().defaultBackendAt(prefix(spec))
          : template(spec).ordinarily().create().apply(random(spec));
    }
    return configure(spec).create().apply(random(spec));
  }

  /** Returns the backend's log in the object store, or null if it uses disks. */
  public @Nullable RemoteLogManager remoteLog(
      BackendSpec spec, RemoteLogPlugin.BlockingContext context, SimRandom random) {
    if (!usesObjectStore(spec)) {
      return null;
    }
    return hasDefaults(spec)
        ? remote().defaultRemoteLog(prefix(spec), cluster.group(), context, random)
        : remote().remoteLog(prefix(spec), cluster.group(), context, random);
  }

  private static boolean hasDefaults(BackendSpec spec) {
    return spec.settings().isEmpty() || spec.settings().endsWith("/");
  }

  SimBackend template(BackendSpec spec) {
    return Objects.requireNonNull(backends.get(spec.name()));
  }

  private SimRandom random(BackendSpec spec) {
    return cluster.world().random("backend/" + spec.settings());
  }

  private static String prefix(BackendSpec spec) {
    return spec.settings().substring(0, Math.max(0, spec.settings().indexOf('/')));
  }
}
