// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: OpenTelemetry tracing of commands.
 *
 * <p>Starting point: {@link io.quorate.opentelemetry.CommandSpans}.
 */
@NullMarked
package io.quorate.opentelemetry;

import org.jspecify.annotations.NullMarked;
