// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import static io.quorate.s3.probe.ProbeClient.require;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectRequest.Create;
import io.quorate.core.protocol.ObjectRequest.Delete;
import io.quorate.core.protocol.ObjectRequest.Get;
import io.quorate.core.protocol.ObjectRequest.Put;
import io.quorate.core.protocol.ObjectRequest.Replace;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ObjectResult.Absent;
import io.quorate.core.protocol.ObjectResult.Found;
import io.quorate.core.protocol.ObjectResult.Listed;
import io.quorate.core.protocol.ObjectResult.PreconditionFailed;
import io.quorate.core.protocol.ObjectResult.Stored;
import io.quorate.core.protocol.ObjectResult.Unchanged;
import io.quorate.s3.probe.ProbeClient.CheckFailedException;
import io.quorate.s3.probe.ProbeClient.InconclusiveException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks how the store behaves when requests to a key are sent one at a time. Each check returns a
 * summary of what it observed.
 */
final class SequentialRequestChecks {
  /** Number of keys to try, because stale reads may be intermittent. */
  private static final int KEY_COUNT = 8;

  private final ProbeClient client;

  SequentialRequestChecks(ProbeClient client) {
    this.client = client;
  }

  /**
   * Checks read-after-write consistency. Runs each step on all keys together, because some stores
   * limit the write rate per key.
   */
  String checkReadAfterWrite() throws CheckFailedException, InconclusiveException {
    List<String> keys =
        IntStream.range(0, KEY_COUNT).mapToObj(index -> client.key("read-" + index)).toList();
    // Read the keys before they exist, to detect negative caching.
    for (ObjectResult result : client.getAll(keys)) {
      require(
          result instanceof Absent,
          "the store returned an object for a key that was never written");
    }
    keys = writeAndRead(keys, "first", "after its first write");
    keys = writeAndRead(keys, "second, which is longer", "after it was overwritten");
    keys = client.writeMost(keys, Delete::new);
    for (ObjectResult result : client.getAll(keys)) {
      expect(result, Absent.class, "404 when reading a deleted object");
    }
    return "%s keys written, overwritten and deleted".formatted(keys.size());
  }

  /** Returns the keys that can still be used. */
  private List<String> writeAndRead(List<String> keys, String text, String when)
      throws CheckFailedException, InconclusiveException {
    List<String> written =
        client.writeMost(keys, key -> new Put(key, ProbeClient.bytes(text + key)));
    List<Found> objects = client.readAll(written);
    for (int index = 0; index < written.size(); index++) {
      requireBytes(objects.get(index), ProbeClient.bytes(text + written.get(index)), when);
    }
    return written;
  }

  /**
   * Checks that a large object can be written and read back, because gateways may impose their own
   * size limits and timeouts.
   */
  String checkLargeObjects() throws CheckFailedException, InconclusiveException {
    byte[] bytes = new byte[ProbeClient.LARGE_BYTES];
    new Random(1).nextBytes(bytes);
    String key = client.key("large");
    client.sendOnce(new Put(key, bytes));
    requireBytes(
        client.read(key),
        bytes,
        "after a write of %s MiB".formatted(ProbeClient.LARGE_BYTES >> 20));
    return "%s MiB written and read".formatted(ProbeClient.LARGE_BYTES >> 20);
  }

  private static void requireBytes(Found found, byte[] bytes, String when)
      throws CheckFailedException {
    require(Arrays.equals(found.bytes(), bytes), "an object had the wrong content " + when);
  }

  String checkCreateOnly() throws CheckFailedException, InconclusiveException {
    byte[] first = ProbeClient.bytes("first");
    List<String> keys = List.of(client.key("create"), client.key("create-same"));
    client.sendOnce(List.of(new Create(keys.get(0), first), new Create(keys.get(1), first)));
    List<ObjectResult> secondResults =
        client.sendOnce(
            List.of(
                new Create(keys.get(0), ProbeClient.bytes("second")),
                new Create(keys.get(1), first)));
    for (int i = 0; i < keys.size(); i++) {
      expect(
          secondResults.get(i),
          PreconditionFailed.class,
          "412 when creating an object that already exists");
      requireBytes(client.read(keys.get(i)), first, "after a second create");
    }
    return "creating an existing object returns 412";
  }

