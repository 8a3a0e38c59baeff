// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the content of objects. Callers must serialize calls for the same key. The default methods
 * suit a storage that keeps nothing across restarts.
 */
interface ContentStorage extends AutoCloseable {

  /** Returns the objects that existed when the storage was opened, keyed by {@code bucket/key}. */
  default Map<String, StoredObject> objects() throws IOException {
    return Map.of();
  }

  /**
   * Returns the current object without its headers and ETag, or null if there is none. It is called
   * only after a disk failure.
   */
  default @Nullable StoredObject find(String key) throws IOException {
    return null;
  }

  /** Returns the explicitly created buckets and their creation times. */
  default Map<String, Instant> buckets() throws IOException {
    return Map.of();
  }

  /** Reads a stream into temporary storage, which need not be durable. */
  ObjectContent receive(InputStream in) throws IOException, S3ErrorException;

  /** Returns the concatenation of the given parts. The parts are not modified. */
  ObjectContent concatenate(List<ObjectContent> parts) throws IOException, S3ErrorException;

  /**
   * Durably stores received content as an object, replacing any existing one.
   *
   * @return the content at its final location
   */
  default ObjectContent store(String key, StoredObject object)
      throws IOException, S3ErrorException {
    return object.content();
  }

  /** Removes the metadata of a replaced or deleted object. */
  default void removeMetadata(String key, StoredObject old) {}

  /** Durably deletes an object. */
  default void delete(String key, StoredObject old) throws IOException {}

  /** Records a bucket, so that it exists even when empty. */
  default void createBucket(String bucket) throws IOException {}

  /** Removes the record of a bucket. */
  default void removeBucket(String bucket) throws IOException {}

  @Override
  default void close() {}
}
