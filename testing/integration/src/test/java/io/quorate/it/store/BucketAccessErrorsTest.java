// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.Role;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.it.store.StoreEmulator.StoreBehavior;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a node reports the cause and the fix when its bucket rejects all requests. */
@Timeout(300)
@Tag("full")
final class BucketAccessErrorsTest {
  @TempDir private Path tempDir;

  private QuorateConfig config(int port, boolean probe) {
    return new LocalCluster(tempDir, "s3", 1)
        .withBucket("http://127.0.0.1:" + port)
        .configure("group = refused, s3.backoff-max = 200 ms, s3.probe = " + probe)
        .config("n1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "403 AccessDenied | grant s3:GetObject, s3:PutObject and s3:DeleteObject on the prefix",
        "403 RequestTimeTooSkewed | the local clock differs too much",
        "403 SignatureDoesNotMatch | check the access key ID and secret access key",
        "404 NoSuchBucket | the bucket does not exist; create it, or correct its name or region",
      })
  void startFailsIfStoreRejectsAllRequests(String error, String expectedMessage)
      throws IOException {
    try (var store = new StoreEmulator(StoreBehavior.DIRECTORY_BUCKET)) {
      store.setError(error);
      assertRefused(config(store.uri().getPort(), true), expectedMessage);
    }
  }

  @Test
  void missingBucketIsReported() throws IOException {
    try (S3Endpoint endpoint =
        S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withBucket("invoices"))) {
      assertRefused(config(endpoint.port(), true), "the bucket does not exist");
      assertThat(endpoint.objectKeys()).isEmpty();
    }
  }

  /** After a full outage, a node may start before its object store does. */
  @Test
  void aNodeWaitsForAStoreThatStartsLater() throws IOException {
    int port = FreePorts.nextPort();
    try (QuorateNode node = QuorateNode.start(config(port, true), new KvStateMachine())) {
      awaitError(node, "Connection refused");
      try (S3Endpoint late =
          S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withPort(port))) {
        awaitLeadership(node);
        assertThat(late.objectKeys()).isNotEmpty();
      }
    }
  }

  private static void assertRefused(QuorateConfig config, String expectedMessage) {
    assertThatThrownBy(() -> QuorateNode.start(config, new KvStateMachine()).close())
        .isInstanceOfSatisfying(StartException.class, e -> assertThat(e.isRetryable()).isTrue())
        .hasMessageContaining("bucket orders at ")
        .hasMessageContaining(expectedMessage);
  }

  /** Covers errors that appear after startup, such as revoked permissions or clock skew. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "403 AccessDenied | grant s3:GetObject",
        "403 RequestTimeTooSkewed | synchronize the clock",
        "404 NoSuchBucket | the bucket does not exist",
      })
  void runningNodeReportsStoreErrorAndRecovers(String error, String expectedMessage)
      throws IOException {
    try (var store = new StoreEmulator(StoreBehavior.DIRECTORY_BUCKET)) {
      store.setError(error);
      try (var node =
          QuorateNode.start(config(store.uri().getPort(), false), new KvStateMachine())) {
        awaitError(node, expectedMessage);
        store.setError(null);
        awaitLeadership(node);
        assertThat(protocol(node).roleReason()).doesNotContain(expectedMessage);
      }
    }
  }

  private static void awaitError(QuorateNode node, String message) {
    Await.untilAsserted(() -> assertThat(protocol(node).roleReason()).contains(message));
    assertThat(protocol(node).role()).isNotIn(Role.LEADER, Role.HALTED);
  }

  private static void awaitLeadership(QuorateNode node) {
    Await.until(() -> protocol(node).role() == Role.LEADER, () -> "no leader: " + protocol(node));
  }

  private static ReplicaStatus protocol(QuorateNode node) {
    return node.status().protocol();
  }

  @Test
  void unreachableStoreIsRetryableWithoutBootstrap() {
    QuorateConfig config =
        new LocalCluster(tempDir, "s3", 1)
            .withBucket("http://127.0.0.1:" + FreePorts.nextPort())
            .configure("bootstrap = never")
            .config("n1");
    assertThatThrownBy(() -> QuorateNode.start(config, new KvStateMachine()).close())
        .isInstanceOfSatisfying(StartException.class, e -> assertThat(e.isRetryable()).isTrue());
  }
}
