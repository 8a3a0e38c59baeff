// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests for parsing configuration values and text files. */
@NullMarked
package io.quorate.node.config;

import org.jspecify.annotations.NullMarked;
