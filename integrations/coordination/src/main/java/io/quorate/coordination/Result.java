// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import java.util.List;
import java.util.SortedMap;

/**
 * The result of a command or query.
 *
 * @param number the result of a command, or the index at which a query ran
 * @param entries the entries that a query found
 * @param locks the locks that a query listed
 */
record Result(long number, SortedMap<String, Value> entries, List<LockStatus> locks) {}
