// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Scripted failure scenarios. Starting point: {@link
 * io.quorate.s3.scenario.TakeoverInterleavingsTest}.
 */
@NullMarked
package io.quorate.s3.scenario;

import org.jspecify.annotations.NullMarked;
