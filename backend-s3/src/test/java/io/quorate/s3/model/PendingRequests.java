// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.Arrays;

/**
 * An immutable multiset of requests that were sent but not yet executed. Some may never execute.
 */
final class PendingRequests {
  static final PendingRequests NONE = new PendingRequests(new BucketRequest[0], 0);

  private final BucketRequest[] all;
  private final long fingerprint;

  private PendingRequests(BucketRequest[] all, long fingerprint) {
    this.all = all;
    this.fingerprint = fingerprint;
  }

  PendingRequests plus(BucketRequest request) {
    BucketRequest[] more = Arrays.copyOf(all, all.length + 1);
    more[all.length] = request;
    return new PendingRequests(more, fingerprint + request.fingerprint());
  }

  PendingRequests without(int at) {
    BucketRequest[] fewer = Arrays.copyOf(all, all.length - 1);
    if (at < fewer.length) {
      fewer[at] = all[all.length - 1];
    }
    return new PendingRequests(fewer, fingerprint - all[at].fingerprint());
  }

  int size() {
    return all.length;
  }

  BucketRequest get(int at) {
    return all[at];
  }

  /** Returns true if an equal request precedes this one, so the search can skip it. */
  boolean isRepeated(int at) {
    for (int i = 0; i < at; i++) {
      if (all[i].equals(all[at])) {
        return true;
      }
    }
    return false;
  }

  /** Returns a hash that does not depend on the order of the requests. */
  long fingerprint() {
    return fingerprint;
  }
}
