// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests the HTTP, JDBC and S3 effect handlers against local servers. */
@NullMarked
package io.quorate.it.effect;

import org.jspecify.annotations.NullMarked;
