// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.samples.kv.KvResult.Change;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sorted key-value store. Every change has a revision, which is the index of its command, and is
 * published as an event (see {@link Change#of}).
 *
 * <p>Snapshots do not pause the store. {@link #capture} takes a view of the map and copies the
 * change history (at most {@value ChangeHistory#CHANGES_MAX} references). While the snapshot is
 * being written, each change costs one extra tree lookup (see {@link FreezableMap}).
 */
public final class KvStateMachine implements TypedStateMachine<KvCommand, KvResult, KvQuery> {
  /** The {@linkplain #name name} of this state machine. */
  public static final String NAME = "quorate-kv";

  /** Maximum number of keys or changes in one result. */
  public static final int ANSWER_ITEMS_MAX = 1000;

  /** Number of characters after which a result is cut off, so that it fits in one message. */
  static final int ANSWER_CHARACTERS_MAX = 256 << 10;

  /**
   * The maximum number of bulk loads to track. When the limit is reached, the least recently active
   * load is evicted.
   */
  static final int LOADS_MAX = 1000;

  /** The page size from which encoding takes longer than passing it to another thread. */
  private static final int LONG_SCAN_ITEMS = 100;

  /** A value and the revision that set it. */
  record VersionedValue(String value, long revision) {}

  /** The progress of a bulk load, and the revision at which it last advanced. */
  record BulkLoadState(long lines, long revision) {}

  private static final Codec<KvCommand> COMMANDS = Codec.of(KvCommand::encode, KvCommand::decode);
  private static final Codec<KvResult> RESULTS = Codec.of(KvResult::encode, KvResult::decode);
  private static final Codec<KvQuery> QUERIES = Codec.of(KvQuery::encode, KvQuery::decode);

  private FreezableMap<VersionedValue> items = new FreezableMap<>();
  private final ChangeHistory history = new ChangeHistory();
  private TreeMap<String, BulkLoadState> loads = new TreeMap<>();
  private long revision;
  private long itemsDigest;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Codec<KvCommand> commands() {
    return COMMANDS;
  }

  @Override
  public boolean validatesConcurrently() {
    return true; // The codec is stateless and therefore thread-safe.
  }

  @Override
  public boolean frees(byte[] command) {
    KvCommand decoded = KvCommand.decode(command);
    return decoded instanceof KvCommand.Delete || decoded instanceof KvCommand.EndLoad;
  }

  @Override
  public Codec<KvResult> results() {
    return RESULTS;
  }

  @Override
  public Codec<KvQuery> queries() {
    return QUERIES;
  }

  /** Returns the number of keys. */
  public int size() {
    return items.size();
  }

  @Override
  public KvResult applyTyped(KvCommand command, ApplyContext context) {
    revision = context.index();
    return switch (command) {
      case KvCommand.Put put -> written(put, context);
      case KvCommand.Delete delete -> {
        boolean existed = items.get(delete.key()) != null;
        if (existed) {
          change(delete.key(), null, context);
        }
        yield new KvResult.Written(revision, existed);
      }
      case KvCommand.CompareAndSet swap -> compareAndSet(swap, context);
      case KvCommand.Increment increment -> increment(increment, context);
      case KvCommand.LoadLine line -> loadLine(line, context);
      case KvCommand.EndLoad end -> {
        BulkLoadState load = loads.remove(end.load());
        yield new KvResult.Loaded(load == null ? 0 : load.lines(), load == null);
      }
    };
  }

  private KvResult written(KvCommand.Put put, ApplyContext context) {
    return new KvResult.Written(revision, change(put.key(), put.value(), context) != null);
  }

  private KvResult compareAndSet(KvCommand.CompareAndSet command, ApplyContext context) {
    Optional<String> current =
        Optional.ofNullable(items.get(command.key())).map(VersionedValue::value);
    if (!current.equals(command.expected())) {
      return new KvResult.Swap(false, revision, current);
    }
    change(command.key(), command.value(), context);
    return new KvResult.Swap(true, revision, Optional.of(command.value()));
  }

  private KvResult increment(KvCommand.Increment command, ApplyContext context) {
    VersionedValue current = items.get(command.key());
    long sum;
    try {
      sum = Math.addExact(current == null ? 0 : Long.parseLong(current.value()), command.delta());
    } catch (NumberFormatException e) {
      return new KvResult.Refused("the value of " + command.key() + " is not a whole number");
    } catch (ArithmeticException e) {
      return new KvResult.Refused("the value of " + command.key() + " would exceed 64 bits");
    }
    change(command.key(), Long.toString(sum), context);
    return new KvResult.Sum(revision, sum);
  }

  private KvResult loadLine(KvCommand.LoadLine command, ApplyContext context) {
    BulkLoadState load = loads.getOrDefault(command.load(), new BulkLoadState(0, revision));
    if (command.line() <= load.lines()) {
      return new KvResult.Loaded(command.line(), true);
    }
    if (command.line() != load.lines() + 1) {
      return new KvResult.Refused(
          "line " + command.line() + " cannot follow line " + load.lines() + " of the load");
    }
    change(command.key(), command.value(), context);
    if (loads.size() == LOADS_MAX && !loads.containsKey(command.load())) {
      evictOldestLoad();
    }
    loads.put(command.load(), new BulkLoadState(command.line(), revision));
    return new KvResult.Loaded(command.line(), false);
  }

  private void evictOldestLoad() {
    var byRevision = Comparator.comparingLong(BulkLoadState::revision);
    loads.remove(
        Collections.min(loads.entrySet(), Map.Entry.comparingByValue(byRevision)).getKey());
  }

  private @Nullable VersionedValue change(
      String key, @Nullable String value, ApplyContext context) {
    Change change = new Change(revision, key, Optional.ofNullable(value));
    history.add(change);
    context.publish(change.event());
    VersionedValue next = value == null ? null : new VersionedValue(value, revision);
    VersionedValue before = items.set(key, next);
    itemsDigest += digest(key, next) - digest(key, before);
    return before;
  }

  /**
   * Returns a digest of the state, which consists of the revision and the sum of all item hashes.
   * The sum is maintained incrementally.
   */
  @Override
  public byte[] digest() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(revision).putLong(itemsDigest).array();
  }

  private static long digest(String key, @Nullable VersionedValue item) {
    if (item == null) {
      return 0;
    }
    // The algorithm of String.hashCode is part of the Java specification, so all JVMs compute the
    // same value.
    long both = (long) key.hashCode() << 32 ^ item.value().hashCode();
    long mixed = (both ^ item.revision() * 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
    return (mixed ^ mixed >>> 29) * 0x94D049BB133111EBL;
  }

  @Override
  public KvResult queryTyped(KvQuery query) {
    return answer(query, revision);
  }

  @Override
  public KvResult queryTyped(KvQuery query, QueryContext context) {
    return answer(query, Math.max(revision, context.index()));
  }

  /**
   * Moves a long scan off the apply thread. Its page refers to immutable keys and values, so only
   * their encoding, which takes most of the time, is left to do.
   */
  @Override
  public @Nullable QueryView queryView(byte[] query) {
    if (KvQuery.decode(query) instanceof KvQuery.Scan scan && scan.limit() >= LONG_SCAN_ITEMS) {
      KvResult.Page page = scan(scan);
      return page.items().size() < LONG_SCAN_ITEMS ? null : _ -> RESULTS.encode(page);
    }
    return null;
  }

  private KvResult answer(KvQuery query, long index) {
    return switch (query) {
      case KvQuery.Get get -> new KvResult.Found(find(get.key()));
      case KvQuery.Scan scan -> scan(scan);
      case KvQuery.ChangesSince changes ->
          history.since(
              changes.prefix(),
              changes.since(),
              Math.clamp(changes.limit(), 1, ANSWER_ITEMS_MAX),
              revision,
              index);
      case KvQuery.LoadProgress progress -> {
        BulkLoadState load = loads.get(progress.load());
        yield new KvResult.Progress(load == null ? 0 : load.lines());
      }
    };
  }

  private Optional<Item> find(String key) {
    VersionedValue found = items.get(key);
    return found == null
        ? Optional.empty()
        : Optional.of(new Item(key, found.value(), found.revision()));
  }

  private KvResult.Page scan(KvQuery.Scan scan) {
    int limit = Math.clamp(scan.limit(), 1, ANSWER_ITEMS_MAX);
    List<Item> found = new ArrayList<>();
    long characters = 0;
    String first = scan.after().compareTo(scan.prefix()) > 0 ? scan.after() : scan.prefix();
    Iterator<Map.Entry<String, VersionedValue>> entries = items.from(first);
    while (entries.hasNext()) {
      Map.Entry<String, VersionedValue> entry = entries.next();
      String key = entry.getKey();
      if (key.equals(scan.after()) && !scan.after().isEmpty()) {
        continue;
      }
      if (!key.startsWith(scan.prefix())) {
        break;
      }
      // A client cannot continue after the empty key, because an empty "after" starts a scan.
      boolean full = found.size() >= limit || characters > ANSWER_CHARACTERS_MAX;
      if (full && !found.getLast().key().isEmpty()) {
        return new KvResult.Page(found, true);
      }
      String value = entry.getValue().value();
      found.add(new Item(key, value, entry.getValue().revision()));
      characters += key.length() + value.length();
    }
    return new KvResult.Page(found, false);
  }

  @Override
  public SnapshotSource capture() {
    return new KvSnapshot(
        items.view(), history.all(), history.lastEvicted(), new TreeMap<>(loads), revision);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    KvSnapshot.DecodedSnapshot content = KvSnapshot.read(in);
    items = content.items();
    history.restore(content.changes(), content.lastEvicted());
    loads = content.loads();
    revision = content.revision();
    itemsDigest = 0;
    Iterator<Map.Entry<String, VersionedValue>> restored = items.from("");
    while (restored.hasNext()) {
      Map.Entry<String, VersionedValue> item = restored.next();
      itemsDigest += digest(item.getKey(), item.getValue());
    }
  }
}
