// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the plain gRPC services, with generated stubs. */
@NullMarked
package io.quorate.it.plain;

import org.jspecify.annotations.NullMarked;
