// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: A log in RocksDB, below the rules and beside the snapshots of {@link io.quorate.disk}; and
 * states in RocksDB, for state machines whose state is larger than memory.
 *
 * <p>Starting points: {@link io.quorate.rocksdb.RocksEngine}, then {@code RocksFiles}; {@link
 * io.quorate.rocksdb.RocksStateMachine}, then {@link io.quorate.rocksdb.RocksState}.
 */
@NullMarked
package io.quorate.rocksdb;

import org.jspecify.annotations.NullMarked;
