// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectRequest.Create;
import io.quorate.core.protocol.ObjectRequest.Delete;
import io.quorate.core.protocol.ObjectRequest.Get;
import io.quorate.core.protocol.ObjectRequest.Replace;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ObjectResult.Found;
import io.quorate.core.protocol.ObjectResult.Stored;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The part of {@link ObjectStoreContract} in which several stores write one key concurrently. */
@Timeout(300)
public abstract class ObjectStoreConcurrencyContract {
  final List<ObjectStore> opened = new ArrayList<>();
  ObjectStoreHarness bucket;
  ObjectStoreTestClient client;

  /** The number of concurrent writes to one key. */
  private static final int WRITERS = 16;

  /** Returns a new, empty bucket, which the test closes. */
  protected abstract ObjectStoreHarness bucket() throws IOException;

  /** Sends the requests concurrently, round-robin across the stores, and returns their results. */
  private static List<ObjectResult> race(
      List<ObjectStoreTestClient> stores, List<ObjectRequest> requests) {
    List<ObjectStoreTestClient.PendingRequest> client = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      client.add(stores.get(i % stores.size()).sendAsync(requests.get(i)));
    }
    return stores.get(0).await(client);
  }

  /** Asserts that at most one write succeeded, and that the object contains its bytes. */
  private static void assertOneWinner(
      ObjectStoreTestClient reader,
      List<ObjectRequest> requests,
      List<ObjectResult> results,
      int round) {
    List<Integer> winners = new ArrayList<>();
    List<Integer> indeterminate = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      ObjectResult result = results.get(i);
      if (result instanceof Stored) {
        winners.add(i);
      } else if (!ObjectStoreTestClient.isDefinite(result)) {
        indeterminate.add(i);
      } else {
        assertThat(result)
            .as("result of an unsuccessful concurrent write in round %s", round)
            .isInstanceOf(ObjectResult.PreconditionFailed.class);
      }
    }
    assertThat(winners).as("successful writes in round %s", round).hasSizeLessThanOrEqualTo(1);
    Found found = reader.read(requests.get(0).key());
    List<Integer> authors = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      if (Arrays.equals(body(requests.get(i)), found.bytes())) {
        authors.add(i);
      }
    }
    // If no write was acknowledged, the object must come from a write with an unknown outcome.
    assertThat(authors).as("writes that match the stored object after round %s", round).hasSize(1);
    assertThat(winners.isEmpty() ? indeterminate : winners).contains(authors.get(0));
    for (ObjectResult result : results) {
      if (result instanceof Stored stored) {
        assertThat(found.etag()).isEqualTo(stored.etag());
      }
    }
  }

  private static byte[] body(ObjectRequest request) {
    return switch (request) {
      case Create create -> create.bytes();
      case Replace replace -> replace.bytes();
      case ObjectRequest.Put put -> put.bytes();
      case Get get -> new byte[0];
      case Delete delete -> new byte[0];
      case ObjectRequest.List list -> new byte[0];
    };
  }

  @BeforeEach
  final void openBucket() throws IOException {
    bucket = bucket();
    client = open();
  }

  @AfterEach
  final void closeBucket() throws IOException {
    opened.forEach(ObjectStore::close);
    bucket.close();
  }

  /** Opens another store on the bucket. */
  final ObjectStoreTestClient open() throws IOException {
    opened.add(bucket.open());
    return new ObjectStoreTestClient(bucket, opened.getLast());
  }

  @Test
  public void onlyOneConcurrentCreateSucceeds() throws IOException {
    List<ObjectStoreTestClient> stores = List.of(client, open());
    for (int round = 0; round < bucket.rounds(); round++) {
      String key = bucket.prefix() + "slot-" + round;
      List<ObjectRequest> requests = new ArrayList<>();
      for (int writer = 0; writer < WRITERS; writer++) {
        requests.add(new Create(key, bytes("writer " + writer + " of round " + round)));
      }
      List<ObjectResult> results = race(stores, requests);
      assertOneWinner(stores.get(round % 2), requests, results, round);
    }
  }

  @Test
  public void onlyOneConcurrentReplaceSucceeds() throws IOException {
    List<ObjectStoreTestClient> stores = List.of(client, open());
    String key = bucket.prefix() + "root";
    String etag = stores.get(0).create(key, bytes("before"));
    for (int round = 0; round < bucket.rounds(); round++) {
      List<ObjectRequest> requests = new ArrayList<>();
      for (int writer = 0; writer < WRITERS; writer++) {
        requests.add(new Replace(key, bytes("writer " + writer + " of round " + round), etag));
      }
      List<ObjectResult> results = race(stores, requests);
      assertOneWinner(stores.get(round % 2), requests, results, round);
      etag = stores.get(0).read(key).etag();
    }
  }

  @Test
  public void aFenceMarkerAndDataRaceForOneSlot() throws IOException {
    List<ObjectStoreTestClient> stores = List.of(client, open());
    for (int round = 0; round < 2 * bucket.rounds(); round++) {
      String key = bucket.prefix() + "slot-" + round;
      ObjectRequest data = new Create(key, new byte[20_000]);
      ObjectRequest marker = new Create(key, bytes("marker"));
      List<ObjectRequest> requests =
          round % 2 == 0 ? List.of(data, marker, data) : List.of(marker, data);
      List<ObjectResult> results = race(stores, requests);
      long stored = results.stream().filter(Stored.class::isInstance).count();
      assertThat(stored).isLessThanOrEqualTo(1);
      Found found = stores.get(0).read(key);
      assertThat(found.bytes().length).isIn("marker".length(), 20_000);
    }
  }

  /** Checks that a compare-and-swap counter loses no acknowledged increment. */
  @Test
  public void compareAndSwapCounterLosesNoUpdates() throws IOException {
    List<ObjectStoreTestClient> stores = List.of(client, open());
    String key = bucket.prefix() + "root";
    stores.get(0).create(key, bytes("0 initial"));
    int acknowledged = 0;
    for (int round = 0; round < bucket.rounds(); round++) {
      Found seen = stores.get(round % 2).read(key);
      long count = parseCount(seen.bytes());
      List<ObjectRequest> requests = new ArrayList<>();
      for (int writer = 0; writer < WRITERS; writer++) {
        byte[] next = bytes((count + 1) + " " + round + "/" + writer);
        requests.add(new Replace(key, next, seen.etag()));
      }
      List<ObjectResult> results = race(stores, requests);
      Found now = stores.get((round + 1) % 2).read(key);
      // Exactly one write took effect, even if none was acknowledged.
      assertThat(parseCount(now.bytes())).isEqualTo(count + 1);
      acknowledged += (int) results.stream().filter(Stored.class::isInstance).count();
      assertThat(acknowledged).isLessThanOrEqualTo(round + 1);
    }
    assertThat(parseCount(stores.get(1).read(key).bytes())).isEqualTo(bucket.rounds());
  }

  /**
   * Checks that a read during a replace returns a complete, current object with the matching ETag.
   */
  @Test
  public void readsDuringReplaceAreAtomicAndNeverStale() throws IOException {
    ObjectStoreTestClient writer = client;
    ObjectStoreTestClient reader = open();
    String key = bucket.prefix() + "root";
    TreeMap<String, Long> versions = new TreeMap<>();
    String etag = writer.create(key, bodyForVersion(0));
    versions.put(etag, 0L);
    for (long version = 1; version <= 2L * bucket.rounds(); version++) {
      List<ObjectStoreTestClient.PendingRequest> client = new ArrayList<>();
      ObjectStoreTestClient.PendingRequest before = reader.sendAsync(new Get(key, null));
      ObjectStoreTestClient.PendingRequest write =
          writer.sendAsync(new Replace(key, bodyForVersion(version), etag));
      for (int i = 0; i < 4; i++) {
        client.add((i % 2 == 0 ? reader : writer).sendAsync(new Get(key, null)));
      }
      client.add(before);
      ObjectResult written = writer.await(List.of(write)).get(0);
      assertThat(written).isInstanceOf(Stored.class);
      etag = ((Stored) written).etag();
      versions.put(etag, version);
      for (ObjectResult result : reader.await(client)) {
        if (!ObjectStoreTestClient.isDefinite(result)) {
          continue;
        }
        assertThat(result).isInstanceOf(Found.class);
        Found found = (Found) result;
        long seen = parseVersion(found.bytes());
        assertThat(seen).isIn(version - 1, version);
        assertThat(versions).containsEntry(found.etag(), seen);
      }
      assertThat(parseVersion(reader.read(key).bytes())).isEqualTo(version);
    }
  }

  /**
   * Checks that reads return only written values while a key is concurrently created and deleted.
   */
  @Test
  public void concurrentCreatesAndDeletesAreAtomic() throws IOException {
    List<ObjectStoreTestClient> stores = List.of(client, open());
    String key = bucket.prefix() + "slot";
    for (int round = 0; round < bucket.rounds(); round++) {
      List<ObjectRequest> requests = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        requests.add(new Create(key, bodyForVersion(round * 3L + i)));
        requests.add(new Delete(key));
        requests.add(new Get(key, null));
      }
      for (ObjectResult result : race(stores, requests)) {
        if (result instanceof Found found) {
          assertThat(parseVersion(found.bytes())).isBetween(0L, round * 3L + 2);
        } else {
          assertThat(result).isNotInstanceOf(ObjectResult.Refused.class);
        }
      }
      stores.get(0).callWithRetries(new Delete(key));
      assertThat(stores.get(1).callWithRetries(new Get(key, null)))
          .isEqualTo(new ObjectResult.Absent());
    }
  }

  private static long parseCount(byte[] body) {
    return Long.parseLong(new String(body, StandardCharsets.UTF_8).split(" ")[0]);
  }

  /**
   * Returns a body whose length and content depend on the version, so that torn reads are detected.
   */
  private static byte[] bodyForVersion(long version) {
    return bytes((version + " ").repeat((int) (50 + version * 37 % 400)));
  }

  private static long parseVersion(byte[] body) {
    long version = parseCount(body);
    assertThat(body).isEqualTo(bodyForVersion(version));
    return version;
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
