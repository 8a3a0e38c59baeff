// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Integration tests for backup and restore.
 *
 * <p>Starting point: {@link io.quorate.it.backup.RestoredGroupsTest}.
 */
@NullMarked
package io.quorate.it.backup;

import org.jspecify.annotations.NullMarked;
