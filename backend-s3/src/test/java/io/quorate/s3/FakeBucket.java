// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.contract.Await;
import io.quorate.sim.memory.MemoryObjectStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** An in-memory bucket that a test inspects and modifies while the code under test uses it. */
public final class FakeBucket {
  /** The requests of the code under test, oldest first. */
  public final List<ObjectRequest> executed = new ArrayList<>();

  /** Whether listings are in key order, as on Amazon S3, instead of in reverse key order. */
  public boolean listsInKeyOrder;

  /** Whether listings start with an empty page. S3 may return fewer keys than fit on a page. */
  public boolean firstPageIsEmpty;

  private final ObjectStore store;

  /** Creates a bucket in which equal contents have equal ETags, as in most real stores. */
  public FakeBucket() {
    this(new MemoryObjectStore.Bucket());
  }

  public FakeBucket(MemoryObjectStore.Bucket objects) {
    store = objects.open();
  }

  /** Executes a request immediately. */
  public synchronized ObjectResult execute(ObjectRequest request) {
    executed.add(request);
    if (!(request instanceof ObjectRequest.List list)) {
      return Await.call(store, request);
    }
    assertThat(list.listsDirectory()).as("S3 Express lists the prefix %s", list.key()).isTrue();
    if (firstPageIsEmpty && list.continuation() == null) {
      return new ObjectResult.Listed(List.of(), "rest");
    }
    List<ObjectResult.Item> items = list(list.key()).toList();
    return new ObjectResult.Listed(listsInKeyOrder ? items : items.reversed(), null);
  }

  /** Returns a store that executes requests on the calling thread. */
  public StubObjectStore open() {
    return StubObjectStore.answering(this::execute);
  }

  public byte[] get(String key) {
    if (Await.call(store, new ObjectRequest.Get(key, null)) instanceof ObjectResult.Found found) {
      return found.bytes();
    }
    throw new AssertionError("no object " + key + "; existing keys: " + keys());
  }

  public boolean has(String key) {
    return Await.call(store, new ObjectRequest.Get(key, null)) instanceof ObjectResult.Found;
  }

  public void put(String key, byte[] bytes) {
    Await.call(store, new ObjectRequest.Put(key, bytes));
  }

  /** Flips a bit of an object, so that a second call restores it. -1 selects the last byte. */
  public void flipBit(String key, int offset) {
    byte[] bytes = get(key);
    bytes[Math.floorMod(offset, bytes.length)] ^= 1;
    put(key, bytes);
  }

  public void remove(String key) {
    Await.call(store, new ObjectRequest.Delete(key));
  }

  public List<String> keys() {
    return keys("");
  }

  public List<String> keys(String prefix) {
    return list(prefix).map(ObjectResult.Item::key).toList();
  }

  private Stream<ObjectResult.Item> list(String prefix) {
    List<ObjectResult.Item> items = new ArrayList<>();
    String next = null;
    do {
      var page = (ObjectResult.Listed) Await.call(store, new ObjectRequest.List(prefix, next));
      items.addAll(page.items());
      next = page.continuation();
    } while (next != null);
    return items.stream().sorted(Comparator.comparing(ObjectResult.Item::key));
  }
}
