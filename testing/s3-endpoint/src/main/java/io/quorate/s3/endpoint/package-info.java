// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A small S3 server for development and tests. It works with common S3 tools and accepts
 * any signature. Conditional writes are atomic, objects are stored in memory or in a directory, and
 * latency and faults can be injected. An unsupported feature is rejected with an error that names
 * it.
 *
 * <p>{@link io.quorate.s3.endpoint.RequestHandler} handles HTTP, {@link
 * io.quorate.s3.endpoint.RequestRouter} routes requests, and {@link
 * io.quorate.s3.endpoint.ObjectIndex} holds the objects.
 *
 * <p>Starting point: {@link io.quorate.s3.endpoint.S3Endpoint}.
 */
@NullMarked
package io.quorate.s3.endpoint;

import org.jspecify.annotations.NullMarked;
