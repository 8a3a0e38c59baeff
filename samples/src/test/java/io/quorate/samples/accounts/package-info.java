// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests for the accounts sample. */
@NullMarked
package io.quorate.samples.accounts;

import org.jspecify.annotations.NullMarked;
