// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.ApplicationRun;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.local.Proxies;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that after any faults, a map has exactly the open ephemeral entries of live clients. */
final class EphemeralSimulationTest {
  private static final long SECOND = 1_000_000_000;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void mapsEndWithTheOpenEntries(String backend) {
    assertThat(run(backend, 1)).isNull();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void mapsEndWithTheOpenEntriesWithRandomSeeds(String backend) {
    long first = Long.getLong("quorate.seed", 1);
    for (long seed = first; seed < first + Long.getLong("quorate.seeds", 15); seed++) {
      assertThat(run(backend, seed)).as("%s, seed %s", backend, seed).isNull();
    }
  }

  private static @Nullable String run(String backend, long seed) {
    return ApplicationRun.run(LockSimulationTest.simulation(backend, seed), new Pods()).failure();
  }

  private static final class Pods implements ApplicationRun.Programs {
    private final List<Pod> pods = new ArrayList<>();
    private StateMachine latest = new CoordinationStateMachine();

    @Override
    public StateMachine newStateMachine(World world) {
      var machine = new CoordinationStateMachine();
      return Proxies.of(
          StateMachine.class,
          (proxy, method, arguments) -> {
            if (method.getName().equals("apply")) {
              latest = machine;
            }
            return method.invoke(machine, arguments);
          });
    }

    @Override
    public byte[] backgroundCommand() {
      return Command.CODEC.encode(new Command.Add("calls", 1, Optional.empty()));
    }

    @Override
    public void start(SimCluster cluster, SimWorkload workload) {
      for (String name : List.of("pod1", "pod2", "pod3")) {
        var logs = workload.addClient(name, ClientOptions.DEFAULT);
        pods.add(new Pod(new Table(Table.Kind.MAP, name), cluster.world(), logs, () -> latest));
      }
      pods.forEach(Pod::start);
    }

    @Override
    public void endFaults() {
      pods.forEach(pod -> pod.faulty = false);
    }

    @Override
    public @Nullable String describePendingWork() {
      return pods.stream()
          .filter(pod -> !pod.settled)
          .map(pod -> pod.map.name() + " has " + pod.found + " instead of " + pod.current.values)
          .findFirst()
          .orElse(null);
    }
  }

  /** A program with its own map. Its incarnations use the same keys. */
  private static final class Pod {
    final Table map;
    final World world;
    final SimRandom random;
    final Supplier<LogClient> logs;
    final Supplier<StateMachine> state;
    final Map<String, Long> found = new TreeMap<>();
    Incarnation current;
    boolean faulty = true;
    boolean settled;

    Pod(Table map, World world, Supplier<LogClient> logs, Supplier<StateMachine> state) {
      this.map = map;
      this.world = world;
      this.logs = logs;
      this.state = state;
      random = world.random(map.name());
      current = new Incarnation();
    }

    void start() {
      current.runtime.schedule(random.between(0, SECOND), this::step);
    }

    private void step() {
      if (current.log.isClosed() || (faulty && random.chance(0.02))) {
        if (random.chance(0.5)) {
          current.runtime.kill();
        } else {
          current.client.stop();
        }
        current = new Incarnation();
      } else if (faulty) {
        current.act("key" + random.below(8));
      } else {
        found.clear();
        LockChecker.read(state.get(), map).forEach((key, value) -> found.put(key, value.number()));
        settled = found.equals(current.values);
      }
      if (!settled) {
        start();
      }
    }

    private final class Incarnation {
      final SimulatedRuntime runtime = new SimulatedRuntime(world, random, () -> {});
      final LogClient log = logs.get();
      final GroupClient client =
          new GroupClient(log, runtime, () -> new UUID(random.nextLong(), random.nextLong()));
      final Map<String, EntryRenewer.Entry> open = new TreeMap<>();
      final Map<String, Long> values = new TreeMap<>();

      void act(String key) {
        if (random.chance(0.03)) {
          runtime.pause(random.between(SECOND, 25 * SECOND));
        } else if (random.chance(0.2)) {
          var _ =
              client.log().submit(new Command.Put(map, key, Optional.empty(), Optional.empty()));
        } else if (open.containsKey(key) && random.chance(0.5)) {
          close(key, open.get(key));
        } else {
          set(key, random.nextLong());
        }
      }

      private void set(String key, long value) {
        client.register(client.renewer());
        var entry = open.computeIfAbsent(key, _ -> client.renewer().newEntry(map.name(), key));
        values.put(key, value);
        var response = client.renewer().set(entry, Value.encode(value));
        runtime.whenDone(
            response,
            () -> {
              if (response.isCompletedExceptionally()) {
                close(key, entry); // Its value is unknown.
              }
            });
      }

      private void close(String key, EntryRenewer.Entry entry) {
        if (open.remove(key, entry)) {
          values.remove(key);
          var _ = client.renewer().close(entry);
        }
      }
    }
  }
}
