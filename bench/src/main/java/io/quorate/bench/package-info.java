// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Utilities shared by the JMH benchmarks and the comparison. */
@NullMarked
package io.quorate.bench;

import org.jspecify.annotations.NullMarked;
