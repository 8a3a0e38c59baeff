// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import com.google.inject.Injector;
import io.quorate.api.NodeId;
import io.quorate.api.error.Closed;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateClientModule;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.QuorateModule;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateRuntime;
import io.quorate.node.config.DataSize;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("full")
@Timeout(300)
final class QuorateRuntimeTest {
  /** The threads of the JDK and of Netty that serve the whole JVM. */
  private static final String FOREIGN_THREADS =
      "(ForkJoinPool|VirtualThread|globalEventExecutor|CompletableFutureDelay|Attach).*";

  @TempDir private Path directory;

  @Test
  @ResourceLock(MultiProcessCluster.CPU)
  @Tag("essential")
  void runtimesAreIndependentAndLeaveNoThreads() throws IOException {
    try (S3ServerProcess s3 = S3ServerProcess.start(directory)) {
      assertThat(TestProcess.java(Program.class, directory.toString(), s3.url()).run())
          .contains("remaining threads: []");
    }
  }

  @Test
  void guiceSuppliesTheBoundRuntimeOrTheSharedOne() {
    assertThat(Guice.createInjector().getInstance(QuorateRuntime.class))
        .isSameAs(QuorateRuntime.shared());
    QuorateConfig config = new LocalCluster(directory, "raft", 1).config("n1");
    QuorateRuntime runtime = QuorateRuntime.create();
    Injector parent =
        Guice.createInjector(binder -> binder.bind(QuorateRuntime.class).toInstance(runtime));
    QuorateNode node =
        parent
            .createChildInjector(new QuorateModule(config, new KvStateMachine()))
            .getInstance(QuorateNode.class);
    QuorateClient client =
        parent
            .createChildInjector(QuorateClientModule.builder(config.groupConfig()).build())
            .getInstance(QuorateClient.class);
    node.start();

    runtime.close();

    assertThatThrownBy(node::status).isInstanceOf(Closed.class);
    assertThat(Await.failure(client.log().submit(new byte[1]))).isInstanceOf(Closed.class);
    try (QuorateHost host = parent.getInstance(QuorateHost.class)) {
      assertThatThrownBy(() -> host.start(config, new KvStateMachine()))
          .hasMessage("this runtime is closed");
    }
  }

  /** Runs in its own JVM, in which any use of the shared runtime would leave threads behind. */
  static final class Program {
    public static void main(String[] arguments) {
      Set<Thread> before = Thread.getAllStackTraces().keySet();
      Path root = Path.of(arguments[0]);
      run(new LocalCluster(root.resolve("raft"), "raft", 3));
      run(new LocalCluster(root.resolve("folder"), "s3", 3));
      run(
          new LocalCluster(root.resolve("bucket"), "s3", 3)
              .withBucket(arguments[1])
              .set("s3.probe", false));
      System.out.println(
          "remaining threads: "
              + Thread.getAllStackTraces().keySet().stream()
                  .filter(thread -> !before.contains(thread))
                  .map(Thread::getName)
                  .filter(name -> !name.matches(FOREIGN_THREADS))
                  .sorted()
                  .toList());
    }

    private static void run(LocalCluster group) {
      QuorateRuntime first = QuorateRuntime.create(1, DataSize.ofMebibytes(64));
      try (QuorateRuntime second = QuorateRuntime.create()) {
        group
            .withStarter(config ->
                QuorateNode.builder(config, new KvStateMachine())
                    .runtime(config.node().value().equals("n1") ? first : second)
                    .onRole(change -> {})
                    .whileLeading(lead -> {})
                    .start())
            .startAll();
        QuorateClient client =
            QuorateClient.connect(
                group.config("n1").groupConfig(),
                ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT),
                second);
        client.requireGroup();
        KvClient store = Await.value(KvClient.open(client.log()));
        assertThat(Await.value(store.increment("count", 1))).isEqualTo(1);
        Await.value(KvClient.open(group.node("n1").log()));
        Await.value(client.report(NodeId.of("n1"), Await.TIMEOUT));

        first.close();

        assertThat(Await.value(store.increment("count", 1))).isEqualTo(2);
      }
    }
  }
}
