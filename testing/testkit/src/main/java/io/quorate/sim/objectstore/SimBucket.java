// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A simulated bucket and its in-flight requests. Requests execute atomically, responses are
 * consistent, and objects are lost or rolled back only through {@link #plant}.
 *
 * <p>ETags are content hashes, as they usually are in S3. This exposes bugs in code that assumes
 * that every write produces a new ETag.
 */
public final class SimBucket {
  private static final int HASH_DIGITS = 8;
  private final World world;
  private final StoreOptions options;
  private final SimRandom random;
  private final StoreFaults faults = new StoreFaults();
  private final TreeMap<String, byte[]> objects = new TreeMap<>();
  private final TreeMap<String, Integer> writesInFlight = new TreeMap<>();
  private final List<Hold> holds = new ArrayList<>();
  private final List<BucketInvariant> invariants = new ArrayList<>();
  private final SimClock clock;
  private long requests;
  private String etagSuffix = "";

  /** Creates an empty bucket. */
  public SimBucket(World world, StoreOptions options) {
    this.world = world;
    this.options = options;
    this.random = world.random("bucket");
    this.clock = new SimClock(world, 0, 0, 0);
  }

  /** Returns the clock that the responses show. */
  public SimClock clock() {
    return clock;
  }

  /** Adds an invariant that observes all requests. */
  public void watch(BucketInvariant invariant) {
    invariants.add(invariant);
    invariant.attach(world, this);
  }

  /** Opens a client for a newly started replica. */
  public SimObjectStore open(NodeId node, int runNumber, CrashSwitch crashSwitch) {
    return open(node, crashSwitch, random.child(node + "/" + runNumber));
  }

  /** Opens a client that draws its latencies and faults from the given random stream. */
  public SimObjectStore open(NodeId node, CrashSwitch crashSwitch, SimRandom stream) {
    return new SimObjectStore(world, this, node, crashSwitch, stream);
  }

  /** Returns the options that the bucket was created with. */
  public StoreOptions options() {
    return options;
  }

  /** Returns the active faults. */
  public StoreFaults faults() {
    return faults;
  }

  /** Returns the content of a key, or null if absent. The caller must not modify it. */
  public byte @Nullable [] get(String key) {
    return objects.get(key);
  }

  /** Returns an unmodifiable view of all objects by key. */
  public SortedMap<String, byte[]> objects() {
    return Collections.unmodifiableSortedMap(objects);
  }

  /** Returns the number of requests sent so far. */
  public long requests() {
    return requests;
  }

  /**
   * Writes an object directly, as an operator could, or deletes it if {@code bytes} is null. Used
   * by test scenarios.
   */
  public void plant(String key, byte @Nullable [] bytes) {
    if (bytes == null) {
      objects.remove(key);
    } else {
      objects.put(key, bytes);
    }
  }

  // Fault injection.

  /** Gives every object a new ETag, as copying or re-encrypting a bucket does. */
  public void changeEtags() {
    etagSuffix += "+";
  }

  /** Holds the next matching request. */
  public Hold holdNext(Predicate<SimRequest> filter) {
    return hold(filter, 1);
  }

  /** Holds up to {@code limit} matching requests. */
  public Hold hold(Predicate<SimRequest> filter, int limit) {
    Hold hold = new Hold(this, filter, limit);
    holds.add(hold);
    return hold;
  }

  /** Ends all faults. Held requests are executed soon, in random order. */
  public void heal() {
    faults.heal();
    for (Hold hold : holds) {
      hold.close();
      while (hold.holds()) {
        SimRequest late = hold.takeFirst();
        world.after(random.below(50_000_000), () -> executeAndRespond(late));
      }
    }
    holds.clear();
  }

  // Request processing.

  SimRequest begin(NodeId node, ObjectRequest request, ObjectStore.Listener listener) {
    SimRequest sent = new SimRequest(++requests, node, request, listener);
    if (sent.mutates()) {
      writesInFlight.merge(sent.key(), 1, Integer::sum);
    }
    world.trace(TraceKind.STORE, node.value(), TraceLine.lazy(() -> describe(sent)), sent.id());
    runCheck(() -> invariants.forEach(invariant -> invariant.onSent(sent)));
    return sent;
  }

  boolean tryHold(SimRequest request) {
    for (Hold hold : holds) {
      if (hold.tryIntercept(request)) {
        world.coverage().hit("store.held " + request.word());
        return true;
      }
    }
    return false;
  }

  /** Executes a request and returns its response without sending it. */
  ObjectResult execute(SimRequest sent) {
    boolean late = sent.answered();
    boolean concurrent =
        sent.mutates() && writesInFlight.getOrDefault(sent.key(), 0) > (late ? 0 : 1);
    removeFromInFlight(sent);
    byte[] before = objects.get(sent.key());
    ObjectResult result;
    double conflicts = options.conflictRate() + faults.conflictRate();
    if (concurrent && random.chance(conflicts)) {
      result = new ObjectResult.Conflict();
    } else {
      result = applyRequest(sent.request(), before);
    }
    Execution done = new Execution(sent, before, objects.get(sent.key()), result);
    count(done, late);
    String lost = sent.isResponseDropped() || late ? ", response to " + sent.node() + " lost" : "";
    world.trace(
        TraceKind.STORE, "store", sent.node().value(), describe(sent, result, lost), sent.id());
    runCheck(() -> {
      sent.execute();
      invariants.forEach(invariant -> invariant.onExecuted(done));
    });
    return result;
  }

  /** Executes a request, and responds if the sender is still waiting. */
  void executeAndRespond(SimRequest sent) {
    respond(sent, execute(sent));
  }

  /** Responds if the sender is still waiting. */
  void respond(SimRequest sent, ObjectResult result) {
    removeFromInFlight(sent);
    if (sent.tryMarkResponded()) {
      world.trace(TraceKind.STORE, sent.node().value(), "store", describe(sent, result, ""), 0);
      sent.notifyListener(result);
    }
  }

  /** Stops counting a request as in flight, although it may still be executed. */
  void removeFromInFlight(SimRequest sent) {
    if (sent.mutates() && !sent.executed() && !sent.answered()) {
      writesInFlight.computeIfPresent(sent.key(), (k, count) -> count == 1 ? null : count - 1);
    }
  }

  private ObjectResult applyRequest(ObjectRequest request, byte @Nullable [] before) {
    String key = request.key();
    return switch (request) {
      case ObjectRequest.Get get -> read(get, before);
      case ObjectRequest.Create create ->
          before == null ? store(key, create.bytes()) : new ObjectResult.PreconditionFailed();
      case ObjectRequest.Replace replace -> {
        if (before == null) {
          yield new ObjectResult.Absent();
        }
        yield (etag(before) + etagSuffix).equals(replace.etag())
            ? store(key, replace.bytes())
            : new ObjectResult.PreconditionFailed();
      }
      case ObjectRequest.Put put -> store(key, put.bytes());
      case ObjectRequest.Delete delete -> {
        objects.remove(key);
        yield new ObjectResult.Deleted();
      }
      case ObjectRequest.List list -> list(list);
    };
  }

  private ObjectResult read(ObjectRequest.Get get, byte @Nullable [] stored) {
    if (stored != null && faults.denies(get.key())) {
      world.coverage().hit("store.denied");
      return new ObjectResult.Absent();
    }
    if (stored == null) {
      return new ObjectResult.Absent();
    }
    String etag = etag(stored) + etagSuffix;
    return etag.equals(get.unlessEtag())
        ? new ObjectResult.Unchanged()
        : new ObjectResult.Found(stored.clone(), etag);
  }

  private ObjectResult store(String key, byte[] bytes) {
    if (faults.isFull()) {
      return new ObjectResult.Refused("simulated: the bucket is full", true);
    }
    byte[] stored = bytes.clone();
    objects.put(key, stored);
    return new ObjectResult.Stored(etag(stored) + etagSuffix);
  }

  /** Lists keys in hash order, as partitioned stores do. */
  private ObjectResult list(ObjectRequest.List list) {
    String from = list.continuation();
    String last = from == null ? null : from.substring(HASH_DIGITS);
    List<String> keys = new ArrayList<>();
    for (String key : objects.keySet()) {
      if (key.startsWith(list.key()) && (last == null || compareListOrder(key, last) > 0)) {
        keys.add(key);
      }
    }
    keys.sort(SimBucket::compareListOrder);
    boolean more = keys.size() > options.listPageMax();
    List<ObjectResult.Item> items = new ArrayList<>();
    for (String key : more ? keys.subList(0, options.listPageMax()) : keys) {
      byte[] bytes = objects.get(key);
      items.add(new ObjectResult.Item(key, bytes == null ? 0 : bytes.length));
    }
    return new ObjectResult.Listed(items, more ? continuation(items.getLast().key()) : null);
  }

  private static int compareListOrder(String a, String b) {
    int byHash = Long.compare(hash(a) & 0xffffffffL, hash(b) & 0xffffffffL);
    return byHash != 0 ? byHash : a.compareTo(b);
  }

  private static int hash(String key) {
    return key.hashCode() * 0x9e3779b9;
  }

  private static String continuation(String key) {
    return HexFormat.of().toHexDigits(hash(key)) + key;
  }

  /** Returns the ETag of a plain single-part upload: the quoted MD5 of the content. */
  public static String etag(byte[] bytes) {
    return Checksums.etag(bytes);
  }

  private void count(Execution done, boolean late) {
    SimRequest sent = done.request();
    ObjectResult result = done.result();
    byte[] before = done.before();
    if (late && sent.mutates()) {
      world.coverage().hit("store.late " + sent.word() + (done.changed() ? " took effect" : ""));
    }
    if (result instanceof ObjectResult.PreconditionFailed) {
      boolean own = before != null && Arrays.equals(before, sent.bytes());
      world.coverage().hit(own ? "store.412 on the same bytes" : "store.412");
    }
    if (result instanceof ObjectResult.Conflict) {
      world.coverage().hit("store.409");
    }
  }

  @SuppressWarnings("CatchAndPrintStackTrace") // An exception is reported as a failure of the run.
  private void runCheck(Runnable check) {
    try {
      check.run();
    } catch (InvariantViolation broken) {
      world.fail("store: " + broken.getMessage());
    }
  }

  private Object describe(SimRequest request, ObjectResult result, String suffix) {
    return TraceLine.lazy(
        () -> describe(request) + " -> " + describeResult(request.key(), result) + suffix);
  }

  private String describe(SimRequest request) {
    String text = "#" + request.id() + " " + request.word() + " " + abbreviateKey(request.key());
    byte[] bytes = request.bytes();
    return bytes.length == 0 ? text : text + " (" + describeObject(request.key(), bytes) + ")";
  }

  private String describeObject(String key, byte[] bytes) {
    for (BucketInvariant invariant : invariants) {
      return invariant.describe(key, bytes);
    }
    return bytes.length + " bytes";
  }

  /** Strips leading zeros and the common prefix from a key. */
  private static String abbreviateKey(String key) {
    String[] parts = key.split("/", -1);
    int from = Math.max(0, parts.length - 3);
    StringBuilder text = new StringBuilder();
    for (int i = from; i < parts.length; i++) {
      String part = parts[i].replaceAll("\\b0+(?=[0-9a-f])", "");
      text.append(i == from ? "" : "/").append(part);
    }
    return text.toString();
  }

  private String describeResult(String key, ObjectResult result) {
    return switch (result) {
      case ObjectResult.Stored stored -> "200";
      case ObjectResult.Deleted deleted -> "204";
      case ObjectResult.Found found -> describeObject(key, found.bytes());
      case ObjectResult.Unchanged unchanged -> "304";
      case ObjectResult.Absent absent -> "404";
      case ObjectResult.PreconditionFailed failed -> "412";
      case ObjectResult.Conflict conflict -> "409";
      case ObjectResult.Throttled throttled -> "503";
      case ObjectResult.Unclear unclear -> "unclear: " + unclear.what();
      case ObjectResult.Refused refused -> "refused: " + refused.what();
      case ObjectResult.Listed listed -> listed.items().size() + " keys";
    };
  }
}
