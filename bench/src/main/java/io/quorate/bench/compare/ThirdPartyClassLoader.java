// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;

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
  private static final int PARENT_LEVELS_MAX = 2;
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
    Path own = codeLocation();
    Path directory = findJarDirectory(own, peer);
    List<URL> urls = new ArrayList<>();
    try (Stream<Path> files =
        Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
      for (Path jar : files.sorted().toList()) {
        urls.add(jar.toUri().toURL());
      }
      if (urls.isEmpty()) {
        throw new RunFailedException(
            "the jars for "
                + peer
                + " are missing from "
                + directory
                + ". Copy them from the distribution archive, or build them with Maven");
      }
      urls.add(own.toUri().toURL());
    } catch (MalformedURLException e) {
      throw new IllegalStateException("cannot create a URL for a file in " + directory, e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + directory, e);
    }
    ThirdPartyClassLoader loader = new ThirdPartyClassLoader(urls.toArray(new URL[0]));
    return loader.withContextLoader(() -> loader.new IsolatedContender(newAdapter(peer, loader)));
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
    Path first = own.resolveSibling("peers").resolve(peer);
    Path at = own.getParent();
    for (int above = 0; above < PARENT_LEVELS_MAX && at != null; above++) {
      Path directory = at.resolve("peers").resolve(peer);
      if (Files.isDirectory(directory)) {
        return directory;
      }
      at = at.getParent();
    }
    return first;
  }

  private static Path codeLocation() {
    try {
      return Path.of(
          ThirdPartyClassLoader.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("cannot locate the benchmark classes", e);
    }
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

  private <T> T withContextLoader(java.util.function.Supplier<T> work) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(this);
    try {
      return work.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /**
   * Sets the context class loader around calls to a third-party library, so that its threads
   * inherit it.
   */
  private final class IsolatedContender implements Contender {
    private final Contender peer;

    IsolatedContender(Contender peer) {
      this.peer = peer;
    }

    @Override
    public boolean setWaiting(boolean waiting) {
      return peer.setWaiting(waiting);
    }

    @Override
    public int extraPorts() {
      return peer.extraPorts();
    }

    @Override
    public ContenderDescription describe(ClusterUnderTestConfig setup) {
      return peer.describe(setup);
    }

    @Override
    public Replica start(ClusterUnderTestConfig setup, int node) {
      return withContextLoader(() -> peer.start(setup, node));
    }

    @Override
    public LoadClient connect(ClusterUnderTestConfig setup) {
      return withContextLoader(() -> peer.connect(setup));
    }

    @Override
    public void cleanUp(ClusterUnderTestConfig setup) {
      peer.cleanUp(setup);
    }
  }
}
