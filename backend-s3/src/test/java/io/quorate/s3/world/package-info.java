// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Randomized simulations of S3 groups. */
@NullMarked
package io.quorate.s3.world;

import org.jspecify.annotations.NullMarked;
