// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Infrastructure shared within a replica: its identity, outstanding requests, latest
 * known root and timers.
 *
 * <p>Starting points: {@link io.quorate.s3.protocol.store.RootReader}, {@link
 * io.quorate.s3.protocol.store.StoreRequestTracker}.
 */
@NullMarked
package io.quorate.s3.protocol.store;

import org.jspecify.annotations.NullMarked;
