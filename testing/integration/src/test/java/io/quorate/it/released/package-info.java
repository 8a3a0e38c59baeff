// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests compatibility with the data, configuration and API of earlier releases. */
@NullMarked
package io.quorate.it.released;

import org.jspecify.annotations.NullMarked;
