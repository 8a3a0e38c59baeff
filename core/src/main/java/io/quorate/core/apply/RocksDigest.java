// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

/**
 * The released definitions of {@code RocksState.digest()}, and the values of {@code
 * state-machine.rocks-digest}. See {@link RocksDigestSelector}.
 */
public enum RocksDigest {
  /** No definition is specified. */
  AUTO(0),
  /** A hash of the sequence of changes, as in the releases up to d022432b. */
  HISTORY(1),
  /** A hash of the current keys and values, as in release 93c39806. */
  CONTENTS(2);

  private final int number;

  RocksDigest(int number) {
    this.number = number;
  }

  /** Returns the number that is stored with a command. */
  public int number() {
    return number;
  }

  static RocksDigest ofNumber(int number) {
    return number == HISTORY.number ? HISTORY : number == CONTENTS.number ? CONTENTS : AUTO;
  }

  /** Returns this definition, or the other one if this is {@link #AUTO}. */
  public RocksDigest orElse(RocksDigest other) {
    return this == AUTO ? other : this;
  }
}
