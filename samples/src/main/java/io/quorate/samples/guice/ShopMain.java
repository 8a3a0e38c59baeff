// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Module;
import com.google.inject.Stage;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateModule;
import io.quorate.node.QuorateNode;
import io.quorate.paxos.guice.PaxosModule;
import io.quorate.raft.guice.RaftModule;
import io.quorate.s3.guice.S3Module;
import io.quorate.samples.guice.Shop.Total;
import io.quorate.vsr.guice.VsrModule;
import java.io.PrintStream;
import java.nio.file.Path;

/** Runs one replica of the {@link Shop} and buys a pear. The total grows with every run. */
public final class ShopMain {
  private ShopMain() {}

  /**
   * Runs the sample. The arguments are the backend, the data directory and the address: {@code raft
   * data 127.0.0.1:7101}.
   */
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 3) {
      throw new IllegalArgumentException("usage: ShopMain raft|vsr|paxos|s3 DIRECTORY HOST:PORT");
    }
    run(arguments[0], Path.of(arguments[1]), arguments[2], System.out);
  }

  static void run(String backend, Path directory, String address, PrintStream out)
      throws InterruptedException {
    ConfigBuilder settings =
        QuorateConfig.builder()
            .set("group", "shop")
            .set("data-dir", directory)
            .set("s3.store", "folder") // Only the S3 backend reads the s3 section.
            .set("s3.folder", directory.resolve("bucket"))
            .member("n1", address);
    Module replica =
        QuorateModule.builder(settings, "n1")
            .stateMachine(Shop.class)
            .effect("payments", Bank.class)
            .build();
    Injector injector =
        Guice.createInjector(Stage.PRODUCTION, replica, select(backend), new ShopModule(out));
    Checkout checkout = injector.getInstance(Checkout.class);
    try (QuorateNode node = injector.getInstance(QuorateNode.class)) {
      node.start();
      node.awaitReady();
      Total total = checkout.buy("ann", "pear");
      out.println("ann has paid " + total.cents() + " on " + node.config().backend());
    }
  }

  private static Module select(String backend) {
    return switch (backend) {
      case "raft" -> new RaftModule();
      case "vsr" -> new VsrModule();
      case "paxos" -> new PaxosModule();
      case "s3" -> new S3Module();
      default -> throw new IllegalArgumentException("unknown backend: " + backend);
    };
  }
}
