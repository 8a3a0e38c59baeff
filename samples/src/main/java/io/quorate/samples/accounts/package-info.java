// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A service whose commands, results, queries and snapshots are records, so that it needs
 * no serialization code.
 *
 * <p>Starting point: {@link io.quorate.samples.accounts.Accounts}.
 */
@NullMarked
package io.quorate.samples.accounts;

import org.jspecify.annotations.NullMarked;
