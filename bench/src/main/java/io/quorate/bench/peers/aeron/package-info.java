// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Aeron Cluster as a contender, with its defaults except for durability and threading. It
 * is loaded on demand in an isolated class loader.
 *
 * <p>Starting point: {@link io.quorate.bench.peers.aeron.AeronContender}.
 */
@NullMarked
package io.quorate.bench.peers.aeron;

import org.jspecify.annotations.NullMarked;
