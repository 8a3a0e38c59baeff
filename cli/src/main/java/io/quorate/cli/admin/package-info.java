// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code admin} commands, except those for backups and repair. */
@NullMarked
package io.quorate.cli.admin;

import org.jspecify.annotations.NullMarked;
