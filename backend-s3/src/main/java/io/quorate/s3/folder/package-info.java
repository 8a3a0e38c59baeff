// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: An object store in a local directory, for use on a single machine or for trying the
 * backend without a bucket.
 *
 * <p>Starting point: {@link io.quorate.s3.folder.DirectoryObjectStore}.
 */
@NullMarked
package io.quorate.s3.folder;

import org.jspecify.annotations.NullMarked;
