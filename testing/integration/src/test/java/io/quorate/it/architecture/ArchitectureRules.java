// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Dependency rules that are finer than Maven's module boundaries. They apply to the packages below
 * a given root, which contains either Quorate itself or a test fixture that violates the rules.
 */
final class ArchitectureRules {
  private static final Set<String> PURE_JDK_PACKAGES =
      Set.of(
          "java.lang",
          "java.lang.annotation",
          "java.lang.invoke",
          "java.lang.runtime",
          "java.nio",
          "java.nio.charset",
          "java.util",
          "java.util.function",
          "java.util.random",
          "java.util.stream",
          "java.util.zip",
          "org.jspecify.annotations");

  private static final Set<String> PURE_JDK_CLASSES =
      Set.of(
          "java.time.Duration",
          "java.security.MessageDigest",
          "java.security.NoSuchAlgorithmException");

  private final String root;

  ArchitectureRules(String root) {
    this.root = root;
  }

  /** A1: Protocol logic and replicated state use no I/O, threads or third-party libraries. */
  ArchRule pureCodeUsesOnlyPureCode() {
    return classes()
        .that(described("are pure", this::isPure))
        .should(
            forEachDependency(
                "use only the pure part of the JDK, the API, checks and each other",
                this::mayPureCodeUse))
        .as("A1: pure packages use only pure packages")
        .allowEmptyShould(true);
  }

  /** A2: Replicated code does not depend on clocks, threads, unseeded randomness or hash order. */
  ArchRule replicatedCodeIsDeterministic() {
    return classes()
        .that(described("are pure, apply commands or write snapshots", this::isReplicated))
        .should(
            haveNoAccess("call no nondeterministic methods", ArchitectureRules::isNondeterministic))
        .as("A2: replicated code is deterministic")
        .allowEmptyShould(true);
  }

  /** A3: Each third-party library is used only in its designated packages. */
  List<ArchRule> librariesAreConfined() {
    String eventLog = root + ".samples.eventlog..";
    return List.of(
        library("com.google.inject..", "..guice..", root + ".node..", eventLog),
        library("jakarta.inject..", "..guice..", root + ".node..", eventLog),
        library(
            "io.grpc..",
            root + ".grpc..",
            root + ".samples.kv.grpc",
            root + ".coordination.grpc",
            root + ".bench.peers.."),
        library(
            "com.google.protobuf..",
            "..codec..",
            eventLog,
            root + ".grpc..",
            root + ".samples.kv.grpc",
            root + ".coordination.grpc",
            root + ".bench.peers.."),
        library("org.rocksdb..", root + ".rocksdb.."),
        library("software.amazon.awssdk..", root + ".s3.aws.."),
        noClasses()
            .that()
            .resideInAPackage(root + ".core..")
            .and()
            .resideOutsideOfPackage(root + ".core.runtime..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..")
            .as("A3: core logs only in its runtime")
            .allowEmptyShould(true),
        noClasses()
            .that(described("are pure", this::isPure))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..")
            .as("A3: pure code emits trace events instead of logging")
            .allowEmptyShould(true));
  }

  /** A4: Package dependencies are acyclic. */
  ArchRule packagesFormNoCycle() {
    return slices()
        .matching(root + ".(**)")
        .should()
        .beFreeOfCycles()
        .as("A4: packages form no cycle")
        .allowEmptyShould(true);
  }

  /** A4: Types in internal packages are not public. */
  ArchRule internalTypesAreNotPublic() {
    return noClasses()
        .that()
        .resideInAPackage("..internal..")
        .should()
        .bePublic()
        .as("A4: internal types are not public")
        .allowEmptyShould(true);
  }

  /** A5: Only the runtime, adapters, executables and test suites create threads. */
  ArchRule onlyRuntimeAndAdaptersCreateThreads() {
    return classes()
        .that()
        .resideOutsideOfPackages(
            root + ".core.runtime..",
            root + ".grpc..",
            root + ".disk..",
            root + ".s3.request..",
            root + ".s3.aws..",
            root + ".s3.probe..",
            root + ".s3.endpoint..",
            root + ".s3.folder..",
            root + ".sim.contract..",
            root + ".sim.local..",
            root + ".bench..",
            root + ".cli..",
            root + ".samples..")
        .and()
        .haveNameNotMatching(
            ".*\\.sim\\.cluster\\.BlockingActorHost.*") // Uses threads as coroutines.
        .and()
        .doNotHaveFullyQualifiedName(root + ".coordination.SystemRuntime") // Renews leases.
        .should(haveNoAccess("create no thread", ArchitectureRules::createsThread))
        .as("A5: only the runtime and the adapters create threads")
        .allowEmptyShould(true);
  }

