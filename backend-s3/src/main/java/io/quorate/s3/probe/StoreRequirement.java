// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

/** A property that the backend needs from an object store. */
public enum StoreRequirement {
  /** A read sees every write and delete that completed before it, and reports missing keys. */
  READ_AFTER_WRITE("reads see all completed writes", true),
  /**
   * Large objects can be written and read back without corruption or timeouts, even through a
   * gateway.
   */
  LARGE_OBJECTS("large objects are stored intact", true),
  /** {@code If-None-Match: *} never overwrites an object. */
  CREATE_ONLY("create-only writes never overwrite", true),
  /** {@code If-Match} overwrites only an object with the given ETag. */
  COMPARE_AND_SET("conditional writes check the ETag", true),
  /** Different contents have different ETags, and readers see the same ETag as the writer. */
  ETAGS("different contents have different ETags", true),
  /** A read with {@code If-None-Match} returns no content if the object is unchanged. */
  CONDITIONAL_READ("conditional reads detect unchanged objects", true),
  /** Only one of several concurrent creates succeeds. */
  ATOMIC_CREATE("only one concurrent create succeeds", true),
  /** Only one of several concurrent replacements succeeds. */
  ATOMIC_REPLACE("only one concurrent replace succeeds", true),
  /** A read concurrent with a write returns the complete old or new object. */
  WHOLE_READS("reads during a write are never torn", true),
  /**
   * Listings include existing keys. This is needed for garbage collection and member discovery, but
   * not for safety.
   */
  LIST("listings include existing keys", false);

  private final String description;
  private final boolean mandatory;

  StoreRequirement(String description, boolean mandatory) {
    this.description = description;
    this.mandatory = mandatory;
  }

  /** Returns a description for use in reports. */
  public String description() {
    return description;
  }

  /**
   * Returns true if this requirement is mandatory. A store that violates it may lose acknowledged
   * commands.
   */
  public boolean mandatory() {
    return mandatory;
  }
}
