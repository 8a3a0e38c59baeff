// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.probe.ProbeClient.CheckFailedException;
import io.quorate.s3.probe.ProbeClient.InconclusiveException;
import io.quorate.s3.probe.ProbeReport.CheckResult;
import io.quorate.s3.probe.ProbeReport.CheckStatus;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tests whether a store provides the guarantees that the backend needs, using temporary keys that
 * it deletes afterwards.
 *
 * <p>The checks run in parallel, because each needs many round trips. A check that is inconclusive
 * or may have overloaded the store is repeated alone.
 */
public final class StoreProbe {
  private static final int NONCE_BYTES = 8;

  /**
   * The maximum number of times that a check is run when its writes keep ending with an unknown
   * outcome.
   */
  private static final int ATTEMPTS_MAX = 8;

  private static final Set<StoreRequirement> RACES =
      Set.of(
          StoreRequirement.ATOMIC_CREATE,
          StoreRequirement.ATOMIC_REPLACE,
          StoreRequirement.WHOLE_READS);

  private StoreProbe() {}

  /**
   * Probes a store.
   *
   * @param prefix the prefix of the scratch keys, to which a unique name is appended
   */
  public static ProbeReport run(ObjectStore store, String prefix, ProbeOptions options) {
    return run(store, prefix, options, requirement -> {});
  }

  /**
   * Probes a store and reports progress.
   *
   * @param onStart called before the probe waits for the result of each requirement
   */
  public static ProbeReport run(
      ObjectStore store, String prefix, ProbeOptions options, Consumer<StoreRequirement> onStart) {
    return run(store, prefix, options, onStart, System::nanoTime);
  }

  /** Probes a store, and measures {@link ProbeOptions#timeMax} with the given clock. */
  static ProbeReport run(
      ObjectStore store,
      String prefix,
      ProbeOptions options,
      Consumer<StoreRequirement> onStart,
      LongSupplier nanoClock) {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    String scratch = prefix + HexFormat.of().formatHex(nonce) + "/";
    ProbeClient client = new ProbeClient(store, scratch, options, nanoClock);
    var parallel = startInParallel(client, options);
    List<CheckResult> results = new ArrayList<>();
    for (StoreRequirement requirement : StoreRequirement.values()) {
      onStart.accept(requirement);
      Optional<CheckResult> first =
          parallel.isEmpty() ? Optional.empty() : parallel.get(requirement.ordinal()).join();
      CheckResult result =
          first.orElseGet(() -> {
            parallel.forEach(CompletableFuture::join);
            return runCheck(requirement, client, options, ATTEMPTS_MAX);
          });
      results.add(result);
      if (requirement == StoreRequirement.READ_AFTER_WRITE
          && result.verdict() == CheckStatus.UNKNOWN) {
        // Skip the remaining checks, which would also time out because the store is unavailable.
        parallel.stream()
            .flatMap(started -> started.join().stream())
            .filter(finished -> finished.verdict() == CheckStatus.BROKEN)
            .forEach(results::add);
        break;
      }
    }
    return new ProbeReport(List.copyOf(results), client.cleanUp());
  }

  /** Starts all checks, or none if the store fails a simple read or write. */
  private static List<CompletableFuture<Optional<CheckResult>>> startInParallel(
      ProbeClient client, ProbeOptions options) {
    try {
      client.sendWithRetries(new ObjectRequest.Get(client.key("absent"), null));
      client.sendOnce(new ObjectRequest.Put(client.key("present"), new byte[1]));
    } catch (InconclusiveException e) {
      return new ArrayList<>();
    }
    ExecutorService threads =
        Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("s3-check-", 0).factory());
    List<CompletableFuture<Optional<CheckResult>>> results = new ArrayList<>();
    for (StoreRequirement requirement : StoreRequirement.values()) {
      // Only the races take turns. A read that waited would give a lagging store time to catch up.
      ProbeClient fork = client.fork(/* takesTurns= */ RACES.contains(requirement));
      results.add(
          CompletableFuture.supplyAsync(() -> tryCheck(requirement, fork, options), threads));
    }
    threads.shutdown();
    return results;
  }

  /** Runs a check once. Returns empty if it must be repeated. A violation always counts. */
  private static Optional<CheckResult> tryCheck(
      StoreRequirement requirement, ProbeClient fork, ProbeOptions options) {
    CheckResult result = runCheck(requirement, fork, options, 1);
    boolean passed = result.verdict() == CheckStatus.KEPT && !fork.sawOverload();
    return passed || result.verdict() == CheckStatus.BROKEN
        ? Optional.of(result)
        : Optional.empty();
  }

  private static CheckResult runCheck(
      StoreRequirement requirement, ProbeClient client, ProbeOptions options, int attempts) {
    long startNanos = System.nanoTime();
    CheckStatus verdict = CheckStatus.UNKNOWN;
    String detail = "";
    boolean refused = false;
    for (int attempt = 1; attempt <= attempts && verdict == CheckStatus.UNKNOWN; attempt++) {
      client.useFreshKeys();
      try {
        detail = check(requirement, client, options);
        verdict = CheckStatus.KEPT;
      } catch (CheckFailedException e) {
        detail = String.valueOf(e.getMessage());
        verdict = CheckStatus.BROKEN;
      } catch (InconclusiveException e) {
        detail = String.valueOf(e.getMessage());
        refused = e.isRefusal();
        if (e.isFinal()) {
          break;
        }
      }
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return new CheckResult(
        requirement, verdict, detail, millis, refused && verdict == CheckStatus.UNKNOWN);
  }

  /** Tests one requirement and returns a summary of what it observed. */
  private static String check(
      StoreRequirement requirement, ProbeClient client, ProbeOptions options)
      throws CheckFailedException, InconclusiveException {
    var sequential = new SequentialRequestChecks(client);
    var races = new ConcurrentRequestChecks(client, options);
    return switch (requirement) {
      case READ_AFTER_WRITE -> sequential.checkReadAfterWrite();
      case LARGE_OBJECTS -> sequential.checkLargeObjects();
      case CREATE_ONLY -> sequential.checkCreateOnly();
      case COMPARE_AND_SET -> sequential.checkCompareAndSet();
      case ETAGS -> sequential.checkEtags();
      case CONDITIONAL_READ -> sequential.checkConditionalRead();
      case ATOMIC_CREATE -> races.checkAtomicCreate();
      case ATOMIC_REPLACE -> races.checkAtomicReplace();
      case WHOLE_READS -> races.checkAtomicReads();
      case LIST -> sequential.checkList();
    };
  }
}
