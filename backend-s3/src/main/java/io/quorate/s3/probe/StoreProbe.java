// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.s3.probe.ProbeClient.CheckFailedException;
import io.quorate.s3.probe.ProbeClient.InconclusiveException;
import io.quorate.s3.probe.ProbeReport.CheckResult;
import io.quorate.s3.probe.ProbeReport.CheckStatus;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tests whether a store provides the guarantees that the backend needs, using temporary keys that
 * it deletes afterwards. A probe blocks for about as long as its three concurrency checks take, or
 * longer if the store does not respond.
 */
public final class StoreProbe {
  private static final int NONCE_BYTES = 8;

  /**
   * The maximum number of times that a check is run when its writes keep ending with an unknown
   * outcome.
   */
  private static final int ATTEMPTS_MAX = 8;

  private StoreProbe() {}

  /** Tests one requirement and returns a summary of what it observed. */
  private interface Check {
    String run() throws CheckFailedException, InconclusiveException;
  }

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
   * @param onStart called before each requirement is checked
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
    SequentialRequestChecks sequential = new SequentialRequestChecks(client);
    ConcurrentRequestChecks races = new ConcurrentRequestChecks(client, options);
    List<CheckResult> results = new ArrayList<>();
    for (StoreRequirement requirement : StoreRequirement.values()) {
      Check check =
          switch (requirement) {
            case READ_AFTER_WRITE -> sequential::checkReadAfterWrite;
            case LARGE_OBJECTS -> sequential::checkLargeObjects;
            case CREATE_ONLY -> sequential::checkCreateOnly;
            case COMPARE_AND_SET -> sequential::checkCompareAndSet;
            case ETAGS -> sequential::checkEtags;
            case CONDITIONAL_READ -> sequential::checkConditionalRead;
            case ATOMIC_CREATE -> races::checkAtomicCreate;
            case ATOMIC_REPLACE -> races::checkAtomicReplace;
            case WHOLE_READS -> races::checkAtomicReads;
            case LIST -> sequential::checkList;
          };
      onStart.accept(requirement);
      CheckResult result = runCheck(requirement, check, client);
      results.add(result);
      if (requirement == StoreRequirement.READ_AFTER_WRITE
          && result.verdict() == CheckStatus.UNKNOWN) {
        // Skip the remaining checks, which would also time out because the store is unavailable.
        break;
      }
    }
    return new ProbeReport(List.copyOf(results), client.cleanUp());
  }

  private static CheckResult runCheck(
      StoreRequirement requirement, Check check, ProbeClient client) {
    long startNanos = System.nanoTime();
    CheckStatus verdict = CheckStatus.UNKNOWN;
    String detail = "";
    boolean refused = false;
    for (int attempt = 1; attempt <= ATTEMPTS_MAX && verdict == CheckStatus.UNKNOWN; attempt++) {
      client.useFreshKeys();
      try {
        detail = check.run();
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
}
