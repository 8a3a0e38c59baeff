// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Reads configuration files and their sections. */
@NullMarked
package io.quorate.node.settings;

import org.jspecify.annotations.NullMarked;
