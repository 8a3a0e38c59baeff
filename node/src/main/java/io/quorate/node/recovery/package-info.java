// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Locates backups, and numbers recoveries. */
@NullMarked
package io.quorate.node.recovery;

import org.jspecify.annotations.NullMarked;
