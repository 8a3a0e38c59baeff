// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import java.nio.file.Path;
import java.util.Map;

/** A service that reads its limit from the configuration store and prints every new value. */
public final class Service {
  static final String LIMIT = "limit";

  private Service() {}

  /**
   * Starts the service. The arguments are the configuration of the group, and the name of the
   * service.
   */
  public static void main(String[] arguments) throws InterruptedException {
    GroupConfig group = GroupConfig.load(Path.of(arguments[0]), Map.of());
    try (QuorateClient client = QuorateClient.connect(group)) {
      ConfigClient config = new ConfigClient(client.log());
      config.follow(
          arguments[1],
          settings -> System.out.println(settings.values().getOrDefault(LIMIT, "no limit")));
    }
  }
}
