// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.append.AppendPipeline;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Formats this replica's view of the bucket for status output. The result is cached because the
 * simulator requests it after every input and it rarely changes.
 */
final class StatusDetailsFormatter {
  private record CacheKey(
      @Nullable RootManifest root,
      int inFlight,
      int window,
      @Nullable String lastError,
      @Nullable NodeId unreachableLeader) {
    /**
     * Returns true if both cache keys are equal. Root manifests are compared by identity, because
     * comparing all their fields is slow.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean sameAs(@Nullable CacheKey other) {
      return other != null
          && root == other.root
          && inFlight == other.inFlight
          && window == other.window
          && Objects.equals(lastError, other.lastError)
          && Objects.equals(unreachableLeader, other.unreachableLeader);
    }
  }

  private @Nullable CacheKey cachedKey;
  private SortedMap<String, String> details = Collections.unmodifiableSortedMap(new TreeMap<>());

  /**
   * Returns the status details, keyed by name.
   *
   * @param root the latest known root, or null if none has been read
   * @param pipeline the pipeline of this replica's epoch, or null if it owns none
   * @param lastError the latest store error, or null if there is none
   * @param unreachableLeader the leader if its heartbeats arrive only through the bucket
   */
  SortedMap<String, String> format(
      @Nullable RootManifest root,
      @Nullable AppendPipeline pipeline,
      @Nullable String lastError,
      @Nullable NodeId unreachableLeader) {
    CacheKey key =
        new CacheKey(
            root,
            pipeline == null ? 0 : pipeline.inFlight(),
            pipeline == null ? 0 : pipeline.window(),
            lastError,
            unreachableLeader);
    if (!key.sameAs(cachedKey)) {
      cachedKey = key;
      details = Collections.unmodifiableSortedMap(format(key));
    }
    return details;
  }

  private static TreeMap<String, String> format(CacheKey key) {
    TreeMap<String, String> details = new TreeMap<>();
    RootManifest root = key.root;
    if (root != null) {
      details.put("root_version", Long.toString(root.version()));
      details.put("segment", "epoch " + root.epoch() + " from slot " + root.openSegment().start());
      details.put("watermark", "slot " + root.truncateSlot());
    }
    if (key.window > 0) {
      details.put("window", key.inFlight + " of " + key.window + " slots in flight");
    }
    if (key.lastError != null) {
      details.put("trouble", key.lastError);
    }
    if (key.unreachableLeader != null) {
      details.put(
          ReplicaStatus.LEADER_UNREACHABLE,
          "no connection to the leader "
              + key.unreachableLeader
              + ", which is running and reaches the bucket. Check the replicas' addresses and the"
              + " network between them");
    }
    return details;
  }
}
