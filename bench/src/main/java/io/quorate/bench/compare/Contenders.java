// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.node.plugin.BackendPlugin;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;

/** Looks up contenders by name: Quorate's backends and third-party libraries (peers). */
public final class Contenders {
  /** Names of the backends on the class path. */
  public static final List<String> BACKENDS =
      ServiceLoader.load(BackendPlugin.class, Contenders.class.getClassLoader()).stream()
          .map(plugin -> plugin.get().name())
          .toList();

  /** Names of the third-party libraries. */
  public static final List<String> PEERS = List.of("ratis", "jraft", "aeron");

  /** One instance per contender, because a peer's threads and pools live as long as the process. */
  private static final Map<String, Contender> LOADED = new ConcurrentHashMap<>();

  private Contenders() {}

  /**
   * Validates the settings of Quorate's backends before anything starts.
   *
   * @throws io.quorate.node.config.ConfigurationException if any are invalid; it lists all problems
   */
  public static void check(CompareOptions options) {
    for (String name : options.backends()) {
      if (BACKENDS.contains(name)) {
        new QuorateContender(name).check(options);
      }
    }
  }

  /**
   * Returns the contender with the given name.
   *
   * @throws ContenderFailure if a peer's jars are missing; the message names the expected directory
   */
  static Contender named(String name) {
    return LOADED.computeIfAbsent(
        name, each -> PEERS.contains(each) ? PeerLoader.load(each) : new QuorateContender(each));
  }
}
