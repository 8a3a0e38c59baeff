// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.ClassLoaders;
import io.quorate.bench.Forwarding;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;

/**
 * Loads a third-party library and its dependencies in isolation. SOFAJRaft, for example, needs much
 * older protobuf and Netty versions than Quorate. The jars are loaded on demand from {@code
 * peers/<name>}, next to Quorate's jars or compiled classes.
 *
 * <p>The parent loader provides the JDK, Quorate's classes except the adapter, the logging facade
 * and RocksDB. RocksDB is shared because two versions of its native library in one process would
 * share static variables and crash.
 *
 * <p>When you upgrade a library, compare the dependencies in its POM with {@code bench/pom.xml}.
 */
final class ThirdPartyClassLoader extends URLClassLoader {
  private static final String ADAPTERS = "io.quorate.bench.peers.";
  private static final List<String> SHARED =
      List.of("java.", "javax.", "jdk.", "sun.", "io.quorate.", "org.slf4j.", "org.rocksdb.");

  private ThirdPartyClassLoader(URL[] urls) {
    super("peer", urls, ThirdPartyClassLoader.class.getClassLoader());
  }

  /** Loads the adapter for a peer, in a new class loader unless it uses Quorate's own gRPC. */
  static Contender load(String peer) {
    if (peer.equals(ContenderRegistry.ECHO) || peer.equals(ContenderRegistry.ETCD)) {
      return newAdapter(peer, ThirdPartyClassLoader.class.getClassLoader());
    }
    URL own = ClassLoaders.locationOf(ThirdPartyClassLoader.class);
    Path directory = findJarDirectory(Path.of(URI.create(own.toString())), peer);
    List<URL> urls = new ArrayList<>(ClassLoaders.jarsIn(directory));
    if (urls.isEmpty()) {
      throw new RunFailedException(
          "the jars for %s are missing from %s. Copy them from the distribution archive, or build them with Maven"
              .formatted(peer, directory));
    }
    urls.add(own);
    ClassLoader loader = new ThirdPartyClassLoader(urls.toArray(URL[]::new));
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

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    boolean isolated =
        name.startsWith(ADAPTERS) || SHARED.stream().noneMatch(each -> name.startsWith(each));
    if (!isolated) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded == null) {
        try {
          loaded = findClass(name);
        } catch (ClassNotFoundException e) {
          // Fall back to the platform class loader for JDK packages outside java and javax, such as
          // org.w3c.
          loaded = ClassLoader.getPlatformClassLoader().loadClass(name);
        }
      }
      return loaded;
    }
  }

  @Override
  public URL getResource(String name) {
    URL own = findResource(name);
    return own != null ? own : super.getResource(name);
  }

  /**
   * Hides the services and native libraries on Quorate's class path from the third-party library.
   */
  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return findResources(name);
  }
}
