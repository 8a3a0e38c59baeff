// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A Spring Boot application with an embedded replica.
 *
 * <p>Starting point: {@link io.quorate.samples.spring.SequenceApplication}.
 */
@NullMarked
package io.quorate.samples.spring;

import org.jspecify.annotations.NullMarked;
