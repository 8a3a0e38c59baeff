// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.Backend;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.sim.cluster.RemoteLogPlugin;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.memory.MemoryObjectStore;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The running machines, the installed backends and the object store. The store answers immediately,
 * so blocking calls need no threads.
 */
final class DataCenter implements RemoteLogPlugin.BlockingContext {
  static final GroupId GROUP = GroupId.of("sim");
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  private final World world;
  private final SimRandom random;
  private final Map<String, SimPlugin> plugins = new TreeMap<>();
  private final MemoryObjectStore.Bucket bucket = new MemoryObjectStore.Bucket();
  private final List<Machine> machines = new ArrayList<>();
  private int prefixes;

  DataCenter(World world) {
    this.world = world;
    random = world.random("data center");
    ServiceLoader.load(SimPlugin.class, DataCenter.class.getClassLoader())
        .forEach(plugin -> plugins.put(plugin.backend().name(), plugin));
  }

  World world() {
    return world;
  }

  /** Returns a new machine with an empty disk, which is powered off. */
  Machine provision(NodeId name, String address, ConfigFile file) {
    Machine machine = new Machine(this, machines.size() + 1, name, address, file);
    machines.add(machine);
    return machine;
  }

  /** Returns all machines that were ever provisioned and match the filter. */
  List<Machine> machines(Predicate<Machine> filter) {
    return machines.stream().filter(filter).toList();
  }

  /** Returns the machine that is running at an address, or null if there is none. */
  @Nullable Machine at(@Nullable String address) {
    for (Machine machine : machines) {
      if (machine.isUp() && machine.address().equals(address)) {
        return machine;
      }
    }
    return null;
  }

  List<String> backendNames() {
    return List.copyOf(plugins.keySet());
  }

  /** Returns settings for a backend. For an object store, they consist of an unused prefix. */
  BackendSpec newSpec(String name) {
    return new BackendSpec(
        name, plugins.get(name) instanceof RemoteLogPlugin ? "p" + ++prefixes : "");
  }

  boolean usesObjectStore(BackendSpec spec) {
    return plugins.get(spec.name()) instanceof RemoteLogPlugin;
  }

  Backend backend(BackendSpec spec) {
    SimPlugin plugin = Objects.requireNonNull(plugins.get(spec.name()));

    return plugin instanceof RemoteLogPlugin remote
        ? remote.defaultBackendAt(spec.settings())
        : plugin.backend().ordinarily().create().apply(random.child("backend"));
  }

  @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return plugins.get(spec.name()) instanceof RemoteLogPlugin remote
        ? remote.remoteLog(spec.settings(), GROUP, this, random)
        : null;
  }

  @Override
  public ObjectStore openStore() {
    return bucket.open();
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {}

  @Override
  public long nanoTime() {
    return world.now();
  }
}
