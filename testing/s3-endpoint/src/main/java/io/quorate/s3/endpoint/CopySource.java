// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The source of a copy request.
 *
 * @param headers the source object's stored headers
 */
record CopySource(String storedKey, SortedMap<String, String> headers, UploadedContent copy) {
  static final String HEADER = "x-amz-copy-source";

  private record OpenedObject(StoredObject object, InputStream in) {}

  /** Copies the requested bytes if the source meets the request's preconditions. */
  static CopySource copy(S3Request request, ObjectIndex objects) throws S3ErrorException {
    String source = String.valueOf(request.header(HEADER));
    String[] versioned = source.split("\\?versionId=", 2);
    if (versioned.length > 1) {
      S3Request.requireNullVersion(versioned[1]);
    }
    String key = S3Request.decodePath(versioned[0]);
    String storedKey = key.startsWith("/") ? key.substring(1) : key;
    if (storedKey.indexOf('/') < 1) {
      throw S3ErrorException.invalidArgument(
          HEADER + " must have the form bucket/key, was " + source);
    }
    OpenedObject opened = objects.withObject(storedKey, object -> open(request, object));
    try (InputStream in = opened.in) {
      return new CopySource(storedKey, opened.object.headers(), objects.receive(in));
    } catch (IOException e) {
      throw S3ErrorException.of(e);
    }
  }

  private static OpenedObject open(S3Request request, @Nullable StoredObject object)
      throws IOException, S3ErrorException {
    if (object == null) {
      throw S3ErrorException.noSuchKey();
    }
    if (ConditionalHeaders.evaluateRead(request, HEADER + "-", object)
        != ConditionalHeaders.ReadOutcome.READ) {
      throw S3ErrorException.preconditionFailed();
    }
    ObjectContent content = object.content();
    String range = request.header(HEADER + "-range");
    return new OpenedObject(
        object,
        range == null
            ? content.open(0, content.size())
            : ByteRange.ofCopy(range, content.size()).open(content));
  }
}
