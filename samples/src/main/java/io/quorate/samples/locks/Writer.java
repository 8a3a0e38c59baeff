// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A process that writes to the storage under a lock. It reads a lock name from standard input,
 * acquires the lock and prints the token. It then writes the next input line to the storage, prints
 * the outcome, and repeats.
 */
public final class Writer {
  private static final Duration LEASE = Duration.ofSeconds(2);

  private Writer() {}

  /** Starts a writer. The arguments are the configuration and the address of the storage. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    URI storage = URI.create(arguments[1]);
    HttpClient http = HttpClient.newHttpClient();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (QuorateClient client =
            QuorateClient.connect(GroupConfig.load(Path.of(arguments[0]), Map.of()));
        LockClient locks = LockClient.open(client.log())) {
      System.out.println("ready");
      for (String lock = in.readLine(); lock != null; lock = in.readLine()) {
        try (LockClient.Lease lease = locks.acquire(lock, LEASE)) {
          System.out.println(lease.token());
          String text = in.readLine();
          if (text == null) {
            return;
          }
          // The lease may have expired by now. Checking again would not help, because the process
          // could pause right after the check.
          HttpRequest write =
              HttpRequest.newBuilder(storage)
                  .header("Fencing-Token", Long.toString(lease.token()))
                  .PUT(HttpRequest.BodyPublishers.ofString(text))
                  .build();
          int status = http.send(write, HttpResponse.BodyHandlers.discarding()).statusCode();
          System.out.println(status == 204 ? "written" : "refused");
        }
      }
    }
  }
}
