// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.spi.ToolProvider;

/**
 * Runs all compilations of a Maven build in a single JVM, so that javac and Error Prone warm up
 * only once. Maven starts this server, and {@code build/javac} is its client.
 *
 * <p>A request consists of two lines: the authentication token and an {@code @argfile} for javac.
 * The response is the exit status of javac on one line, followed by its output.
 *
 * <p>The server is needed only while Maven may run on JDK 17, which cannot compile the sources in
 * its own JVM.
 */
final class CompileServer {
  private static final long STACK_BYTES = 16 << 20;

  /**
   * Authenticates clients. Other local users must not be able to submit requests, because
   * annotation processors can run arbitrary code.
   */
  private static final String TOKEN = UUID.randomUUID().toString();

  /**
   * Serves requests until the parent process exits.
   *
   * @param args the file to which the process id, port and token are written for clients
   */
  public static void main(String[] args) throws IOException {
    ProcessHandle self = ProcessHandle.current();
    self.parent().orElseThrow().onExit().thenRun(() -> System.exit(0));
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
      publish(Path.of(args[0]), self.pid() + " " + server.getLocalPort() + " " + TOKEN + "\n");
      while (true) {
        Socket client = server.accept();
        Thread.ofPlatform().daemon().stackSize(STACK_BYTES).start(() -> serve(client));
      }
    }
  }

  private static void publish(Path file, String address) throws IOException {
    Files.createDirectories(file.getParent());
    Path ownerOnly = Files.createTempFile(file.getParent(), "compile-server", null);
    Files.writeString(ownerOnly, address);
    Files.move(ownerOnly, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void serve(Socket client) {
    try (client) {
      var request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      if (TOKEN.equals(request.readLine())) {
        String arguments = request.readLine();
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int status = ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, arguments);
        client.getOutputStream().write((status + "\n" + output).getBytes(UTF_8));
      }
    } catch (IOException e) {
      // Ignore the failure. A client that receives no exit status runs javac itself.
    }
  }
}
