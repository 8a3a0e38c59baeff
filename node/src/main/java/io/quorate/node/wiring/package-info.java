// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The Guice bindings behind the public modules. */
@NullMarked
package io.quorate.node.wiring;

import org.jspecify.annotations.NullMarked;
