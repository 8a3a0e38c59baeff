// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

/** Something is wrong with one component: says which. */
final class Misplaced extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  Misplaced(String place, RuntimeException what) {
    super(place + ": " + what.getMessage(), what);
  }
}
