// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The snapshot format: one checksummed stream with a header, the sessions and the user's
 * state. {@link io.quorate.core.port.SnapshotStore} stores the stream.
 *
 * <p>Starting points: {@link io.quorate.core.snapshot.SnapshotOutput}, which describes the format,
 * and {@link io.quorate.core.snapshot.SnapshotInput}.
 */
@NullMarked
package io.quorate.core.snapshot;

import org.jspecify.annotations.NullMarked;
