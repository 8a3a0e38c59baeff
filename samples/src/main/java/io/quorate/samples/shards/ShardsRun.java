// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.shards;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.run.Child;
import io.quorate.samples.run.Run;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Shards the key-value store over four processes, and moves a replica while clients write. */
public final class ShardsRun {
  private static final int KEYS = 8;
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);

  private final Run run;
  private final Shards shards;
  private final List<Child> hosts = new ArrayList<>();
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<KvClient> stores = new ArrayList<>();

  /** The hosts of each shard. A real service stores this durably, for example in another group. */
  private final List<Set<Integer>> placement = new ArrayList<>();

  private volatile boolean writing = true;

  private ShardsRun(Run run) throws IOException {
    this.run = run;
    List<String> addresses = new ArrayList<>();
    for (int host = 0; host < Shards.HOSTS; host++) {
      addresses.add("127.0.0.1:" + run.freePort());
    }
    shards = new Shards(run.options().config(), addresses);
  }

  /** Takes the sample's directory and the options of {@code run.sh}. */
  public static void main(String[] arguments) {
    Run.execute(arguments, run -> new ShardsRun(run).execute());
  }

  private List<String> execute() {
    try {
      start();
      Map<String, CompletableFuture<Long>> writers = new TreeMap<>();
      for (int i = 0; i < KEYS; i++) {
        String key = "key-" + i;
        writers.put(
            key, CompletableFuture.supplyAsync(() -> write(key), Thread::startVirtualThread));
      }
      move(0, 0, 3);
      for (int round = 1; run.hasTimeLeft(); round++) {
        if (run.options().chaos()) {
          restart(round % Shards.HOSTS);
        }
        Run.pause(Duration.ofSeconds(1));
      }
      writing = false;
      return check(writers);
    } finally {
      clients.forEach(QuorateClient::close);
    }
  }

  private void start() {
    for (int shard = 0; shard < Shards.COUNT; shard++) {
      placement.add(new TreeSet<>(Shards.initialHosts(shard)));
    }
    IntStream.range(0, Shards.HOSTS).forEach(host -> hosts.add(launch(host)));
    List<String> started = IntStream.range(0, Shards.HOSTS).mapToObj(this::awaitStart).toList();
    for (int shard = 0; shard < Shards.COUNT; shard++) {
      clients.add(QuorateClient.connect(shards.clients(shard)));
      stores.add(KvClient.open(clients.getLast().log()).join());
    }
    run.begin();
    started.forEach(run::report);
  }

  /** Increments a key until the run ends, and returns the number of acknowledged writes. */
  private long write(String key) {
    long acknowledged = 0;
    do {
      route(key).increment(key, 1).join();
      acknowledged++;
      Run.pause(WRITE_INTERVAL);
    } while (writing);
    return acknowledged;
  }

  private KvClient route(String key) {
    return stores.get(Shards.shardOf(key));
  }

  private void move(int shard, int from, int to) {
    run.report("moving shard-%s from h%s to h%s".formatted(shard, from, to));
    placement.get(shard).add(to);
    hosts.get(to).send("start " + shard);
    run.report("h" + to + " runs " + hosts.get(to).line());
    if (!run.options().backend().equals("s3")) { // S3 replicas register themselves in the bucket.
      Run.await("the new replica votes", () -> tryReplace(clients.get(shard), from, to));
    }
    placement.get(shard).remove(from);
    hosts.get(from).send("delete " + shard);
    run.report("h" + from + " runs " + hosts.get(from).line());
  }

  /** Asks the leader to replace a member, and returns true once the change is complete. */
  private boolean tryReplace(QuorateClient client, int from, int to) {
    for (NodeId member : client.members().keySet()) {
      try {
        if (client.report(member, Duration.ofSeconds(2)).join().role() == Role.LEADER) {
          if (!client.admin().voters(member).join().contains(Shards.node(from))) {
            return true;
          }
          client
              .admin()
              .replace(member, Shards.node(from), Shards.node(to), shards.address(to))
              .join();
        }
      } catch (CompletionException ignored) {
        // The leader has changed, or the replacement is already in progress.
      }
    }
    return false;
  }

  private void restart(int host) {
    hosts.get(host).kill();
    run.report("killed h" + host);
    hosts.set(host, launch(host));
    run.report(awaitStart(host));
  }

  private Child launch(int host) {
    List<String> properties =
        List.of(
            "-Dquorate.data-dir=" + run.files().resolve("h" + host),
            "-Dquorate.s3.folder=" + run.files().resolve("bucket"));
    Child child =
        run.start(
            "h" + host,
            ShardHost.class,
            properties,
            shards.template().toString(),
            Integer.toString(host),
            String.join(",", shards.addresses()));
    shardsOf(host).forEach(shard -> child.send("start " + shard));
    return child;
  }

  private String awaitStart(int host) {
    return "h"
        + host
        + " runs "
        + shardsOf(host).mapToObj(shard -> hosts.get(host).line()).toList().getLast();
  }

  private IntStream shardsOf(int host) {
    return IntStream.range(0, Shards.COUNT).filter(shard -> placement.get(shard).contains(host));
  }

  private List<String> check(Map<String, CompletableFuture<Long>> writers) {
    List<String> faults = new ArrayList<>();
    writers.forEach((key, writer) -> {
      String expected = writer.join().toString();
      String actual =
          route(key).get(key, ReadConsistency.LINEARIZABLE).join().orElseThrow().value();
      if (!actual.equals(expected)) {
        faults.add(key + " is " + actual + " after " + expected + " increments");
      }
    });
    run.report(
        "acknowledged writes: "
            + writers.values().stream().mapToLong(CompletableFuture::join).sum());
    return faults;
  }
}
