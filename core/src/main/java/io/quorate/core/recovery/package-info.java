// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Disaster recovery: how a group continues from a backup, or from the log of its last
 * survivor. The command line and the simulator run the same classes.
 *
 * <p>Starting point: {@link io.quorate.core.log.RecoveryNumbering}.
 */
@NullMarked
package io.quorate.core.recovery;

import org.jspecify.annotations.NullMarked;
