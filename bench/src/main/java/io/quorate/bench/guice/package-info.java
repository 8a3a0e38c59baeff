// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Creates backends from the Guice modules of their plugins. */
@NullMarked
package io.quorate.bench.guice;

import org.jspecify.annotations.NullMarked;
