// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: A RocksDB log engine for {@link io.quorate.disk}, and RocksDB storage for state machines
 * whose state is larger than memory.
 *
 * <p>Starting points: for the log, {@link io.quorate.rocksdb.RocksEngine}, then {@code
 * RocksLogFiles}; for state machines, {@link io.quorate.rocksdb.RocksStateMachine}, then {@link
 * io.quorate.rocksdb.RocksState}.
 */
@NullMarked
package io.quorate.rocksdb;

import org.jspecify.annotations.NullMarked;
