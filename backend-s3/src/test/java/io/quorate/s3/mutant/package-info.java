// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Mutation tests, which verify that the simulator detects deliberate protocol bugs. */
@NullMarked
package io.quorate.s3.mutant;

import org.jspecify.annotations.NullMarked;
