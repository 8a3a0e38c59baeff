// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A replica's persistent state: view, last normal view and log (VRR §4.1). All changes
 * caused by one protocol input are persisted in a single write.
 *
 * <p>Starting point: {@link io.quorate.vsr.protocol.log.VsrLog}.
 */
@NullMarked
package io.quorate.vsr.protocol.log;

import org.jspecify.annotations.NullMarked;