  String checkCompareAndSet() throws CheckFailedException, InconclusiveException {
    byte[] one = ProbeClient.bytes("one");
    byte[] two = ProbeClient.bytes("two");
    String currentEtagKey = client.key("replace");
    String wrongEtagKey = client.key("replace-wrongly");
    String deletedKey = client.key("replace-nothing");
    client.sendOnce(
        List.of(
            new Put(currentEtagKey, one), new Put(wrongEtagKey, one), new Put(deletedKey, one)));
    String etag = client.read(currentEtagKey).etag();
    List<ObjectResult> results =
        client.sendOnce(
            List.of(
                new Replace(currentEtagKey, two, etag),
                new Replace(wrongEtagKey, two, "\"" + "0".repeat(32) + "\""),
                new Delete(deletedKey)));
    require(
        results.get(0) instanceof Stored,
        ("a conditional write with the current ETag failed: %s; try changing the"
                + " 'quoted-etags' setting, because servers differ in whether ETags must be quoted")
            .formatted(ProbeClient.describe(results.get(0))));
    requireBytes(client.read(currentEtagKey), two, "after it was replaced");
    expect(
        results.get(1), PreconditionFailed.class, "412 for a conditional write with a wrong ETag");
    requireBytes(client.read(wrongEtagKey), one, "after a conditional write with a wrong ETag");
    ObjectResult missingObjectResult = client.sendOnce(new Replace(deletedKey, two, etag));
    require(
        missingObjectResult instanceof Absent || missingObjectResult instanceof PreconditionFailed,
        "expected 404 or 412 when replacing a missing object, but got: "
            + ProbeClient.describe(missingObjectResult));
    require(
        client.sendWithRetries(new Get(deletedKey, null)) instanceof Absent,
        "a write with If-Match unexpectedly created an object that did not exist");
    return "a wrong ETag returns 412, and a missing object returns "
        + (missingObjectResult instanceof Absent ? "404" : "412");
  }

  String checkEtags() throws CheckFailedException, InconclusiveException {
    List<ObjectRequest> writes =
        IntStream.range(0, KEY_COUNT)
            .<ObjectRequest>mapToObj(
                i -> new Put(client.key("etag-" + i), ProbeClient.bytes("turn " + i)))
            .toList();
    Set<String> etags = new HashSet<>();
    requireNewEtags(writes, etags);
    requireNewEtags(
        List.of(new Put(writes.getFirst().key(), ProbeClient.bytes("turn " + KEY_COUNT))), etags);
    return "%s different payloads have distinct ETags".formatted(etags.size());
  }

  private void requireNewEtags(List<ObjectRequest> writes, Set<String> etags)
      throws CheckFailedException, InconclusiveException {
    List<ObjectResult> results = client.sendOnce(writes);
    List<Found> objects = client.readAll(writes.stream().map(ObjectRequest::key).toList());
    for (int i = 0; i < writes.size(); i++) {
      ObjectResult written = results.get(i);
      String etag = objects.get(i).etag();
      require(
          written instanceof Stored stored && stored.etag().equals(etag),
          "a read returned ETag %s, which does not match the write's result: %s"
              .formatted(etag, ProbeClient.describe(written)));
      require(etags.add(etag), "the store returned the same ETag for different contents: " + etag);
    }
  }

  String checkConditionalRead() throws CheckFailedException, InconclusiveException {
    String key = client.key("unless");
    client.sendOnce(new Put(key, ProbeClient.bytes("one")));
    String etag = client.read(key).etag();
    ObjectResult same = client.sendWithRetries(new Get(key, etag));
    expect(same, Unchanged.class, "304 for a conditional read with the current ETag");
    client.sendOnce(new Put(key, ProbeClient.bytes("two")));
    ObjectResult changed = client.sendWithRetries(new Get(key, etag));
    expect(changed, Found.class, "the object for a conditional read with an outdated ETag");
    return "an unchanged object returns 304";
  }

  String checkList() throws CheckFailedException, InconclusiveException {
    String key = client.key("list/one");
    client.sendOnce(new Put(key, ProbeClient.bytes("one")));
    // End the prefix with a slash, because S3 Express directory buckets cannot list other prefixes.
    ObjectResult result = client.sendWithRetries(new ObjectRequest.List(client.key("list/"), null));
    boolean found =
        result instanceof Listed listed
            && listed.items().stream().anyMatch(item -> item.key().equals(key));
    require(found, "an existing key was missing from the listing");
    return "a new key is listed under its prefix";
  }

  private static void expect(
      ObjectResult result, Class<? extends ObjectResult> type, String expected)
      throws CheckFailedException {
    require(
        type.isInstance(result),
        "expected " + expected + ", but got: " + ProbeClient.describe(result));
  }
}
