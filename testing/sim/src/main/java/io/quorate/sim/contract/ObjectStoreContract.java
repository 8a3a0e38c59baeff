// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectRequest.Create;
import io.quorate.core.protocol.ObjectRequest.Delete;
import io.quorate.core.protocol.ObjectRequest.Get;
import io.quorate.core.protocol.ObjectRequest.Put;
import io.quorate.core.protocol.ObjectRequest.Replace;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ObjectResult.Absent;
import io.quorate.core.protocol.ObjectResult.Deleted;
import io.quorate.core.protocol.ObjectResult.Found;
import io.quorate.core.protocol.ObjectResult.Item;
import io.quorate.core.protocol.ObjectResult.PreconditionFailed;
import io.quorate.core.protocol.ObjectResult.Stored;
import io.quorate.core.protocol.ObjectResult.Unchanged;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tests that every {@link ObjectStore} must pass. */
@Timeout(300)
public abstract class ObjectStoreContract extends ObjectStoreConcurrencyContract {

  @Test
  public void createdObjectCanBeRead() {
    String key = bucket.prefix() + "root";
    byte[] bytes = bytes("one");
    String etag = client.create(key, bytes);

    Found found = client.read(key);
    assertThat(found.bytes()).isEqualTo(bytes);
    assertThat(found.etag()).isEqualTo(etag).isNotEmpty();
  }

  @Test
  public void missingObjectIsAbsent() {
    String key = bucket.prefix() + "nothing";
    assertThat(client.callWithRetries(new Get(key, null))).isEqualTo(new Absent());
    assertThat(client.callWithRetries(new Get(key, "\"0123\""))).isEqualTo(new Absent());
    assertThat(client.list(key + "/")).isEmpty();
  }

  @Test
  public void createFailsIfObjectExists() {
    String key = bucket.prefix() + "slot";
    client.create(key, bytes("one"));

    // The create must fail even with identical bytes, so that a client can detect a duplicate.
    for (String other : List.of("two", "one", "")) {
      assertThat(client.callWithRetries(new Create(key, bytes(other))))
          .isEqualTo(new PreconditionFailed());
    }
    assertThat(client.read(key).bytes()).isEqualTo(bytes("one"));
  }

  @Test
  public void replaceSucceedsWithMatchingEtag() {
    String key = bucket.prefix() + "root";
    String first = client.create(key, bytes("one"));
    String second = client.writeAndGetEtag(new Replace(key, bytes("two"), first));
    assertThat(second).isNotEqualTo(first);
    assertThat(client.read(key).bytes()).isEqualTo(bytes("two"));

    // A conditional write must also accept an ETag that was returned by a read.
    String third =
        client.writeAndGetEtag(new Replace(key, bytes("three"), client.read(key).etag()));
    assertThat(client.read(key).etag()).isEqualTo(third);
  }

  @Test
  public void replaceFailsWithStaleEtag() {
    String key = bucket.prefix() + "root";
    String first = client.create(key, bytes("one"));
    String second = client.writeAndGetEtag(new Replace(key, bytes("two"), first));

    for (String stale : List.of(first, "\"00000000000000000000000000000000\"")) {
      assertThat(client.callWithRetries(new Replace(key, bytes("three"), stale)))
          .isEqualTo(new PreconditionFailed());
    }
    Found found = client.read(key);
    assertThat(found.bytes()).isEqualTo(bytes("two"));
    assertThat(found.etag()).isEqualTo(second);
  }

  @Test
  public void replaceFailsIfObjectIsMissing() {
    String key = bucket.prefix() + "root";
    String etag = client.create(key, bytes("one"));
    assertThat(client.callWithRetries(new Delete(key))).isEqualTo(new Deleted());

    // Depending on the server, replacing a missing object returns Absent or PreconditionFailed.
    // Both mean that nothing was written.
    assertThat(client.callWithRetries(new Replace(key, bytes("two"), etag)))
        .isIn(new Absent(), new PreconditionFailed());
    assertThat(client.callWithRetries(new Get(key, null))).isEqualTo(new Absent());
  }

