// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import java.util.Optional;

/** Reads one entry of a table, or all of them if there is no key. */
record Query(Table table, Optional<String> key) {}
