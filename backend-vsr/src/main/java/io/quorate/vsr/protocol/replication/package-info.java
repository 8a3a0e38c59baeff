// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A backup's side of normal operation (VRR §4.1).
 *
 * <p>Starting point: {@link io.quorate.vsr.protocol.replication.Backup}.
 */
@NullMarked
package io.quorate.vsr.protocol.replication;

import org.jspecify.annotations.NullMarked;
