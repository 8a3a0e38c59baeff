// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import static io.quorate.s3.probe.ProbeClient.require;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectRequest.Create;
import io.quorate.core.protocol.ObjectRequest.Get;
import io.quorate.core.protocol.ObjectRequest.Put;
import io.quorate.core.protocol.ObjectRequest.Replace;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ObjectResult.Found;
import io.quorate.core.protocol.ObjectResult.Stored;
import io.quorate.s3.probe.ProbeClient.CheckFailedException;
import io.quorate.s3.probe.ProbeClient.InconclusiveException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Checks that the store behaves correctly when several requests access one key concurrently. A
 * write with an unknown outcome never counts as a violation, because it may or may not have
 * succeeded.
 *
 * <p>Each check runs several rounds of concurrent requests. Consecutive rounds use different keys,
 * so that their objects can be read back together to save round trips.
 */
final class ConcurrentRequestChecks {
  /**
   * The larger of the two body sizes used for concurrent writes. Large requests take longer, so
   * they are more likely to overlap.
   */
  private static final int LARGE_BYTES = 16_384;

  /**
   * The minimum number of rounds that a concurrency check runs, even if it exceeds its time limit.
   */
  private static final int ROUNDS_MIN = 10;

  /**
   * The number of objects used by a concurrency check. The rounds use them in turn, because some
   * stores limit the write rate per key.
   */
  private static final int OBJECTS = ROUNDS_MIN;

  private final ProbeClient client;
  private final ProbeOptions options;

  ConcurrentRequestChecks(ProbeClient client, ProbeOptions options) {
    this.client = client;
    this.options = options;
  }

  /** The accumulated results of all rounds of one concurrency check. */
  private final class RaceResults {
    private final long startNanos = client.activeNanos();
    private int rounds;
    private int multiWinnerRounds;
    private int lostWriteRounds;
    private int noWinnerRounds;

    boolean hasMoreRounds() {
      long spentNanos = client.activeNanos() - startNanos;
      return rounds < options.rounds()
          && (rounds < ROUNDS_MIN || spentNanos < options.raceTime().toNanos());
    }

    int nextBatchSize() {
      return Math.min(OBJECTS, options.rounds() - rounds);
    }

    /**
     * Records the outcome of one round of concurrent writes. At most one write may succeed, and the
     * object must then contain that writer's data.
     */
    void recordRound(List<ObjectResult> results, byte[] existing) {
      int round = rounds++;
      int[] winners =
          IntStream.range(0, results.size())
              .filter(i -> results.get(i) instanceof Stored)
              .toArray();
      if (winners.length > 1) {
        multiWinnerRounds++;
      } else if (winners.length == 0) {
        noWinnerRounds++;
      } else if (!Arrays.equals(body(round, winners[0]), existing)) {
        lostWriteRounds++;
      }
    }

    String verifyAndSummarize(String race) throws CheckFailedException, InconclusiveException {
      if (multiWinnerRounds > 0 || lostWriteRounds > 0) {
        throw new CheckFailedException(
            ("ran %s rounds in which %s concurrent writers tried to %s: more than one"
                    + " write succeeded in %s rounds, and the successful write was lost in %s"
                    + " rounds")
                .formatted(rounds, options.writers(), race, multiWinnerRounds, lostWriteRounds));
      }
      if (noWinnerRounds == rounds) {
        throw new InconclusiveException(
            "none of the concurrent writes was acknowledged in %s rounds".formatted(rounds));
      }
      return "%s rounds of %s writers".formatted(rounds, options.writers());
    }
  }

  String checkAtomicCreate() throws CheckFailedException, InconclusiveException {
    RaceResults tally = new RaceResults();
    while (tally.hasMoreRounds()) {
      List<String> keys =
          IntStream.range(0, tally.nextBatchSize())
              .mapToObj(i -> client.key("race-create-" + (tally.rounds + i)))
              .toList();
      List<List<ObjectResult>> results = new ArrayList<>();
      for (String key : keys) {
        results.add(race(tally.rounds + results.size(), body -> new Create(key, body)));
      }
      List<ObjectResult> after = client.getAll(keys);
      for (int i = 0; i < keys.size(); i++) {
        byte[] content = new byte[0];
        if (after.get(i) instanceof ObjectResult.Absent
            && results.get(i).stream().noneMatch(Stored.class::isInstance)) {
          throwIfRefused(results.get(i));
        } else {
          content = ProbeClient.requireFound(after.get(i)).bytes();
        }
        tally.recordRound(results.get(i), content);
      }
    }
    return tally.verifyAndSummarize("create the same key");
  }

