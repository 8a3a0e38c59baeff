// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Decides when a group may activate a higher version of its state machine. The activation
 * itself is a log entry; see {@link io.quorate.core.session.GroupMetadata}.
 *
 * <p>Starting point: {@link io.quorate.core.version.PeerVersions}.
 */
@NullMarked
package io.quorate.core.version;

import org.jspecify.annotations.NullMarked;
