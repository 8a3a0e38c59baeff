// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: What programs of earlier releases name.
 *
 * <p>Starting point: {@link io.quorate.disk.guice.DiskStoragePlugin}, which has taken its place.
 */
@NullMarked
package io.quorate.rocksdb.guice;

import org.jspecify.annotations.NullMarked;
