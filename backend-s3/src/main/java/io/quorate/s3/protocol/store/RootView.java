// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.Root;
import io.quorate.s3.protocol.log.HardState;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest root that this replica has seen, including before a restart, and validates other
 * roots against it.
 *
 * <p>Rule: Refuse a root that goes back. The version, epoch, snapshot and watermark of accepted
 * roots never decrease.
 */
public final class RootView {

  /** The result of validating a root. */
  public sealed interface Verdict {
    /** The root is already known. */
    record Same() implements Verdict {}

    /** The root is newer and has replaced the known one. */
    record Newer() implements Verdict {}

    /** The response is stale: a newer root arrived while it was in flight. */
    record Late() implements Verdict {}

    /** The root is unacceptable and the replica must halt. */
    record Fault(String sentence) implements Verdict {}
  }

  private final ObjectKeys keys;
  private HardState floor = HardState.NONE;
  private @Nullable Root root;
  private @Nullable String etag;

  /** Creates a view that has seen no root. */
  public RootView(ObjectKeys keys) {
    this.keys = keys;
  }

  /** Restores the state persisted before a restart. */
  public void restore(HardState seen) {
    floor = seen;
  }

  /**
   * Returns the latest root's identity. Requests sent from now on must not return an older root.
   */
  public HardState floor() {
    return floor;
  }

  /** Returns the latest root, or null if this process has not read one yet. */
  public @Nullable Root root() {
    return root;
  }

  /** Returns the latest root, which must already have been read. */
  public Root known() {
    Root present = root;
    if (present == null) {
      throw new IllegalStateException("the root has not been read yet");
    }
    return present;
  }

  /** Returns the latest root's ETag, or null if this process has not read a root yet. */
  public @Nullable String etag() {
    return etag;
  }

  /** Returns true if {@code other} is still the latest known root. */
  public boolean isCurrent(Root other) {
    Root present = root;
    return present != null && present.sameAs(other);
  }

  /**
   * Validates a root and adopts it if it is newer.
   *
   * @param atSend the value of {@link #floor()} when the request was sent; the response may be
   *     older than the current floor, but not older than this
   */
  public Verdict accept(Root found, String foundEtag, HardState atSend) {
    String fault = fault(found, atSend);
    if (fault != null) {
      return new Verdict.Fault(fault);
    }
    if (found.version() < floor.version()) {
      return new Verdict.Late();
    }
    Root before = root;
    if (before != null && before.sameAs(found)) {
      etag = foundEtag;
      return new Verdict.Same();
    }
    if (before != null
        && (found.epoch() < before.epoch() || found.truncateSlot() < before.truncateSlot())) {
      return new Verdict.Fault(
          keys.root()
              + " version "
              + found.version()
              + " has a lower epoch or watermark than version "
              + before.version());
    }
    root = found;
    etag = foundEtag;
    floor = new HardState(found.group(), found.version(), found.nonce(), found.epoch());
    return new Verdict.Newer();
  }

  private @Nullable String fault(Root found, HardState atSend) {
    if (floor.version() > 0 && !found.group().equals(floor.group())) {
      return keys.root()
          + " belongs to another group with the same name (id "
          + found.group()
          + ", expected "
          + floor.group()
          + "). Correct quorate.s3.prefix or the bucket, or remove this replica's data "
          + "directory to join the group in the bucket";
    }
    boolean fork = found.version() == atSend.version() && !found.nonce().equals(atSend.nonce());
    if (found.version() < atSend.version() || (atSend.version() > 0 && fork)) {
      return keys.root()
          + " was rolled back to version "
          + found.version()
          + ", but this replica has seen version "
          + atSend.version()
          + ". The bucket was restored from an older copy. Restore its latest state, "
          + "or remove the data directories of all replicas to accept the data loss";
    }
    if (found.state() == Root.State.TOMBSTONE) {
      return keys.root() + " marks this group as destroyed; choose another group or prefix";
    }
    return null;
  }
}