  /**
   * A5: A replica must not use virtual threads, because the application may block all carrier
   * threads.
   */
  ArchRule replicasUseNoVirtualThreads() {
    Set<String> factories =
        Set.of("ofVirtual", "startVirtualThread", "newVirtualThreadPerTaskExecutor");
    return classes()
        .that()
        .resideOutsideOfPackages(root + ".bench..", root + ".samples..", root + ".sim..")
        .and()
        .doNotHaveSimpleName("CallbackExecutor")
        .should(
            haveNoAccess(
                "not start virtual threads", access -> factories.contains(access.getName())))
        .as("A5: replicas use no virtual threads");
  }

  /** A5: The library must not need the common pool or its timer, which others may block. */
  ArchRule libraryAvoidsTheCommonPool() {
    return classes()
        .that()
        .resideOutsideOfPackages(
            root + ".bench..", root + ".cli..", root + ".samples..", root + ".sim..")
        .should(haveNoAccess("not use the common pool", ArchitectureRules::usesCommonPool))
        .as("A5: the library does not use the common pool");
  }

  private static boolean usesCommonPool(AccessTarget target) {
    String name = target.getName();
    boolean future = target.getOwner().getName().matches(".*(Future|CompletionStage)");
    return name.matches("commonPool|parallel(Stream)?")
        || (future && name.matches("orTimeout|completeOnTimeout|delayedExecutor"))
        || (future && name.endsWith("Async") && !target.getFullName().endsWith("Executor)"));
  }

  /**
   * A6: File names, file contents and messages do not depend on the default locale. This rule
   * cannot distinguish {@code "%d".formatted(…)} from the safe {@code "%s".formatted(…)}, so Error
   * Prone's DefaultLocale check covers that case. The test kit's {@code LocaleAndTimeZoneChecker}
   * is exempt, because it changes and restores the default locale on purpose.
   */
  ArchRule nothingUsesDefaultLocale() {
    return classes()
        .that()
        .doNotHaveFullyQualifiedName(root + ".sim.machine.LocaleAndTimeZoneChecker")
        .should(haveNoAccess("not use the default locale", ArchitectureRules::usesDefaultLocale))
        .as("A6: nothing depends on the default locale")
        .allowEmptyShould(true);
  }

  /** A7: the signatures of API types contain no internal type. */
  ArchRule apiExposesNoInternalTypes(ApiBoundary boundary) {
    return classes()
        .that(described("are API", boundary::isApi))
        .should(
            new ArchCondition<>("expose only API and SPI types") {
              @Override
              public void check(JavaClass type, ConditionEvents events) {
                Stream.of(
                        type.getSuperclass().stream(),
                        type.getInterfaces().stream(),
                        type.getTypeParameters().stream())
                    .<JavaType>flatMap(types -> types)
                    .forEach(each -> check(type.getName(), each.getAllInvolvedRawTypes(), events));
                for (JavaMember member : type.getMembers()) {
                  if (ApiBoundary.isAccessible(member)) {
                    check(member.getFullName(), member.getAllInvolvedRawTypes(), events);
                    if (member instanceof JavaCodeUnit code) {
                      check(code.getFullName(), code.getExceptionTypes(), events);
                    }
                  }
                }
              }

              private void check(String place, Iterable<JavaClass> types, ConditionEvents events) {
                for (JavaClass type : types) {
                  if (isAtOrBelow(type.getPackageName(), root)
                      && !boundary.isApi(type)
                      && !boundary.isSpi(type)) {
                    events.add(
                        SimpleConditionEvent.violated(type, place + " exposes " + type.getName()));
                  }
                }
              }
            })
        .as("A7: API signatures contain no internal types");
  }

  private ArchRule library(String library, String... allowedPackages) {
    return noClasses()
        .that()
        .resideOutsideOfPackages(allowedPackages)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .as("A3: " + library + " is used only in " + String.join(", ", allowedPackages))
        .allowEmptyShould(true);
  }

