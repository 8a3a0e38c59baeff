// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.port.ObjectCounters;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.Arrays;

/** An in-flight request from a replica to the object store. */
public final class SimRequest {

  private final long id;
  private final NodeId node;
  private final ObjectRequest request;
  private final ObjectStore.Listener listener;
  private final int fingerprint;
  private boolean executed;
  private boolean responseDropped;
  private boolean answered;

  SimRequest(long id, NodeId node, ObjectRequest request, ObjectStore.Listener listener) {
    this.id = id;
    this.node = node;

    this.request = request;
    this.listener = listener;
    this.fingerprint = Arrays.hashCode(bytes());
  }

  /** Returns the request's sequence number within the run. */
  public long id() {
    return id;
  }

  /** Returns the sender. */
  public NodeId node() {
    return node;
  }

  /** Returns the underlying request. */
  public ObjectRequest request() {
    return request;
  }

  /** Returns the object key. */
  public String key() {
    return request.key();
  }

  /** Returns the content to store, or an empty array if there is none. */
  public byte[] bytes() {
    return request.bytes();
  }

  /** Returns the name of the operation, as used in scripts and counters. */
  public String word() {
    return ObjectCounters.kind(request);
  }

  /** Returns true if the request may modify the bucket. */
  public boolean mutates() {
    return request.mutates();
  }

  /** Returns true if the request was executed. */
  public boolean executed() {
    return executed;
  }

  /** Returns true if the sender is no longer waiting for a response. */
  public boolean answered() {
    return answered;
  }

  void execute() {
    Check.that(!executed, "request %s was executed twice", id);
    executed = true;
    Check.that(
        fingerprint == Arrays.hashCode(bytes()),
        "the body of request %s was modified after it was sent",
        id);
  }

  /** Records that the response to this request will never reach the sender. */
  void dropResponse() {
    responseDropped = true;
  }

  boolean isResponseDropped() {
    return responseDropped;
  }

  /**
   * Marks the request as answered. Returns true only on the first call, so that at most one
   * response is sent.
   */
  boolean tryMarkResponded() {
    boolean first = !answered;
    answered = true;
    return first;
  }

  void notifyListener(ObjectResult result) {
    listener.onDone(result);
  }

  @Override
  public String toString() {
    return word() + " " + key();
  }
}
