// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code bench} and {@code compare} commands. */
@NullMarked
package io.quorate.cli.bench;

import org.jspecify.annotations.NullMarked;
