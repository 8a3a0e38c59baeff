// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** An in-flight request that modifies the bucket. */
sealed interface BucketRequest {

  /** A request that writes a log entry in the sender's epoch. */
  record CreateEntry(int node, int runNumber, int epoch, int slot, int command)
      implements BucketRequest {}

  /** A request that writes a fence marker, which ends an epoch. */
  record CreateFenceMarker(int node, int epoch, int slot) implements BucketRequest {}

  /** A request that updates the root manifest to start a new epoch at slot {@code end}. */
  record TakeOver(int node, int runNumber, int ifMatch, int version, int end)
      implements BucketRequest {}

  /** A request that updates the root manifest to reference a new snapshot. */
  record Publish(int node, int runNumber, int ifMatch, int version, int slot)
      implements BucketRequest {}

  /** A request that deletes the object in a slot. */
  record Delete(int epoch, int slot) implements BucketRequest {}

  default long fingerprint() {
    return switch (this) {
      case CreateEntry r -> fingerprint(1, r.node, r.runNumber, r.epoch, r.slot, r.command);
      case CreateFenceMarker r -> fingerprint(2, r.node, 0, r.epoch, r.slot, 0);
      case TakeOver r -> fingerprint(3, r.node, r.runNumber, r.ifMatch, r.version, r.end);
      case Publish r -> fingerprint(4, r.node, r.runNumber, r.ifMatch, r.version, r.slot);
      case Delete r -> fingerprint(5, 0, 0, r.epoch, r.slot, 0);
    };
  }

  private static long fingerprint(int kind, int a, int b, int c, int d, int e) {
    return new StateFingerprint().add(kind | a << 8 | b << 16 | c << 24).add(d | e << 8).value();
  }
}
