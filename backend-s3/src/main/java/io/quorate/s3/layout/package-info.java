// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The keys and binary formats of a group's objects. Every object has an {@link
 * io.quorate.s3.layout.ObjectHeader} with its kind and position, so that misplaced, foreign and
 * corrupt objects are detected. This package performs no I/O.
 *
 * <p>Starting points: {@link io.quorate.s3.layout.ObjectKeys}, {@link
 * io.quorate.s3.layout.RootManifest}, {@link io.quorate.s3.layout.LogObject}.
 */
@NullMarked
package io.quorate.s3.layout;

import org.jspecify.annotations.NullMarked;
