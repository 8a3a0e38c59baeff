// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code sim} and {@code lab} commands, which run the simulator. */
@NullMarked
package io.quorate.cli.sim;

import org.jspecify.annotations.NullMarked;
