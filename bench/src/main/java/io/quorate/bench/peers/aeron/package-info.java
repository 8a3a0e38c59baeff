// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The benchmark adapter for Aeron Cluster. It uses Aeron's default settings except for
 * durability and threading, and is loaded on demand in an isolated class loader.
 *
 * <p>Starting point: {@link io.quorate.bench.peers.aeron.AeronContender}.
 */
@NullMarked
package io.quorate.bench.peers.aeron;

import org.jspecify.annotations.NullMarked;
