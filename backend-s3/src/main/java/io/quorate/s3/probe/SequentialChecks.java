// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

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
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Checks how the store behaves when requests to a key are sent one at a time. Each check returns a
 * summary of what it observed.
 */
final class SequentialChecks {
  /** Number of keys to try, because stale reads may be intermittent. */
  private static final int KEY_COUNT = 8;

  private final ProbeClient calls;

  SequentialChecks(ProbeClient calls) {
    this.calls = calls;
  }

  /**
   * Checks read-after-write consistency. Runs each step on all keys together, because some stores
   * limit the write rate per key.
   */
  String readAfterWrite() throws CheckFailedException, InconclusiveException {
    // Read the keys before they exist, to detect negative caching.
    for (ObjectResult result : calls.getAll(readKeys())) {
      require(
          result instanceof Absent,
          "the store returned an object for a key that was never written");
    }
    writeAndRead("first", "after its first write");
    writeAndRead("second, which is longer", "after it was overwritten");
    calls.sendOnce(onEach(turn -> new Delete(readKey(turn))));
    for (ObjectResult gone : calls.getAll(readKeys())) {
      require(
          gone instanceof Absent,
          "expected 404 when reading a deleted object, but got: " + ProbeClient.describe(gone));
    }
    return "%s keys written, overwritten and deleted".formatted(KEY_COUNT);
  }

  private void writeAndRead(String text, String when)
      throws CheckFailedException, InconclusiveException {
    calls.sendOnce(onEach(turn -> new Put(readKey(turn), ProbeClient.bytes(text + turn))));
    List<Found> objects = calls.readAll(readKeys());
    for (int turn = 0; turn < KEY_COUNT; turn++) {
      requireBytes(objects.get(turn), ProbeClient.bytes(text + turn), when);
    }
  }

  private List<String> readKeys() {
    return IntStream.range(0, KEY_COUNT).mapToObj(this::readKey).toList();
  }

  private String readKey(int turn) {
    return calls.key("read-" + turn);
  }

  private static List<ObjectRequest> onEach(IntFunction<ObjectRequest> request) {
    return IntStream.range(0, KEY_COUNT).mapToObj(request).toList();
  }

  /**
   * Checks that a large object can be written and read back, because gateways may impose their own
   * size limits and timeouts.
   */
  String largeObjects() throws CheckFailedException, InconclusiveException {
    byte[] bytes = new byte[ProbeClient.LARGE_BYTES];
    new Random(1).nextBytes(bytes);
    String key = calls.key("large");
    calls.sendOnce(new Put(key, bytes));
    requireBytes(key, bytes, "after a write of %s MiB".formatted(ProbeClient.LARGE_BYTES >> 20));
    return "%s MiB written and read".formatted(ProbeClient.LARGE_BYTES >> 20);
  }

  private void requireBytes(String key, byte[] bytes, String when)
      throws CheckFailedException, InconclusiveException {
    requireBytes(calls.read(key), bytes, when);
  }

  private static void requireBytes(Found found, byte[] bytes, String when)
      throws CheckFailedException {
    require(Arrays.equals(found.bytes(), bytes), "an object had the wrong content " + when);
  }

  String createOnly() throws CheckFailedException, InconclusiveException {
    byte[] first = ProbeClient.bytes("first");
    List<String> keys = List.of(calls.key("create"), calls.key("create-same"));
    calls.sendOnce(List.of(new Create(keys.get(0), first), new Create(keys.get(1), first)));
    List<ObjectResult> again =
        calls.sendOnce(
            List.of(
                new Create(keys.get(0), ProbeClient.bytes("second")),
                new Create(keys.get(1), first)));
    for (int i = 0; i < keys.size(); i++) {
      require(
          again.get(i) instanceof PreconditionFailed,
          "expected 412 when creating an object that already exists, but got: "
              + ProbeClient.describe(again.get(i)));
      requireBytes(keys.get(i), first, "after a second create");
    }
    return "creating an existing object returns 412";
  }

