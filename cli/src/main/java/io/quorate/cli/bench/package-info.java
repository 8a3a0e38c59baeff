// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code bench}, {@code compare} and {@code report} commands. */
@NullMarked
package io.quorate.cli.bench;

import org.jspecify.annotations.NullMarked;
