// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Finds the plugins on the class path, and creates backends from their Guice modules. */
@NullMarked
package io.quorate.bench.guice;

import org.jspecify.annotations.NullMarked;
