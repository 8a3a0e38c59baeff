// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.google.common.cache.CacheBuilder;
import io.quorate.core.log.Checksums;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Implements multipart uploads. Incomplete uploads are lost when the server stops, but completed
 * ones are ordinary objects. Thread-safe.
 */
final class MultipartUploadManager {
  private static final int PART_NUMBER_MAX = 10_000;
  private static final int PARTS_LISTED_MAX = 1000;
  private static final long PART_BYTES_MIN = 5 << 20;
  private static final int COMPLETED_UPLOADS_MAX = 1000;

  private final ObjectIndex objects;
  private final ConcurrentSkipListMap<String, Upload> uploads = new ConcurrentSkipListMap<>();

  /** The ETags of recently completed uploads, for clients that retry after a lost response. */
  private final Map<String, String> completedEtags =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumSize(COMPLETED_UPLOADS_MAX)
          .<String, String>build()
          .asMap();

  MultipartUploadManager(ObjectIndex objects) {
    this.objects = objects;
  }

  private record Part(UploadedContent body, Instant modified) {}

  /** An upload in progress. Its mutable state is guarded by its own monitor. */
  private static final class Upload {
    private final String bucket;
    private final String key;
    private final SortedMap<String, String> headers;
    private final Instant initiated = Instant.now();
    private final TreeMap<Integer, Part> parts = new TreeMap<>();
    private boolean closed;

    Upload(S3Request request) {
      bucket = request.bucket();
      key = request.key();
      headers = StoredHeaders.of(request);
    }

    private void close() {
      closed = true;
      parts.values().forEach(part -> part.body.content().discard());
    }
  }

  S3Response createUpload(S3Request request) {
    String id = UUID.randomUUID().toString();
    uploads.put(id, new Upload(request));
    return XmlDocument.document("InitiateMultipartUploadResult")
        .text("Bucket", request.bucket())
        .text("Key", request.key())
        .text("UploadId", id)
        .toResponse();
  }

  S3Response uploadPart(S3Request request) throws S3ErrorException {
    int number = parseNumber(request.parameter("partNumber"));
    if (number < 1 || number > PART_NUMBER_MAX) {
      throw S3ErrorException.invalidArgument(
          "Part number must be an integer between 1 and 10000, inclusive");
    }
    Upload upload = find(request);
    if (request.header(CopySource.HEADER) == null) {
      Part part = add(upload, number, request.body());
      return S3Response.empty(200).with("ETag", part.body.etag());
    }
    UploadedContent copy = CopySource.copy(request, objects).copy();
    try {
      Part part = add(upload, number, copy);
      return XmlDocument.document("CopyPartResult")
          .text("LastModified", ListOperations.formatTimestamp(part.modified))
          .text("ETag", part.body.etag())
          .toResponse();
    } finally {
      copy.content().discard();
    }
  }

  private Part add(Upload upload, int number, UploadedContent body) throws S3ErrorException {
    synchronized (upload) {
      requireOpen(upload);
      Part part =
          new Part(new UploadedContent(objects.claim(body), body.etag(), List.of()), Instant.now());
      Part before = upload.parts.put(number, part);
      if (before != null) {
        before.body.content().discard();
      }
      return part;
    }
  }

  S3Response complete(S3Request request) throws S3ErrorException {
    String id = request.parameter("uploadId");
    String etag = completedEtags.get(id);
    if (etag == null) {
      etag = complete(id, find(request), request);
    }
    return XmlDocument.document("CompleteMultipartUploadResult")
        .text("Location", "/" + request.storedKey())
        .text("Bucket", request.bucket())
        .text("Key", request.key())
        .text("ETag", etag)
        .toResponse();
  }

  private String complete(String id, Upload upload, S3Request request) throws S3ErrorException {
    List<Map<String, String>> items = XmlDocument.parseItems(request.document(), "Part");
    ObjectIndex.Condition condition = ConditionalHeaders.writeCondition(request);
    synchronized (upload) {
      String already = completedEtags.get(id);
      if (already != null) {
        return already;
      }
      requireOpen(upload);
      List<ObjectContent> contents = new ArrayList<>();
      MessageDigest md5 = Checksums.digest("MD5");
      for (Part part : validateParts(upload, items.subList(1, items.size()))) {
        contents.add(part.body.content());
        md5.update(part.body.md5Bytes());
      }
      String etag =
          UploadedContent.quoted(md5.digest()).replaceFirst("\"$", "-" + contents.size() + '"');
      ObjectContent whole = objects.concatenate(contents);
      try {
        var _ =
            objects.put(
                request.storedKey(),
                new UploadedContent(
                    whole, etag, contents.stream().map(ObjectContent::size).toList()),
                upload.headers,
                condition);
      } finally {
        whole.discard();
      }
      completedEtags.put(id, etag);
      uploads.remove(id);
      upload.close();
      return etag;
    }
  }

