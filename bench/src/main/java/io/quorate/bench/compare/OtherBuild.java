// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.ClassLoaders;
import io.quorate.bench.WorkerJvm;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A backend of another build of Quorate. This build's benchmark classes are loaded a second time,
 * on top of the other build's jars, so both run the same adapter and state machine.
 */
public final class OtherBuild implements Contender {
  /** The types that pass between the builds, and the libraries that must exist only once. */
  private static final List<String> SHARED =
      List.of(
          Replica.class.getName(),
          LoadClient.class.getName(),
          ContenderDescription.class.getName(),
          RunFailedException.class.getName(),
          "org.slf4j",
          "org.rocksdb");

  private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

  private final String directory;
  private final ClassLoader loader;

  /** Throws {@link IllegalArgumentException} if the directory has no build. */
  OtherBuild(String directory) {
    this.directory = directory;
    this.loader =
        LOADERS.computeIfAbsent(
            directory,
            name ->
                ClassLoaders.isolated(
                    "other-build", classPath(Path.of(name)), OtherBuild::isShared));
  }

  private static List<URL> classPath(Path directory) {
    for (String place : List.of("cli/target/quorate/lib", "lib", "")) {
      List<URL> jars = new ArrayList<>(ClassLoaders.jarsIn(directory.resolve(place)));
      if (jars.stream().anyMatch(jar -> jar.getPath().matches(".*/quorate-node[^/]*"))) {
        jars.removeIf(jar -> jar.getPath().matches(".*/quorate-bench[^/]*"));
        jars.addFirst(ClassLoaders.locationOf(OtherBuild.class));
        return jars;
      }
    }
    throw new IllegalArgumentException(
        "--build: "
            + directory
            + " has no jars of Quorate. Pass a distribution, or a checkout in which './quorate"
            + " --version' has run");
  }

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    return call(ContenderDescription.class, setup, 0);
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    return call(Replica.class, setup, node);
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    return call(LoadClient.class, setup, 0);
  }

  private <T> T call(Class<T> type, ClusterUnderTestConfig setup, int node) {
    try {
      String json = WorkerJvm.JSON.writeValueAsString(setup);
      Method create =
          loader
              .loadClass(OtherBuild.class.getName())
              .getMethod("create", Class.class, String.class, int.class);
      return type.cast(
          ClassLoaders.withContext(loader, () -> create.invoke(null, type, json, node)));
    } catch (ReflectiveOperationException | IOException | LinkageError e) {
      throw new RunFailedException(
          "--build: cannot run "
              + setup.contender()
              + " from "
              + directory
              + ": "
              + Objects.requireNonNullElse(e.getCause(), e),
          e);
    }
  }

  /** Creates an object of a shared type. This method runs in the other build's class loader. */
  public static Object create(Class<?> type, String json, int node) throws IOException {
    var setup = WorkerJvm.JSON.readValue(json, ClusterUnderTestConfig.class);
    var contender = new QuorateContender();
    if (type == Replica.class) {
      return contender.start(setup, node);
    }
    return type == LoadClient.class ? contender.connect(setup) : contender.describe(setup);
  }

  private static boolean isShared(String type) {
    String path = type.replace('$', '.') + ".";
    return SHARED.stream().anyMatch(shared -> path.startsWith(shared + "."));
  }
}
