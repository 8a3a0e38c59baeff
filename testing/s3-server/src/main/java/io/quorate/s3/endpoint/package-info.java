// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A small S3 server for development and tests, on which everyday tools work: it takes any
 * signature. Conditional writes are atomic, objects are in memory or in a folder, and it is slow
 * and faulty where that is wanted. What it does not do it refuses by name.
 *
 * <p>{@link io.quorate.s3.endpoint.RequestHandler} takes requests from HTTP, {@link
 * io.quorate.s3.endpoint.Operations} finds out what they want, and {@link
 * io.quorate.s3.endpoint.ObjectTable} has the objects.
 *
 * <p>Starting point: {@link io.quorate.s3.endpoint.S3Endpoint}.
 */
@NullMarked
package io.quorate.s3.endpoint;

import org.jspecify.annotations.NullMarked;
