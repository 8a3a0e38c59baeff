// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Makes the storage available under {@code quorate.storage = disk}.
 *
 * <p>Starting point: {@link io.quorate.disk.guice.DiskStoragePlugin}.
 */
@NullMarked
package io.quorate.disk.guice;

import org.jspecify.annotations.NullMarked;
