// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.Backups;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.backup.BackupProgress;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.samples.kv.KvStateMachine;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates data directories for compatibility tests. It starts three replicas, writes a small data
 * set, records the expected contents, and then waits to be killed with SIGKILL. With {@code
 * -Dbackup=FILE}, it also takes a backup. With {@code -Dswitch=BACKEND}, it switches the backend
 * halfway.
 *
 * <p>{@code keep.sh} runs it in an empty directory as {@code java -cp <release jars> Store.java
 * <configuration lines>}.
 */
final class Store {
  private Store() {}

  public static void main(String[] args) throws Exception {
    String target = System.getProperty("switch");
    StringBuilder members = new StringBuilder();
    for (int i = 1; i <= 3; i++) {
      // A switch stores the addresses. See StoredDataCompatibilityTest.SWITCHED_PORTS.
      int port = target == null ? 0 : 9740 + i;
      try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        members.append("n" + i + " = \"127.0.0.1:" + free.getLocalPort() + "\"\n");
      }
    }
    // Use a small file size, so that the log spans several files.
    String config =
        "quorate { group = orders, data-dir = data\n members {\n"
            + members
            + "}\n disk { segment-size = 64 KiB, memtable = 64 KiB, recycled-logs = 0 }\n"
            + args[0]
            + "\n}\n";
    List<QuorateNode> nodes = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      QuorateConfig own = QuorateConfig.parse(config, NodeId.of("n" + i));
      nodes.add(QuorateNode.start(own, new KvStateMachine()));
    }
    QuorateClient client = QuorateClient.connect(nodes.get(0).config().groupConfig());
    KvClient store = KvClient.open(client.log()).join();

    for (int i = 1; i <= 40; i++) {
      store.put(key(i), "first " + i + " äöü 数").join();
    }
    store.increment("counter", 1).join();
    for (QuorateNode node : nodes) {
      node.takeSnapshot().join();
    }
    if (target != null) {
      client.switchBackend(BackendSwitchOptions.to(target));
    }
    for (int i = 21; i <= 60; i++) {
      store.put(key(i), "second " + i + " " + ".".repeat(2000)).join();
    }
    store.increment("counter", 1).join();
    store.increment("counter", 1).join();
    store.delete("schlüssel-07").join();

    List<String> lines = new ArrayList<>();
    for (Item each : store.scan("", "", 1000, ReadConsistency.LINEARIZABLE).join().items()) {
      lines.add(each.revision() + "\t" + each.key() + "\t" + each.value());
    }
    if (System.getProperty("backup") != null) {
      Backups.unconfigured().take(client, System.getProperty("backup"), BackupProgress.NONE);
    }
    Files.write(Path.of("expected.tsv"), lines);
    new ProcessBuilder("kill", "-9", Long.toString(ProcessHandle.current().pid())).start();
    Thread.currentThread().join(); // Block until the process is killed.
  }

  /** Returns the key for a number. The result does not depend on the default locale. */
  private static String key(int number) {
    return "schlüssel-" + (number < 10 ? "0" : "") + number;
  }
}
