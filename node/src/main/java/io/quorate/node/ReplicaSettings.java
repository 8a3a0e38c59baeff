// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.lifecycle.Bootstrap;
import io.quorate.node.settings.LeaderConfigSection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The part of a {@link QuorateConfig} that a backend switch does not change.
 *
 * @param listsOwnAddress whether the replica binds the address that its file lists for it
 */
record ReplicaSettings(
    boolean joins,
    boolean listsOwnAddress,
    Bootstrap bootstrap,
    Path dataDirectory,
    SessionSettings sessions,
    SnapshotSettings snapshot,
    DiskSettings disk,
    LimitSettings limits,
    LeaderConfigSection leader,
    List<String> warnings,
    Optional<BackupSchedule> backup,
    ServeSettings serve,
    RocksDigest rocksDigest,
    Duration shutdownHashTimeout,
    boolean accessControl,
    ApplyOptions stateMachine) {}
