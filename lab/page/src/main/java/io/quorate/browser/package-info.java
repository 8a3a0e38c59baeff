// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The protocols and the simulator on a page: groups on a stage, lessons about them, and
 * what tells a page of both. The classes run on the JVM as well, where most tests try them.
 *
 * <p>Starting points: {@link io.quorate.browser.Stage}, {@link io.quorate.browser.Lesson}, {@link
 * io.quorate.browser.Stages}.
 */
@NullMarked
package io.quorate.browser;

import org.jspecify.annotations.NullMarked;
