// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.TempDirectories;
import io.quorate.s3.endpoint.FaultConfig;
import io.quorate.s3.endpoint.S3Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The temporary directory, ports, proxies and object store of one group. */
public final class ClusterResources implements AutoCloseable {
  private static final FaultConfig ALL_THROTTLED = new FaultConfig(1, 1, 0, 0, 0, 0, 1, 0);

  private final CompareOptions options;
  private final Path directory;
  private final ReplicaProxyManager links = new ReplicaProxyManager();
  private @Nullable S3Endpoint endpoint;
  private @Nullable ExternalBucket bucket;

  public ClusterResources(CompareOptions options) throws IOException {
    this.options = options;
    directory =
        Files.createTempDirectory(options.dataDirectory().toAbsolutePath(), "quorate-compare-");
  }

  /** Allocates the resources for the group. This method must be called only once. */
  public ClusterUnderTestConfig allocate(String contender, int extraPorts, boolean usesBucket)
      throws IOException {
    ClusterUnderTestConfig.Store store = usesBucket ? openStore() : null;
    List<Integer> free = FreePorts.find(options.replicas() * (1 + extraPorts));
    List<Integer> ports = free.subList(0, options.replicas());
    List<List<Integer>> extra = new ArrayList<>();
    for (int from = ports.size(); extra.size() < ports.size(); from += extraPorts) {
      extra.add(free.subList(from, from + extraPorts));
    }
    SortedMap<String, String> settings = options.qualifiedSettings();
    // Remove the data-dir override, because the group's temporary directory was already created
    // under it.
    settings.remove("quorate.data-dir");
    if (bucket != null) {
      // Remove the prefix override, because the group's unique key prefix already starts with it.
      settings.remove("quorate.s3.prefix");
    }
    return new ClusterUnderTestConfig(
        contender,
        "compare",
        directory.toString(),
        ports,
        extra,
        dialPorts(ports),
        options.keys(),
        options.clients(),
        store,
        options.mode(),
        settings,
        options.customMachine());
  }

  private ClusterUnderTestConfig.Store openStore() throws IOException {
    CompareOptions.ObjectStoreOptions store = options.store();
    URI url = store.url();
    if (url != null) {
      bucket = new ExternalBucket(options);
      return new ClusterUnderTestConfig.Store(
          Collections.nCopies(options.replicas(), url.toString()),
          store.bucket(),
          bucket.prefix(),
          false);
    }
    endpoint =
        S3Endpoint.start(
            S3Endpoint.Options.DEFAULT
                .withFolder(directory.resolve("objects"))
                .withBucket(store.bucket())
                .withLatency(store.latency()));
    int port = endpoint.port();
    List<String> urls = new ArrayList<>();
    for (int from = 1; from <= options.replicas(); from++) {
      urls.add(
          "http://127.0.0.1:"
              + (injectsPartition() ? links.open(from, 0, port, Duration.ZERO) : port));
    }
    return new ClusterUnderTestConfig.Store(
        urls, store.bucket(), directory.getFileName().toString(), true);
  }

  private List<List<Integer>> dialPorts(List<Integer> ports) throws IOException {
    Duration roundTrip = options.roundTrip();
    boolean proxied = injectsPartition() || !roundTrip.isZero();
    List<List<Integer>> dialPorts = new ArrayList<>();
    for (int from = 1; from <= ports.size(); from++) {
      List<Integer> row = new ArrayList<>();
      for (int to = 1; to <= ports.size(); to++) {
        int port = ports.get(to - 1);
        row.add(proxied && from != to ? links.open(from, to, port, roundTrip) : port);
      }
      dialPorts.add(row);
    }
    return dialPorts;
  }

  private boolean injectsPartition() {
    return options.fault() == CompareOptions.Fault.PARTITION_LEADER;
  }

  void isolate(int replica) {
    links.cut(replica);
  }

  void throttleStore() {
    Objects.requireNonNull(endpoint).setFaults(ALL_THROTTLED);
  }

  /** Heals the network partition, or stops the object store from throttling requests. */
  void heal() {
    if (endpoint != null) {
      endpoint.setFaults(FaultConfig.NONE);
    }
    links.restore();
  }

  @Override
  public void close() {
    links.close();
    if (endpoint != null) {
      endpoint.close();
    }
    try {
      TempDirectories.delete(directory);
    } finally {
      if (bucket != null) {
        bucket.close();
      }
    }
  }
}
