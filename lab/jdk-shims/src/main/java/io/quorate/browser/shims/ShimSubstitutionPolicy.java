// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.Map;
import java.util.Set;
import org.teavm.extension.spi.substitution.SubstitutionPolicy;
import org.teavm.extension.spi.substitution.SubstitutionSink;

/** Configures TeaVM to substitute the classes in this package for the originals. */
public final class ShimSubstitutionPolicy implements SubstitutionPolicy {
  private static final String SHIM_PACKAGE = "io.quorate.browser.shims";

  /**
   * The names of the classes that replace the protobuf runtime. The helper classes are listed too,
   * so that TeaVM renames all references consistently.
   */
  private static final Set<String> PROTOBUF =
      Set.of(
          "ByteString",
          "ProtoMessage",
          "ProtoReader",
          "ProtoWriter",
          "InvalidProtocolBufferException");

  /** Simple names of the replaced classes, by package. Nested classes are replaced with them. */
  private static final Map<String, Set<String>> CLASSES =
      Map.ofEntries(
          Map.entry("com.google.protobuf", PROTOBUF),
          Map.entry(
              "io.quorate.core.apply",
              Set.of("RecordClasses", "ReloadingClassLoader", "ThreadState")),
          Map.entry("io.quorate.core.client", Set.of("ResponseFuture")),
          Map.entry("io.quorate.core.log", Set.of("Bytes")),
          Map.entry("io.quorate.core.runtime", Set.of("CallbackExecutor", "ReplicaLogger")),
          Map.entry("java.security", Set.of("MessageDigest")),
          Map.entry(
              "java.util",
              Set.of("ArrayDeque", "HexFormat", "PriorityQueue", "SplittableRandom", "UUID")),
          Map.entry(
              "java.util.concurrent",
              Set.of("CompletableFuture", "CompletionException", "Future", "Semaphore")),
          Map.entry(
              "java.util.concurrent.atomic",
              Set.of("AtomicLongArray", "AtomicReferenceArray", "LongAdder")),
          Map.entry("java.util.concurrent.locks", Set.of("ReentrantLock")),
          Map.entry("java.util.random", Set.of("RandomGenerator")),
          Map.entry("java.util.zip", Set.of("CRC32C")),
          Map.entry("org.slf4j", Set.of("LoggerFactory")));

  @Override
  public void contribute(SubstitutionSink sink) {
    CLASSES.forEach((from, names) ->
        sink.selectClasses(
                name -> isInPackage(name, from) && names.contains(topLevelName(name, from)))
            .replacePackage(from, SHIM_PACKAGE));
    for (String protocol : Set.of("raft", "vsr", "paxos", "s3")) {
      String heads = "io.quorate." + protocol + ".codec.proto";
      sink.selectClasses(name -> isInPackage(name, heads))
          .replacePackage(heads, "io.quorate.browser.heads." + protocol);
    }
  }

  private static boolean isInPackage(String name, String packageName) {
    return name.startsWith(packageName + ".") && name.indexOf('.', packageName.length() + 1) < 0;
  }

  private static String topLevelName(String name, String packageName) {
    int inner = name.indexOf('$');
    return name.substring(packageName.length() + 1, inner < 0 ? name.length() : inner);
  }
}
