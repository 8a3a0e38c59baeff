// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A plugin kept for compatibility with applications written for earlier releases.
 *
 * <p>Starting point: {@link io.quorate.disk.guice.DiskStoragePlugin}, which replaces it.
 */
@NullMarked
package io.quorate.rocksdb.guice;

import org.jspecify.annotations.NullMarked;
