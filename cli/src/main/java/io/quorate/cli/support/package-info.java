// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Options, output formats and error handling that several commands share. */
@NullMarked
package io.quorate.cli.support;

import org.jspecify.annotations.NullMarked;
