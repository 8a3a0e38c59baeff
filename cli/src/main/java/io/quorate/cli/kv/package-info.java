// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code kv} commands, which are clients of the sample key-value store. */
@NullMarked
package io.quorate.cli.kv;

import org.jspecify.annotations.NullMarked;
