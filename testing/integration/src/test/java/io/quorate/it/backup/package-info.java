// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Backups of running groups, and what becomes of them.
 *
 * <p>Starting point: {@link io.quorate.it.backup.RestoredGroupsTest}.
 */
@NullMarked
package io.quorate.it.backup;

import org.jspecify.annotations.NullMarked;