  @Test
  public void conditionalReadDetectsChange() {
    String key = bucket.prefix() + "root";
    String first = client.create(key, bytes("one"));
    assertThat(client.callWithRetries(new Get(key, first))).isEqualTo(new Unchanged());

    String second = client.writeAndGetEtag(new Replace(key, bytes("two"), first));
    ObjectResult changed = client.callWithRetries(new Get(key, first));
    assertThat(changed).isInstanceOf(Found.class);
    assertThat(((Found) changed).bytes()).isEqualTo(bytes("two"));
    assertThat(((Found) changed).etag()).isEqualTo(second);
    assertThat(client.callWithRetries(new Get(key, second))).isEqualTo(new Unchanged());
  }

  @Test
  public void putIsUnconditional() {
    String key = bucket.prefix() + "part";
    client.writeAndGetEtag(new Put(key, bytes("one")));
    String second = client.writeAndGetEtag(new Put(key, bytes("two")));

    Found found = client.read(key);
    assertThat(found.bytes()).isEqualTo(bytes("two"));
    assertThat(found.etag()).isEqualTo(second);
  }

  @Test
  public void deletedObjectIsAbsent() {
    String key = bucket.prefix() + "slot";
    client.create(key, bytes("one"));
    assertThat(client.callWithRetries(new Delete(key))).isEqualTo(new Deleted());

    assertThat(client.callWithRetries(new Get(key, null))).isEqualTo(new Absent());
    assertThat(client.list(bucket.prefix())).isEmpty();
    assertThat(client.callWithRetries(new Delete(key))).isEqualTo(new Deleted());
  }

  /**
   * Checks that a key can be created again after it is deleted. The protocol must therefore
   * tolerate a delayed create request that recreates a deleted object.
   */
  @Test
  public void deletedObjectCanBeRecreated() {
    String key = bucket.prefix() + "slot";
    client.create(key, bytes("one"));
    client.callWithRetries(new Delete(key));
    client.create(key, bytes("two"));
    assertThat(client.read(key).bytes()).isEqualTo(bytes("two"));
  }

  @Test
  public void objectsOfAllSizesRoundTrip() {
    Random random = new Random(7);
    for (int size : new int[] {0, 1, 72, 1023, 8192, 65_537, 1 << 20, 9 << 20}) {
      byte[] bytes = new byte[size];
      random.nextBytes(bytes);
      String key = bucket.prefix() + "size-" + size;
      client.create(key, bytes);
      assertThat(client.read(key).bytes()).as("%s bytes", size).isEqualTo(bytes);
      assertThat(client.list(bucket.prefix())).contains(new Item(key, size));
    }
  }

  @Test
  public void keysWithSpecialCharactersArePreserved() {
    List<String> names =
        List.of(
            "a",
            "a/b",
            "a/b/c",
            "A",
            "a.b",
            "a..b",
            "a b",
            "a+b",
            "a%20b",
            "a%2Fb",
            "a=b&c",
            "a?b",
            "a#b",
            "a:b",
            "a~b",
            "a'b",
            "a\"b",
            "a\\b",
            "a*b",
            "ä",
            "日本",
            "a-b_c",
            "x".repeat(200),
            "con",
            "log/0000000000000001/0000000000000002");
    for (String name : names) {
      client.create(bucket.prefix() + name, bytes(name));
    }
    for (String name : names) {
      assertThat(client.read(bucket.prefix() + name).bytes()).isEqualTo(bytes(name));
    }
    assertThat(keys(client.list(bucket.prefix())))
        .containsExactlyInAnyOrderElementsOf(
            names.stream().map(name -> bucket.prefix() + name).toList());
  }

  @Test
  public void listReturnsKeysWithPrefix() {
    String base = bucket.prefix();
    for (String name : List.of("log/1/1", "log/1/2", "log/10/1", "log/2/1", "root")) {
      client.create(base + name, bytes(name));
    }
    assertThat(client.list(base + "log/1/"))
        .containsExactlyInAnyOrder(new Item(base + "log/1/1", 7), new Item(base + "log/1/2", 7));
    assertThat(client.list(base + "log/3/")).isEmpty();
    assertThat(client.list(base)).hasSize(5);
  }

