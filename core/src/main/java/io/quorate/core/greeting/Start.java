// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

/**
 * Identifies one startup of a replica.
 *
 * @param generation the creation stamp of its data directory; see {@link Starts}
 * @param number the count of starts on that directory, beginning at 1
 * @param id a random value that distinguishes copies of a directory with the same start count
 */
public record Start(long generation, long number, long id) {}
