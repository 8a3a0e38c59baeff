// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.ClassLoaders;
import io.quorate.bench.Forwarding;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Loads a third-party library and its dependencies in isolation. SOFAJRaft, for example, needs much
 * older protobuf and Netty versions than Quorate. The jars are loaded on demand from {@code
 * peers/<name>}, next to Quorate's jars or compiled classes.
 *
 * <p>The library shares the logging facade, RocksDB, and all of Quorate's classes but the adapter.
 * RocksDB is shared because two versions of its native library in one process would share static
 * variables and crash.
 *
 * <p>When you upgrade a library, compare the dependencies in its POM with {@code bench/pom.xml}.
 */
final class PeerLoader {
  private static final String ADAPTERS = "io.quorate.bench.peers.";
  private static final List<String> SHARED = List.of("io.quorate.", "org.slf4j.", "org.rocksdb.");

  private PeerLoader() {}

  /** Loads the adapter for a peer, in a new class loader unless it uses Quorate's own gRPC. */
  static Contender load(String peer) {
    if (peer.equals(ContenderRegistry.ECHO) || peer.equals(ContenderRegistry.ETCD)) {
      return newAdapter(peer, PeerLoader.class.getClassLoader());
    }
    URL own = ClassLoaders.locationOf(PeerLoader.class);
    Path directory = findJarDirectory(Path.of(URI.create(own.toString())), peer);
    List<URL> urls = new ArrayList<>(ClassLoaders.jarsIn(directory));
    if (urls.isEmpty()) {
      throw new RunFailedException(
          "the jars for %s are missing from %s. Copy them from the distribution archive, or build them with Maven"
              .formatted(peer, directory));
    }
    urls.add(own);
    ClassLoader loader = ClassLoaders.isolated("peer", urls, PeerLoader::isShared);
    Contender adapter = ClassLoaders.withContext(loader, () -> newAdapter(peer, loader));
    // The library's threads must inherit its class loader.
    for (String method : List.of("start", "connect")) {
      adapter =
          Forwarding.intercept(
              Contender.class,
              adapter,
              method,
              (_, original) ->
                  ClassLoaders.withContext(loader, () -> Objects.requireNonNull(original.call())));
    }
    return adapter;
  }

  private static Contender newAdapter(String peer, ClassLoader loader) {
    String adapter =
        ADAPTERS
            + peer
            + "."
            + Character.toUpperCase(peer.charAt(0))
            + peer.substring(1)
            + "Contender";
    try {
      return loader
          .loadClass(adapter)
          .asSubclass(Contender.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new RunFailedException("cannot load " + peer + ": " + e, e);
    }
  }

  /**
   * Finds the jar directory of a third-party library, in the distribution or in the module's target
   * directory.
   */
  private static Path findJarDirectory(Path own, String peer) {
    Path beside = own.resolveSibling("peers").resolve(peer);
    Path above = own.resolveSibling("../peers").resolve(peer).normalize();
    return !Files.isDirectory(beside) && Files.isDirectory(above) ? above : beside;
  }

  private static boolean isShared(String type) {
    return !type.startsWith(ADAPTERS) && SHARED.stream().anyMatch(type::startsWith);
  }
}
