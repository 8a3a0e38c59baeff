// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

/** The result of a query: either the answer, or a view that can compute it. */
public sealed interface QueryResult permits QueryResult.Answer, DetachedQuery {
  /** An answer, which the receiver owns. */
  record Answer(byte[] bytes) implements QueryResult {}
}
