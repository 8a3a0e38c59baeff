// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A durable log of records, built with protobuf, RocksDB and Guice.
 *
 * <p>Starting point: {@link io.quorate.samples.eventlog.EventLogMain}.
 */
@NullMarked
package io.quorate.samples.eventlog;

import org.jspecify.annotations.NullMarked;
