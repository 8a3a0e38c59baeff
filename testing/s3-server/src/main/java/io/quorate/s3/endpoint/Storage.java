// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where the bytes of objects are. Whoever calls for a key is the only one to do so. */
interface Storage extends AutoCloseable {

  /** What was there when the storage was opened, by stored key. */
  Map<String, StoredObject> objects() throws IOException;

  /** What is there now under a key, without headers and ETag; null: nothing. */
  @Nullable StoredObject find(String key) throws IOException;

  /** The buckets that were made, and when. */
  Map<String, Instant> buckets() throws IOException;

  /** Takes bytes in; they need not survive the server yet. */
  Content receive(InputStream in) throws IOException, S3Error;

  /** One after the other, as new content; the parts stay what they are. */
  Content join(List<Content> parts) throws IOException, S3Error;

  /**
   * Makes an object of content that was received. It replaces what was there, and is durable on
   * return.
   *
   * @return where its bytes are now
   */
  Content keep(String key, StoredObject fresh) throws IOException, S3Error;

  /** Removes what was said about an object that is no more. */
  void forget(String key, StoredObject old);

  /** Deletes an object; it stays away on return. */
  void delete(String key, StoredObject old) throws IOException;

  /** Remembers a bucket that may be empty. */
  void makeBucket(String bucket) throws IOException;

  /** Forgets a bucket. */
  void removeBucket(String bucket) throws IOException;

  @Override
  void close();
}