  private boolean isPure(JavaClass type) {
    String name = type.getPackageName();
    if (!isAtOrBelow(name, root)) {
      return false;
    }
    if (isAtOrBelow(name, root + ".core.outbox")) {
      return !type.getName().startsWith(root + ".core.outbox.OutboxRunner");
    }
    String inside = name.substring(root.length()) + ".";
    return inside.contains(".protocol.")
        || inside.contains(".message.")
        || inside.contains(".layout.")
        || isAtOrBelow(name, root + ".core.quorum")
        || isAtOrBelow(name, root + ".core.entries")
        || name.equals(root + ".core.group")
        || isAtOrBelow(name, root + ".core.lifecycle")
        || isAtOrBelow(name, root + ".core.log")
        || isAtOrBelow(name, root + ".core.time")
        || isAtOrBelow(name, root + ".core.session");
  }

  private boolean isReplicated(JavaClass type) {
    // These use the thread only for the duration of one call of the application's code: to pass an
    // argument through that code, or to undo what it did to the thread.
    if (Set.of("CallingReplica", "RocksDigestSelector", "StateTransaction", "ThreadState").stream()
        .anyMatch(each -> type.getName().equals(root + ".core.apply." + each))) {
      return false;
    }
    String name = type.getPackageName();
    if (isPure(type)
        || isAtOrBelow(name, root + ".core.apply")
        || isAtOrBelow(name, root + ".core.snapshot")) {
      return true;
    }
    if (!isAtOrBelow(type.getPackageName(), root + ".samples")) {
      return false;
    }
    JavaClass outermost = type;
    while (outermost.getEnclosingClass().isPresent() && !isStateMachine(outermost)) {
      outermost = outermost.getEnclosingClass().get();
    }
    return isStateMachine(outermost);
  }

  private boolean isStateMachine(JavaClass type) {
    return type.getAllRawInterfaces().stream().anyMatch(this::isStateMachineOfTheApi)
        || type.getAllRawSuperclasses().stream().anyMatch(this::isStateMachineOfTheApi);
  }

  private boolean isStateMachineOfTheApi(JavaClass type) {
    return isAtOrBelow(type.getPackageName(), root + ".api")
        && type.getSimpleName().endsWith("StateMachine");
  }

  private boolean mayPureCodeUse(Dependency dependency) {
    JavaClass target = dependency.getTargetClass().getBaseComponentType();
    String name = target.getPackageName();
    if (target.isPrimitive()
        || PURE_JDK_PACKAGES.contains(name)
        || PURE_JDK_CLASSES.contains(target.getName())
        || isAtOrBelow(name, root + ".api")
        || isAtOrBelow(name, root + ".core.check")) {
      return true;
    }
    String ownModule = module(dependency.getOriginClass());
    if (name.equals(ownModule)) {
      return true; // The module's root package holds the backend's configuration.
    }
    String targetModule = module(target);
    return isPure(target)
        && (targetModule.equals(ownModule) || targetModule.equals(root + ".core"));
  }

  /** Returns the root package of the module that contains a type. */
  private String module(JavaClass type) {
    String name = type.getPackageName();
    int dot = name.length() > root.length() ? name.indexOf('.', root.length() + 1) : -1;
    return dot < 0 ? name : name.substring(0, dot);
  }

  private static boolean isNondeterministic(AccessTarget target) {
    String owner = target.getOwner().getBaseComponentType().getName();
    String name = target.getName();
    int parameters =
        target instanceof CodeUnitAccessTarget unit ? unit.getRawParameterTypes().size() : 0;
    return switch (owner) {
      case "java.lang.System" ->
          Set.of("nanoTime", "currentTimeMillis", "identityHashCode", "getenv", "getProperty")
              .contains(name);
      case "java.lang.Thread", "java.lang.ThreadLocal", "java.lang.Runtime" -> true;
      case "java.util.Timer", "java.util.concurrent.ThreadLocalRandom" -> true;
      case "java.security.SecureRandom", "java.util.SplittableRandom" -> true;
      case "java.lang.Math", "java.lang.StrictMath" -> name.equals("random");
      case "java.util.Random" -> name.equals("<init>") && parameters == 0;
      case "java.util.UUID" -> name.equals("randomUUID");
      case "java.lang.Object" -> name.equals("hashCode");
      // The iteration order of these collections depends on salted or identity hashes.
      case "java.util.Set", "java.util.Map" -> Set.of("of", "ofEntries", "copyOf").contains(name);
      case "java.util.HashMap", "java.util.HashSet" -> name.equals("<init>");
      case "java.util.IdentityHashMap", "java.util.WeakHashMap" -> name.equals("<init>");
      case "java.util.stream.Collectors" ->
          Set.of("toSet", "toUnmodifiableSet", "toUnmodifiableMap").contains(name)
              || (name.equals("toMap") && parameters < 4)
              || (name.equals("groupingBy") && parameters < 3);
      default ->
          name.equals("parallelStream")
              || (owner.startsWith("java.util.stream.") && name.equals("parallel"))
              || (owner.startsWith("java.time.") && name.equals("now"))
              || (owner.equals("java.time.Clock")
                  && (name.startsWith("system") || name.startsWith("tick")));
    };
  }

