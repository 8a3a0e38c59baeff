// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Implements a node's {@code StorageEngine} with files on a local disk. */
@NullMarked
package io.quorate.disk.engine;

import org.jspecify.annotations.NullMarked;
