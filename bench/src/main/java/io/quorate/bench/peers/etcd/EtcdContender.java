// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.etcd;

import io.etcd.jetcd.api.KVGrpc;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.Contender;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.LoadClient;
import io.quorate.bench.compare.Replica;
import io.quorate.bench.compare.RunFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The {@code etcd} program on the PATH, listening on loopback only. */
public final class EtcdContender implements Contender {
  /** A run never compacts old revisions, so a long one would exceed the default quota of 2 GiB. */
  private static final long QUOTA_BYTES = 8L << 30;

  @Override
  public int extraPorts() {
    return 1;
  }

  @Override
  public boolean isExternalProgram() {
    return true;
  }

  @Override
  public void checkInstalled() {
    var _ = version();
  }

  private static String version() {
    try (BufferedReader output = etcd("--version").start().inputReader(StandardCharsets.UTF_8)) {
      return output.lines().findFirst().orElse("unknown").replace("etcd Version: ", "");
    } catch (IOException e) {
      throw new RunFailedException(
          "cannot run 'etcd'. Install it (Debian: apt install etcd-server) and put it on the PATH",
          e);
    }
  }

  private static ProcessBuilder etcd(String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("etcd").redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    // These variables are settings, and could point to the files or members of a real cluster.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("ETCD_") && !name.equals("ETCD_UNSUPPORTED_ARCH"));
    return builder;
  }

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    return new ContenderDescription(
        setup.durability(),
        "etcd "
            + version()
            + ", which also maintains an on-disk index of all revisions; election timeout 1000 ms"
            + " (its default), quota of 8 GiB (2 GiB by default), gRPC stubs of jetcd "
            + Contender.version(KVGrpc.class)
            + ", calls sent to the leader, puts with prev_kv, no retries");
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    String name = "n" + node;
    String clientUrl = "http://" + setup.addresses().get(node - 1);
    String members =
        IntStream.rangeClosed(1, setup.ports().size())
            .mapToObj(member -> "n" + member + "=" + peerUrl(setup, member))
            .collect(Collectors.joining(","));
    Path log = Path.of(setup.directory(), name + ".log");
    ProcessBuilder builder =
        etcd(
            "--name=" + name,
            "--data-dir=" + Path.of(setup.directory(), name),
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl(setup, node),
            "--initial-advertise-peer-urls=" + peerUrl(setup, node),
            "--initial-cluster=" + members,
            "--quota-backend-bytes=" + QUOTA_BYTES,
            "--logger=zap",
            "--log-level=error");
    try {
      return new EtcdReplica(
          builder.redirectOutput(log.toFile()).start(), setup.ports().get(node - 1), log);
    } catch (IOException e) {
      throw new RunFailedException("failed to start etcd member " + name + ": " + e, e);
    }
  }

  private static String peerUrl(ClusterUnderTestConfig setup, int node) {
    return "http://127.0.0.1:" + setup.extraPorts().get(node - 1).getFirst();
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    return new EtcdLoadClient(setup.ports(), setup.connectionsOr(1));
  }
}
