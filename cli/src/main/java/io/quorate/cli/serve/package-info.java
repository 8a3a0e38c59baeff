// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code serve} command, which runs one replica as a process. */
@NullMarked
package io.quorate.cli.serve;

import org.jspecify.annotations.NullMarked;
