// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The {@code s3} commands: a development server and a bucket probe. */
@NullMarked
package io.quorate.cli.s3;

import org.jspecify.annotations.NullMarked;
