// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Apache Ratis as a contender, mostly with its defaults. It is loaded on demand in an
 * isolated class loader.
 *
 * <p>Starting point: {@link io.quorate.bench.peers.ratis.RatisContender}.
 */
@NullMarked
package io.quorate.bench.peers.ratis;

import org.jspecify.annotations.NullMarked;
