// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads, writes, copies and deletes single objects. */
final class ObjectOperations {
  private static final int DELETES_MAX = 1000;

  private final ObjectIndex objects;

  ObjectOperations(ObjectIndex objects) {
    this.objects = objects;
  }

  S3Response read(S3Request request) throws S3ErrorException {
    return objects.withObject(request.storedKey(), object -> read(request, object));
  }

  private static S3Response read(S3Request request, @Nullable StoredObject object)
      throws IOException, S3ErrorException {
    if (object == null) {
      throw S3ErrorException.noSuchKey();
    }
    S3Response response =
        switch (ConditionalHeaders.evaluateRead(request, "", object)) {
          case FAILED -> throw S3ErrorException.preconditionFailed();
          case NOT_MODIFIED -> S3Response.empty(304);
          case READ -> contentResponse(request, object);
        };
    StoredHeaders.addToResponse(request, object, response);
    return response
        .with("ETag", String.valueOf(object.etag()))
        .with("Last-Modified", httpTime(object))
        .with("Accept-Ranges", "bytes");
  }

  private static String httpTime(StoredObject object) {
    return DateTimeFormatter.RFC_1123_DATE_TIME.format(object.modified().atZone(ZoneOffset.UTC));
  }

  private static S3Response contentResponse(S3Request request, StoredObject object)
      throws IOException, S3ErrorException {
    long size = object.content().size();
    ByteRange part = requestedRange(request, object);
    ByteRange range = part == null ? new ByteRange(0, size - 1) : part;
    boolean head = request.method().equals("HEAD");
    S3Response response =
        new S3Response(
            part == null ? 200 : 206,
            new TreeMap<>(),
            head ? InputStream.nullInputStream() : range.open(object.content()),
            range.count());
    if (request.has("partNumber") && !object.parts().isEmpty()) {
      response.with("x-amz-mp-parts-count", Integer.toString(object.parts().size()));
    }
    return part == null
        ? response
        : response.with(
            "Content-Range", "bytes %s-%s/%s".formatted(range.first(), range.last(), size));
  }

  /** Returns the requested range, or null for the whole object. */
  private static @Nullable ByteRange requestedRange(S3Request request, StoredObject object)
      throws S3ErrorException {
    if (request.has("partNumber")) {
      ByteRange part = ByteRange.ofPart(request.parameter("partNumber"), object);
      return part.count() == 0 ? null : part;
    }
    String range = request.header("Range");
    String unchanged = request.header("If-Range");
    return range == null || unchanged != null && !unchanged.equals(object.etag())
        ? null
        : ByteRange.ofRead(range, object.content().size());
  }

  S3Response write(S3Request request) throws S3ErrorException {
    ObjectIndex.Condition condition = ConditionalHeaders.writeCondition(request);
    if (request.header(CopySource.HEADER) != null) {
      return copy(request, condition);
    }
    StoredObject stored =
        objects.put(request.storedKey(), request.body(), StoredHeaders.of(request), condition);
    return S3Response.empty(200).with("ETag", String.valueOf(stored.etag()));
  }

  private S3Response copy(S3Request request, ObjectIndex.Condition condition)
      throws S3ErrorException {
    boolean replace = "REPLACE".equalsIgnoreCase(request.header("x-amz-metadata-directive"));
    CopySource source = CopySource.copy(request, objects);
    try {
      if (source.storedKey().equals(request.storedKey()) && !replace) {
        throw S3ErrorException.invalid(
            "This copy request is illegal because it is trying to copy an object to itself without"
                + " changing the object's metadata");
      }
      SortedMap<String, String> headers = replace ? StoredHeaders.of(request) : source.headers();
      StoredObject stored = objects.put(request.storedKey(), source.copy(), headers, condition);
      return XmlDocument.document("CopyObjectResult")
          .text("LastModified", ListOperations.formatTimestamp(stored.modified()))
          .text("ETag", String.valueOf(stored.etag()))
          .toResponse();
    } finally {
      source.copy().content().discard();
    }
  }

  S3Response delete(S3Request request) throws S3ErrorException {
    objects.delete(
        request.storedKey(),
        ConditionalHeaders.deleteCondition(
            request.header("If-Match"),
            request.header("x-amz-if-match-size"),
            request.header("x-amz-if-match-last-modified-time")));
    return S3Response.empty(204);
  }

  /** Implements DeleteObjects. Each delete succeeds or fails independently. */
  S3Response deleteAll(S3Request request) throws S3ErrorException {
    List<Map<String, String>> items = XmlDocument.parseItems(request.document(), "Object");
    if (items.size() - 1 > DELETES_MAX) {
      throw new S3ErrorException(
          400, "MalformedXML", "too many objects in the delete request; the maximum is 1000");
    }
    boolean quiet = Boolean.parseBoolean(items.get(0).get("Quiet"));
    XmlDocument xml = XmlDocument.document("DeleteResult");
    for (Map<String, String> item : items.subList(1, items.size())) {
      String key = item.getOrDefault("Key", "");
      try {
        S3Request.requireNullVersion(item.getOrDefault("VersionId", "null"));
        objects.delete(
            request.bucket() + "/" + key,
            ConditionalHeaders.deleteCondition(
                item.get("ETag"), item.get("Size"), item.get("LastModifiedTime")));
        if (!quiet) {
          xml.open("Deleted").text("Key", key).close();
        }
      } catch (S3ErrorException e) {
        xml.open("Error")
            .text("Key", key)
            .text("Code", e.code())
            .text("Message", String.valueOf(e.getMessage()))
            .close();
      }
    }
    return xml.toResponse();
  }
}
