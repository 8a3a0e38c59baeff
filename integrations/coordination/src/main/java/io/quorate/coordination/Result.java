// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command or query.
 *
 * @param number the result of a command, or the index at which a query ran
 * @param entries the entries that a query found
 * @param locks the locks that a query listed
 * @param pause the rest of the pause after a recovery, for a query that lists locks. Otherwise it
 *     is null, which leaves the encoding of a command's result as it was in version 1
 */
record Result(
    long number,
    SortedMap<String, Value> entries,
    List<LockStatus> locks,
    @Nullable Duration pause) {}
