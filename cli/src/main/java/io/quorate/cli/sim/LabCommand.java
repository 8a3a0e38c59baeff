// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import com.sun.net.httpserver.SimpleFileServer.OutputLevel;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.Subcommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate lab}: serves the interactive protocol lab and opens it in a browser. */
@Command(
    name = "lab",
    description = "Opens an interactive visualization of the protocols in a browser.",
    footer = {
      "",
      "Serves the page on the loopback interface until SIGTERM or SIGINT. The page is"
          + " self-contained, so any web server can host its directory."
    })
public final class LabCommand extends Subcommand {
  /**
   * The possible locations of the lab's web page, relative to the installation root. They
   * correspond to a distribution, a fast build and a full build.
   */
  private static final List<String> DIRECTORIES =
      List.of("lab", "lab/page/target/fast/web", "lab/page/target/web");

  @Option(
      names = "--port",
      paramLabel = "<port>",
      defaultValue = "0",
      description = "Port to listen on, or 0 for any free port (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(names = "--no-open", description = "Print the URL without opening a browser.")
  private boolean noOpen;

  @Override
  public Integer call() throws InterruptedException {
    ArgumentUtils.checkPort(port);
    HttpServer server =
        start(findPageDirectory(Path.of(System.getProperty("quorate.root", "."))), port);
    CountDownLatch ended = onShutdown(() -> server.stop(0), "lab-stop");
    String address = "http://localhost:" + server.getAddress().getPort() + "/";
    out().println("ready: the lab is at " + address);
    if (!noOpen) {
      openBrowser(address);
    }
    ended.await();
    return 0;
  }

  /** Returns the directory of the most recently built page. */
  static Path findPageDirectory(Path root) {
    Path directory =
        DIRECTORIES.stream()
            .map(name -> root.resolve(name).resolve("lab-wasm.pack"))
            .filter(Files::exists)
            .max(Comparator.comparingLong(program -> program.toFile().lastModified()))
            .map(program -> program.toAbsolutePath().normalize().getParent())
            .orElse(null);
    if (directory == null) {
      throw CommandException.usageError(
          Files.exists(root.resolve("lib/jdk.sh"))
              ? "this distribution was built without the lab; rebuild it with the Maven"
                  + " option -Plab"
              : "the lab page is not built; run 'mvn -Pfast,lab package -DskipTests -pl"
                  + " lab/page -am'");
    }
    return directory;
  }

  static HttpServer start(Path directory, int port) {
    try {
      HttpServer server =
          SimpleFileServer.createFileServer(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
              directory,
              OutputLevel.NONE);
      server.start();
      return server;
    } catch (UncheckedIOException e) {
      throw CommandException.usageError(
          "cannot listen on port "
              + port
              + ": "
              + Objects.requireNonNullElse(e.getCause(), e).getMessage()
              + "; try --port 0");
    }
  }

  /** Tries to open the address in a browser. */
  private static void openBrowser(String address) {
    String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    List<String> opener = List.of("xdg-open", address);
    if (system.contains("mac")) {
      opener = List.of("open", address);
    } else if (system.contains("win")) {
      opener = List.of("rundll32", "url.dll,FileProtocolHandler", address);
    }
    try {
      var _ =
          new ProcessBuilder(opener)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      // Ignore the failure, which is expected on a headless machine. The address has already been
      // printed.
    }
  }
}
