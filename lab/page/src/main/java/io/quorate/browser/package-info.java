// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Runs simulations and lessons for the browser lab. These classes also run on the JVM,
 * where most of their tests run.
 *
 * <p>Starting points: {@link io.quorate.browser.ScenarioPlayer}, {@link io.quorate.browser.Lesson},
 * {@link io.quorate.browser.LabApi}.
 */
@NullMarked
package io.quorate.browser;

import org.jspecify.annotations.NullMarked;
