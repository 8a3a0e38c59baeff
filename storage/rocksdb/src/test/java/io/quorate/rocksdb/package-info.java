// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests for {@link io.quorate.rocksdb}. The log tests are in {@code io.quorate.disk}. */
@NullMarked
package io.quorate.rocksdb;

import org.jspecify.annotations.NullMarked;
