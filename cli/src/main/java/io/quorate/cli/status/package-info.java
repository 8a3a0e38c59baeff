// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code status} command. */
@NullMarked
package io.quorate.cli.status;

import org.jspecify.annotations.NullMarked;
