// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The {@code quorate} commands.
 *
 * <p>Starting point: {@link io.quorate.cli.Main}. The exit status is 0 for success, 1 if the
 * command failed, and 2 for invalid usage or configuration. Each failure prints a short message to
 * standard error.
 */
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;