  @Test
  public void paginatedListReturnsEachKeyOnce() {
    List<String> keys = new ArrayList<>();
    List<ObjectStoreTestClient.PendingRequest> inFlight = new ArrayList<>();
    for (int i = 0; i < 1200; i++) {
      String key = bucket.prefix() + "log/" + i % 7 + "/" + i;
      keys.add(key);
      inFlight.add(client.sendAsync(new Put(key, bytes(key))));
      if (inFlight.size() == 16) {
        client.await(inFlight);
        inFlight.clear();
      }
    }
    client.await(inFlight);
    assertThat(keys(client.list(bucket.prefix()))).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  public void readResultIsUnaffectedByLaterWrite() {
    String key = bucket.prefix() + "root";
    String etag = client.create(key, bytes("one"));
    Found before = client.read(key);
    client.writeAndGetEtag(new Replace(key, bytes("two"), etag));

    assertThat(before.bytes()).isEqualTo(bytes("one"));
    assertThat(before.etag()).isEqualTo(etag);
  }

  @Test
  public void requestsAreCounted() {
    String key = bucket.prefix() + "root";
    String etag = client.create(key, bytes("12345"));
    client.callOnce(new Create(key, bytes("12345")));
    client.writeAndGetEtag(new Replace(key, bytes("1234567"), etag));
    client.callOnce(new Get(key, null));
    client.callOnce(new Get(bucket.prefix() + "nothing", null));
    client.callOnce(new Delete(key));
    client.callOnce(new ObjectRequest.List(bucket.prefix(), null));

    assertThat(opened.getFirst().counters())
        .containsEntry("create.stored", 1L)
        .containsEntry("create.precondition-failed", 1L)
        .containsEntry("replace.stored", 1L)
        .containsEntry("get.found", 1L)
        .containsEntry("get.absent", 1L)
        .containsEntry("delete.deleted", 1L)
        .containsEntry("list.listed", 1L)
        .containsEntry("bytes.up", 17L)
        .containsEntry("bytes.down", 7L);
  }

  @Test
  public void closeCompletesInFlightRequests() {
    List<ObjectStoreTestClient.PendingRequest> inFlight = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      inFlight.add(client.sendAsync(new Create(bucket.prefix() + i, bytes("one"))));
    }
    opened.removeFirst().close();
    for (ObjectResult result : client.await(inFlight)) {
      assertThat(result).isInstanceOfAny(Stored.class, ObjectResult.Unclear.class);
    }
    // An event loop may still submit requests after the store has been closed.
    assertThat(client.callOnce(new Get(bucket.prefix() + "1", null)))
        .isInstanceOf(ObjectResult.Unclear.class);
  }

  @Test
  public void objectsSurviveReopen() throws IOException {
    String key = bucket.prefix() + "root";
    String etag = client.create(key, bytes("one"));
    opened.removeFirst().close();
    Found found = open().read(key);
    assertThat(found.bytes()).isEqualTo(bytes("one"));
    assertThat(found.etag()).isEqualTo(etag);
  }

  @Test
  public void writesAreVisibleToOtherStores() throws IOException {
    ObjectStoreTestClient left = client;
    ObjectStoreTestClient right = open();
    String key = bucket.prefix() + "root";
    String etag = left.create(key, bytes("0"));
    for (int i = 1; i <= 20; i++) {
      ObjectStoreTestClient writer = i % 2 == 0 ? left : right;
      ObjectStoreTestClient reader = i % 2 == 0 ? right : left;
      assertThat(reader.callWithRetries(new Get(key, etag))).isEqualTo(new Unchanged());
      etag = writer.writeAndGetEtag(new Replace(key, bytes("" + i), etag));
      assertThat(reader.read(key).bytes()).isEqualTo(bytes("" + i));
    }
  }

  @Test
  public void supportsConcurrentSubmits() throws Exception {
    assumeTrue(bucket.threaded(), "the adapter is single-threaded");
    Function<Integer, String> key = i -> bucket.prefix() + "thread-" + i;
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      int own = i;
      threads.add(
          Thread.ofVirtual()
              .start(() -> {
                String etag = client.create(key.apply(own), bytes("0"));
                for (int n = 1; n <= 10; n++) {
                  etag = client.writeAndGetEtag(new Replace(key.apply(own), bytes("" + n), etag));
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    for (int i = 0; i < threads.size(); i++) {
      assertThat(client.read(key.apply(i)).bytes()).isEqualTo(bytes("10"));
    }
  }

  private static List<String> keys(List<Item> items) {
    return items.stream().map(Item::key).toList();
  }
}
