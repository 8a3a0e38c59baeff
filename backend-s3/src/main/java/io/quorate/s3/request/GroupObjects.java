// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.MemberRegistration;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Blocking access to the objects of one group, for tools that run without a replica. */
public record GroupObjects(BlockingObjectStoreClient store, ObjectKeys keys, GroupId name)
    implements AutoCloseable {
  /** A root manifest, and the ETag that is needed to replace it. */
  public record StoredRoot(RootManifest manifest, String etag) {}

  /** Receives an object whose header is intact. */
  public interface Visitor {
    /** Visits an object of the given log. Throws if the object turns out to be damaged. */
    void visit(String key, UUID logId, byte[] object) throws IOException, CorruptObjectException;
  }

  /** Creates an instance for a group under the configured key prefix. */
  public GroupObjects(BlockingObjectStoreClient store, String prefix, GroupId name) {
    this(store, new ObjectKeys(prefix, name), name);
  }

  /** Reads the current root manifest or an archived one. Returns null if it does not exist. */
  public @Nullable StoredRoot readRoot(String key) throws IOException, CorruptObjectException {
    return store.awaitResult(store.submitGet(key)) instanceof ObjectResult.Found found
        ? new StoredRoot(RootManifest.decode(key, name, found.bytes()), found.etag())
        : null;
  }

  /**
   * Writes the root manifest if the stored one still matches {@code expected}. The write may have
   * taken effect even if this returns false, because a retry fails when an earlier attempt has
   * succeeded.
   */
  public boolean compareAndSet(@Nullable StoredRoot expected, RootManifest next)
      throws IOException {
    ObjectRequest write =
        expected == null
            ? new ObjectRequest.Create(keys.root(), next.encode())
            : new ObjectRequest.Replace(keys.root(), next.encode(), expected.etag);
    return store.execute(write) instanceof ObjectResult.Stored;
  }

  /** Decodes the object of a log slot, and checks that it matches its key. */
  public LogObject decodeSlot(String key, UUID logId, byte[] object) throws CorruptObjectException {
    if (!(keys.parse(key) instanceof ObjectKeys.ParsedKey.SlotKey at)) {
      throw new CorruptObjectException(key, "it is not a log slot");
    }
    return LogObject.decode(key, logId, at.epoch(), at.slot(), object);
  }

  /** Returns the addresses in the undamaged member registrations of the selected logs. */
  public SortedMap<NodeId, String> addresses(Predicate<UUID> logs) throws IOException {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    visit(
        store.listKeys(keys.nodes()),
        (key, logId, object) -> {
          NodeId node = keys.parseRegistrationKey(key);
          if (node != null && logs.test(logId)) {
            addresses.put(node, MemberRegistration.decode(key, logId, node, object).address());
          }
        },
        (key, problem) -> {});
    return addresses;
  }

  /**
   * Visits objects in order. An object counts as missing or damaged only after a second read.
   *
   * @param onDamage receives the key of each such object, and a description of the problem
   */
  public void visit(List<String> names, Visitor visitor, BiConsumer<String, String> onDamage)
      throws IOException {
    store.getInOrder(
        names.stream(),
        (key, object) -> {
          if (tryVisit(key, object, visitor) != null) {
            String problem = tryVisit(key, store.get(key), visitor);
            if (problem != null) {
              onDamage.accept(key, problem);
            }
          }
          return true;
        });
  }

  /** Returns why the object cannot be used, or null if it was visited. */
  private static @Nullable String tryVisit(String key, byte @Nullable [] object, Visitor visitor)
      throws IOException {
    if (object == null) {
      return "object " + key + " is missing";
    }
    try {
      visitor.visit(key, ObjectHeader.decode(key, object).group(), object);
      return null;
    } catch (CorruptObjectException | CorruptSnapshot e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Closes the underlying store. */
  @Override
  public void close() {
    store.close();
  }
}
