// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Extracts the commands from the documentation and runs them on the built distribution. */
@NullMarked
package io.quorate.it.docs;

import org.jspecify.annotations.NullMarked;