  private static boolean createsThread(AccessTarget target) {
    String owner = target.getOwner().getName();
    String name = target.getName();
    int parameters =
        target instanceof CodeUnitAccessTarget unit ? unit.getRawParameterTypes().size() : 0;
    return switch (owner) {
      case "java.lang.Thread" ->
          Set.of("<init>", "ofVirtual", "ofPlatform", "startVirtualThread").contains(name);
      case "java.util.concurrent.Executors" -> name.startsWith("new");
      case "java.util.Timer",
          "java.util.concurrent.ThreadPoolExecutor",
          "java.util.concurrent.ScheduledThreadPoolExecutor" ->
          name.equals("<init>");
      case "java.util.concurrent.ForkJoinPool" ->
          name.equals("<init>") || name.equals("commonPool");
      // Without an explicit executor, these methods use the common pool or a separate delay thread.
      case "java.util.concurrent.CompletableFuture" ->
          Set.of("delayedExecutor", "orTimeout", "completeOnTimeout").contains(name)
              || (name.endsWith("Async") && parameters < asyncParametersWithExecutor(name));
      default ->
          name.equals("parallelStream")
              || (owner.startsWith("java.util.stream.") && name.equals("parallel"));
    };
  }

  private static boolean usesDefaultLocale(AccessTarget target) {
    String owner = target.getOwner().getName();
    String name = target.getName();
    if (target instanceof CodeUnitAccessTarget unit
        && unit.getRawParameterTypes().stream()
            .anyMatch(type -> type.isEquivalentTo(Locale.class))) {
      return false;
    }
    return switch (owner) {
      case "java.lang.String" -> Set.of("format", "toLowerCase", "toUpperCase").contains(name);
      case "java.io.PrintStream", "java.io.PrintWriter", "java.io.Console" ->
          Set.of("format", "printf").contains(name);
      case "java.util.Formatter", "java.util.Scanner" -> name.equals("<init>");
      case "java.util.Locale" -> name.equals("getDefault");
      case "java.time.format.DateTimeFormatter" ->
          name.equals("ofPattern") || name.startsWith("ofLocalized");
      case "java.time.format.DateTimeFormatterBuilder" -> name.equals("toFormatter");
      default ->
          owner.startsWith("java.text.") && (name.equals("<init>") || name.endsWith("Instance"));
    };
  }

  private static int asyncParametersWithExecutor(String method) {
    return switch (method) {
      case "thenCombineAsync",
          "thenAcceptBothAsync",
          "runAfterBothAsync",
          "applyToEitherAsync",
          "acceptEitherAsync",
          "runAfterEitherAsync" ->
          3;
      default -> 2;
    };
  }

  private static boolean isAtOrBelow(String packageName, String parent) {
    return packageName.equals(parent) || packageName.startsWith(parent + ".");
  }

  private static DescribedPredicate<JavaClass> described(
      String description, Predicate<JavaClass> predicate) {
    return DescribedPredicate.describe(description, predicate);
  }

  private static ArchCondition<JavaClass> forEachDependency(
      String description, Predicate<Dependency> allowed) {
    return new ArchCondition<>(description) {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          if (!allowed.test(dependency)) {
            events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
          }
        }
      }
    };
  }

  private static ArchCondition<JavaClass> haveNoAccess(
      String description, Predicate<AccessTarget> forbidden) {
    return new ArchCondition<>(description) {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (JavaAccess<?> access : type.getAccessesFromSelf()) {
          if (forbidden.test(access.getTarget())) {
            events.add(SimpleConditionEvent.violated(access, access.getDescription()));
          }
        }
      }
    };
  }
}
