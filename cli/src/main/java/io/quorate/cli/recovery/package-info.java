// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The commands that back up, restore, repair and recover replicas. */
@NullMarked
package io.quorate.cli.recovery;

import org.jspecify.annotations.NullMarked;
