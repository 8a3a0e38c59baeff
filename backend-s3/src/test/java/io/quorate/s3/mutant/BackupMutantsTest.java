// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.s3.backup.BackupCleanupTest;
import io.quorate.s3.backup.S3BackupStore;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.BlockingObjectStoreClientTest;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/**
 * Mutation tests for backup cleanup. Each mutant wrongly assumes that a request was not executed if
 * it received no response.
 */
final class BackupMutantsTest implements MutantSuite {
  private static final String SENT = "referenced = true;";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("wait for the oldest request before sending another")
            .replace(
                BlockingObjectStoreClient.class,
                "awaitAny(inFlight.keySet())",
                "inFlight.keySet().iterator().next()")
            .failsTest(
                BlockingObjectStoreClientTest.class,
                "slowResponseDoesNotDelayTheOtherRequests",
                "the order of the reads"),
        named("delete the parts after the manifest was sent")
            .replace(S3BackupStore.class, SENT, "")
            .failsTest(
                BackupCleanupTest.class,
                "backupInterruptedDuringManifestWriteKeepsItsParts",
                "manifest and part"),
        named("delete the snapshot after the root was sent")
            .replace("NewLog", SENT, "")
            .failsTest(
                BackupCleanupTest.class,
                "restoreInterruptedDuringRootWriteKeepsItsSnapshot",
                "root, manifest and part"));
  }
}
