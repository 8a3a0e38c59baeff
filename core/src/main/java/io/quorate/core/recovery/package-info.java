// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Disaster recovery, which recreates a group from a backup or from the log of its last
 * surviving replica. The command-line tool and the simulator use the same classes.
 *
 * <p>Starting point: {@link io.quorate.core.log.RecoveryStartPosition}.
 */
@NullMarked
package io.quorate.core.recovery;

import org.jspecify.annotations.NullMarked;