  String compareAndSet() throws CheckFailedException, InconclusiveException {
    byte[] one = ProbeClient.bytes("one");
    byte[] two = ProbeClient.bytes("two");
    String right = calls.key("replace");
    String wrong = calls.key("replace-wrongly");
    String gone = calls.key("replace-nothing");
    calls.sendOnce(List.of(new Put(right, one), new Put(wrong, one), new Put(gone, one)));
    String etag = calls.read(right).etag();
    List<ObjectResult> results =
        calls.sendOnce(
            List.of(
                new Replace(right, two, etag),
                new Replace(wrong, two, "\"" + "0".repeat(32) + "\""),
                new Delete(gone)));
    require(
        results.get(0) instanceof Stored,
        ("a conditional write with the current ETag failed: %s; try changing the"
                + " 'quoted-etags' setting, because servers differ in whether ETags must be quoted")
            .formatted(ProbeClient.describe(results.get(0))));
    requireBytes(right, two, "after it was replaced");
    require(
        results.get(1) instanceof PreconditionFailed,
        "expected 412 for a conditional write with a wrong ETag, but got: "
            + ProbeClient.describe(results.get(1)));
    requireBytes(wrong, one, "after a conditional write with a wrong ETag");
    ObjectResult onNothing = calls.sendOnce(new Replace(gone, two, etag));
    require(
        onNothing instanceof Absent || onNothing instanceof PreconditionFailed,
        "expected 404 or 412 when replacing a missing object, but got: "
            + ProbeClient.describe(onNothing));
    require(
        calls.sendWithRetries(new Get(gone, null)) instanceof Absent,
        "a write with If-Match unexpectedly created an object that did not exist");
    return "a wrong ETag returns 412, and a missing object returns "
        + (onNothing instanceof Absent ? "404" : "412");
  }

  String etags() throws CheckFailedException, InconclusiveException {
    List<ObjectRequest> writes =
        onEach(turn -> new Put(calls.key("etag-" + turn), ProbeClient.bytes("turn " + turn)));
    Set<String> etags = new HashSet<>();
    requireNewEtags(writes, etags);
    requireNewEtags(
        List.of(new Put(writes.getFirst().key(), ProbeClient.bytes("turn " + KEY_COUNT))), etags);
    return "%s different payloads have distinct ETags".formatted(etags.size());
  }

  private void requireNewEtags(List<ObjectRequest> writes, Set<String> etags)
      throws CheckFailedException, InconclusiveException {
    List<ObjectResult> results = calls.sendOnce(writes);
    List<Found> objects = calls.readAll(writes.stream().map(ObjectRequest::key).toList());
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

  String conditionalRead() throws CheckFailedException, InconclusiveException {
    String key = calls.key("unless");
    calls.sendOnce(new Put(key, ProbeClient.bytes("one")));
    String etag = calls.read(key).etag();
    ObjectResult same = calls.sendWithRetries(new Get(key, etag));
    require(
        same instanceof Unchanged,
        "expected 304 for a conditional read with the current ETag, but got: "
            + ProbeClient.describe(same));
    calls.sendOnce(new Put(key, ProbeClient.bytes("two")));
    ObjectResult changed = calls.sendWithRetries(new Get(key, etag));
    require(
        changed instanceof Found,
        "expected the object for a conditional read with an outdated ETag, but got: "
            + ProbeClient.describe(changed));
    return "an unchanged object returns 304";
  }

  String list() throws CheckFailedException, InconclusiveException {
    String key = calls.key("list/one");
    calls.sendOnce(new Put(key, ProbeClient.bytes("one")));
    // End the prefix with a slash, because S3 Express directory buckets cannot list other prefixes.
    ObjectResult result = calls.sendWithRetries(new ObjectRequest.List(calls.key("list/"), null));
    boolean found =
        result instanceof Listed listed
            && listed.items().stream().anyMatch(item -> item.key().equals(key));
    require(found, "an existing key was missing from the listing");
    return "a new key is listed under its prefix";
  }

  private static void require(boolean holds, String otherwise) throws CheckFailedException {
    if (!holds) {
      throw new CheckFailedException(otherwise);
    }
  }
}
