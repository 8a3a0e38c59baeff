// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import org.jspecify.annotations.Nullable;

/**
 * A request from the protocol to an object store, answered by {@link Event.ObjectDone}. The adapter
 * must make exactly one attempt, because retrying a conditional write would hide whether the first
 * attempt succeeded.
 *
 * <p>Byte arrays must not be modified after the request is created.
 */
public sealed interface ObjectRequest {

  /** Returns the key, or the key prefix of a list request. */
  String key();

  /** Returns the content to store, or an empty array if this request stores nothing. */
  default byte[] bytes() {
    return new byte[0];
  }

  /** Returns true if this request may change the store. */
  default boolean mutates() {
    return !(this instanceof Get || this instanceof List);
  }

  /**
   * Reads a whole object.
   *
   * @param unlessEtag if the object still has this ETag, the result is {@link
   *     ObjectResult.Unchanged}; null reads unconditionally
   */
  record Get(String key, @Nullable String unlessEtag) implements ObjectRequest {}

  /** Creates the object if there is none under the key ({@code If-None-Match: *}). */
  record Create(String key, byte[] bytes) implements ObjectRequest {}

  /** Replaces the object if it still has this ETag ({@code If-Match}). */
  record Replace(String key, byte[] bytes, String etag) implements ObjectRequest {}

  /** Writes the object unconditionally. Use it only for keys whose content never changes. */
  record Put(String key, byte[] bytes) implements ObjectRequest {}

  /** Deletes the object if it exists. */
  record Delete(String key) implements ObjectRequest {}

  /**
   * Lists keys in no particular order.
   *
   * @param key the key prefix; see {@link #listsDirectory}
   * @param continuation the continuation token of the previous page, or null for the first page
   */
  record List(String key, @Nullable String continuation) implements ObjectRequest {
    /**
     * Returns true if the prefix is empty or ends with a slash. Some stores, such as S3 Express,
     * refuse all other prefixes.
     */
    public boolean listsDirectory() {
      return key.isEmpty() || key.endsWith("/");
    }
  }
}
