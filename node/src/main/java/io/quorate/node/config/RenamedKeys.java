// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import static java.util.Map.entry;

import java.util.Map;

/**
 * The former names of keys. A configuration must not use them, but the stored settings of a backend
 * switch may, so an entry for a backend can never be removed.
 *
 * @hidden
 */
public final class RenamedKeys {
  private static final Map<String, String> CURRENT =
      Map.ofEntries(
          entry("quorate.raft.patience-max", "quorate.raft.election-timeout-max"),
          entry("quorate.raft.rest", "quorate.raft.idle-heartbeat-delay"),
          entry("quorate.vsr.patience-max", "quorate.vsr.view-change-timeout-max"),
          entry("quorate.vsr.rest", "quorate.vsr.idle-heartbeat-delay"),
          entry("quorate.vsr.ahead-bytes-max", "quorate.vsr.out-of-order-bytes-max"),
          entry("quorate.paxos.patience-max", "quorate.paxos.election-timeout-max"),
          entry("quorate.paxos.ahead-bytes-max", "quorate.paxos.out-of-order-bytes-max"),
          entry("quorate.s3.rank-stagger", "quorate.s3.takeover-stagger"),
          entry("quorate.s3.tail-quiet", "quorate.s3.log-idle-timeout"),
          entry("quorate.s3.forget-after", "quorate.s3.member-timeout"));

  private RenamedKeys() {}

  /** Returns the current full path of a key, which is {@code path} unless it was renamed. */
  public static String current(String path) {
    return CURRENT.getOrDefault(path, path.replaceFirst("^quorate\\.rocksdb\\.", "quorate.disk."));
  }
}
