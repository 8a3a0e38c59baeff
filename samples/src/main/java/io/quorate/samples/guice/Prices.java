// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

/** The price list. The state machine uses it, so it must be the same on every replica. */
public interface Prices {
  /** Returns the price of an item in cents. */
  long centsFor(String item);
}