  /** Returns the parts that the client lists, after validating their ETags, order and sizes. */
  private static List<Part> validateParts(Upload upload, List<Map<String, String>> items)
      throws S3ErrorException {
    if (items.isEmpty()) {
      throw new S3ErrorException(
          400, "MalformedXML", "completing an upload requires at least one <Part>");
    }
    List<Part> chosen = new ArrayList<>();
    int last = 0;
    for (Map<String, String> item : items) {
      int number = parseNumber(item.getOrDefault("PartNumber", ""));
      Part part = upload.parts.get(number);
      String etag = item.getOrDefault("ETag", "").replace("\"", "");
      if (part == null || !part.body.etag().equals('"' + etag + '"')) {
        throw new S3ErrorException(
            400,
            "InvalidPart",
            "part %s was not uploaded, or its ETag does not match".formatted(number));
      }
      if (number <= last) {
        throw new S3ErrorException(
            400, "InvalidPartOrder", "The list of parts was not in ascending order");
      }
      if (!chosen.isEmpty()
          && chosen.get(chosen.size() - 1).body.content().size() < PART_BYTES_MIN) {
        throw new S3ErrorException(
            400,
            "EntityTooSmall",
            "part %s is smaller than 5 MiB and is not the last part".formatted(last));
      }
      chosen.add(part);
      last = number;
    }
    return chosen;
  }

  S3Response abort(S3Request request) throws S3ErrorException {
    Upload upload = find(request);
    uploads.remove(request.parameter("uploadId"));
    synchronized (upload) {
      upload.close();
    }
    return S3Response.empty(204);
  }

  S3Response listParts(S3Request request) throws S3ErrorException {
    Upload upload = find(request);
    int after =
        request.has("part-number-marker")
            ? parseNumber(request.parameter("part-number-marker"))
            : 0;
    int max =
        request.has("max-parts") ? parseNumber(request.parameter("max-parts")) : PARTS_LISTED_MAX;
    XmlDocument xml =
        XmlDocument.document("ListPartsResult")
            .text("Bucket", request.bucket())
            .text("Key", ListOperations.encodeKey(request, request.key()))
            .text("UploadId", request.parameter("uploadId"))
            .owner("Initiator")
            .owner("Owner")
            .text("StorageClass", "STANDARD")
            .text("PartNumberMarker", after)
            .text("MaxParts", max);
    synchronized (upload) {
      int count = 0;
      int last = after;
      for (Map.Entry<Integer, Part> entry : upload.parts.tailMap(after, false).entrySet()) {
        if (count++ == Math.min(max, PARTS_LISTED_MAX)) {
          return xml.text("NextPartNumberMarker", last).text("IsTruncated", true).toResponse();
        }
        last = entry.getKey();
        Part part = entry.getValue();
        xml.open("Part")
            .text("PartNumber", last)
            .text("LastModified", ListOperations.formatTimestamp(part.modified))
            .text("ETag", part.body.etag())
            .text("Size", part.body.content().size())
            .close();
      }
      return xml.text("IsTruncated", false).toResponse();
    }
  }

  /** Lists a bucket's uploads in progress. */
  S3Response list(S3Request request) {
    XmlDocument xml =
        XmlDocument.document("ListMultipartUploadsResult")
            .text("Bucket", request.bucket())
            .text("Prefix", ListOperations.encodeKey(request, request.parameter("prefix")))
            .text("IsTruncated", false);
    uploads.forEach((id, upload) -> {
      if (upload.bucket.equals(request.bucket())
          && upload.key.startsWith(request.parameter("prefix"))) {
        xml.open("Upload")
            .text("Key", ListOperations.encodeKey(request, upload.key))
            .text("UploadId", id)
            .owner("Initiator")
            .owner("Owner")
            .text("StorageClass", "STANDARD")
            .text("Initiated", ListOperations.formatTimestamp(upload.initiated))
            .close();
      }
    });
    return xml.toResponse();
  }

  private Upload find(S3Request request) throws S3ErrorException {
    Upload upload = uploads.get(request.parameter("uploadId"));
    if (upload == null
        || !upload.bucket.equals(request.bucket())
        || !upload.key.equals(request.key())) {
      throw noSuchUpload();
    }
    return upload;
  }

  private static void requireOpen(Upload upload) throws S3ErrorException {
    if (upload.closed) {
      throw noSuchUpload();
    }
  }

  private static S3ErrorException noSuchUpload() {
    return new S3ErrorException(
        404,
        "NoSuchUpload",
        "The specified upload does not exist. It may have been completed or "
            + "aborted, or the server was restarted.");
  }

  private static int parseNumber(String text) throws S3ErrorException {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw S3ErrorException.invalidArgument("invalid part number or count: " + text);
    }
  }
}
