// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of {@link io.quorate.rocksdb}; those of the log are with its rules. */
@NullMarked
package io.quorate.rocksdb;

import org.jspecify.annotations.NullMarked;