  String checkAtomicReplace() throws CheckFailedException, InconclusiveException {
    List<String> keys = createObjects("race-replace-");
    RaceResults tally = new RaceResults();
    while (tally.hasMoreRounds()) {
      List<Found> before = client.readAll(keys);
      List<List<ObjectResult>> results = new ArrayList<>();
      for (int i = 0; i < tally.nextBatchSize(); i++) {
        String key = keys.get(i);
        String etag = before.get(i).etag();
        results.add(race(tally.rounds + i, body -> new Replace(key, body, etag)));
        throwIfRefused(results.getLast());
      }
      List<Found> after = client.readAll(keys);
      for (int i = 0; i < results.size(); i++) {
        tally.recordRound(results.get(i), after.get(i).bytes());
      }
    }
    return tally.verifyAndSummarize("replace the same object");
  }

  private List<ObjectResult> race(int round, Function<byte[], ObjectRequest> write)
      throws InconclusiveException {
    return client.attemptAll(
        IntStream.range(0, options.writers())
            .mapToObj(writer -> write.apply(body(round, writer)))
            .toList());
  }

  /** Checks that a read during a write returns the complete old or new content and its ETag. */
  String checkAtomicReads() throws CheckFailedException, InconclusiveException {
    RaceResults tally = new RaceResults();
    List<String> keys = createObjects("race-read-");
    int readers = options.writers() / 2;
    int writeIndex = readers / 2;
    while (tally.hasMoreRounds()) {
      List<Found> before = client.readAll(keys);
      List<List<ObjectResult>> results = new ArrayList<>();
      for (int i = 0; i < tally.nextBatchSize(); i++) {
        int round = tally.rounds + i;
        List<ObjectRequest> requests =
            new ArrayList<>(Collections.nCopies(readers, new Get(keys.get(i), null)));
        requests.add(writeIndex, new Put(keys.get(i), body(round, 1 + round)));
        results.add(client.attemptAll(requests));
        throwIfRefused(results.getLast());
      }
      List<Found> after = client.readAll(keys);
      for (int i = 0; i < results.size(); i++) {
        int round = tally.rounds++;
        Found written = new Found(body(round, 1 + round), after.get(i).etag());
        for (ObjectResult result : results.get(i)) {
          requireAtomicRead(result, before.get(i), written);
        }
        if (results.get(i).get(writeIndex).isTransient()) {
          // This write may still be executed later and interfere with another round, so switch to a
          // new key.
          keys.set(i, client.key("race-read-again-" + round));
          client.sendOnce(new Put(keys.get(i), ProbeClient.bytes("before")));
        }
      }
    }
    return "%s rounds of %s readers and one writer".formatted(tally.rounds, readers);
  }

  /** Creates the objects that concurrent requests will compete for, and returns their keys. */
  private List<String> createObjects(String name) throws InconclusiveException {
    // Use initial content that no racing writer uses. Otherwise a write could leave the ETag
    // unchanged, and two writers could both legitimately succeed.
    byte[] before = ProbeClient.bytes("before");
    List<String> keys = new ArrayList<>();
    List<ObjectRequest> writes = new ArrayList<>();
    for (int i = 0; i < OBJECTS; i++) {
      keys.add(client.key(name + i));
      writes.add(new Put(keys.get(i), before));
    }
    client.sendOnce(writes);
    return keys;
  }

  private static void requireAtomicRead(ObjectResult result, Found before, Found after)
      throws CheckFailedException {
    require(
        !(result instanceof ObjectResult.Absent),
        "an object was missing while it was being overwritten");
    if (result instanceof Found found) {
      Found version = Arrays.equals(found.bytes(), before.bytes()) ? before : after;
      require(
          Arrays.equals(found.bytes(), version.bytes()),
          "a read during a write returned neither the old nor the new object");
      require(
          found.etag().equals(version.etag()),
          "a read during a write returned the content of one version and the ETag of another");
    }
  }

  private static void throwIfRefused(List<ObjectResult> results) throws InconclusiveException {
    for (ObjectResult result : results) {
      if (result instanceof ObjectResult.Refused refused) {
        throw new InconclusiveException(refused);
      }
    }
  }

  private static byte[] body(int round, int writer) {
    byte[] text = ProbeClient.bytes("round " + round + " writer " + writer + " ");
    byte[] body = new byte[writer % 2 == 0 ? text.length : LARGE_BYTES + writer];
    for (int i = 0; i < body.length; i++) {
      body[i] = text[i % text.length];
    }
    return body;
  }
}
