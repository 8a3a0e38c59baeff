// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The replica runtime that all backends share, and its I/O interfaces. */
@NullMarked
package io.quorate.core;

import org.jspecify.annotations.NullMarked;
