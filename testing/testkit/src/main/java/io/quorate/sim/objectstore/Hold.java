// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Intercepts selected requests before they are executed, so that a test controls their timing and
 * outcome. Their senders wait until they time out.
 *
 * <p>Requests that are still held are executed when the cluster is healed.
 */
public final class Hold {
  private final SimBucket bucket;
  private final Predicate<SimRequest> filter;
  private final List<SimRequest> caught = new ArrayList<>();
  private int remaining;

  Hold(SimBucket bucket, Predicate<SimRequest> filter, int limit) {
    this.bucket = bucket;
    this.filter = filter;
    this.remaining = limit;
  }

  /** Returns the held requests in sending order. */
  public List<SimRequest> caught() {
    return new ArrayList<>(caught);
  }

  /** Returns true if any request is held. */
  public boolean holds() {
    return !caught.isEmpty();
  }

  /** Stops intercepting, but keeps the held requests. */
  public void close() {
    remaining = 0;
  }

  /**
   * Executes all held requests in sending order, and responds to senders that are still waiting.
   */
  public void release() {
    close();
    takeAll().forEach(bucket::executeAndRespond);
  }

  /** Executes the matching held requests in sending order, and keeps intercepting. */
  public void release(Predicate<SimRequest> selector) {
    for (SimRequest request : caught()) {
      if (selector.test(request)) {
        caught.remove(request);
        bucket.executeAndRespond(request);
      }
    }
  }

  /** Executes all held requests and drops the responses. */
  public void releaseSilently() {
    close();
    takeAll().forEach(bucket::execute);
  }

  /** Discards all held requests without responding. */
  public void drop() {
    close();
    takeAll();
  }

  boolean tryIntercept(SimRequest request) {
    if (remaining <= 0 || !filter.test(request)) {
      return false;
    }
    remaining--;
    caught.add(request);
    return true;
  }

  SimRequest takeFirst() {
    return caught.removeFirst();
  }

  private List<SimRequest> takeAll() {
    List<SimRequest> all = new ArrayList<>(caught);
    caught.clear();
    return all;
  }
}
