// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Implements ListBuckets, ListObjects, ListObjectsV2 and ListObjectVersions. */
final class ListOperations {
  private static final int KEYS_MAX = 1000;
  private static final int BUCKETS_MAX = 10_000;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final ObjectIndex objects;
  private final boolean directoryBuckets;

  ListOperations(ObjectIndex objects, boolean directoryBuckets) {
    this.objects = objects;
    this.directoryBuckets = directoryBuckets;
  }

  /** Formats a timestamp for an XML response. */
  static String formatTimestamp(Instant time) {
    return TIME.format(time);
  }

  /**
   * One page of a listing, in key order.
   *
   * @param last the page's last key or common prefix, after which the next page starts
   */
  private record Page(
      SortedMap<String, StoredObject> contents,
      List<String> commonPrefixes,
      boolean truncated,
      String last) {}

  S3Response list(S3Request request) throws S3ErrorException {
    boolean v2 = request.parameter("list-type").equals("2");
    String token = request.parameter("continuation-token");
    String after = request.parameter(v2 ? "start-after" : "marker");
    Page page = readPage(request, token.isEmpty() ? after : decodeToken(token));
    XmlDocument xml = startListing("ListBucketResult", request);
    if (v2) {
      int count = page.contents.size() + page.commonPrefixes.size();
      writeIfNotEmpty(xml, request, "StartAfter", after);
      xml.text("KeyCount", count);
      if (request.has("continuation-token")) {
        xml.text("ContinuationToken", token);
      }
      if (page.truncated) {
        xml.text("NextContinuationToken", encodeToken(page.last));
      }
    } else {
      xml.text("Marker", encodeKey(request, after));
      if (page.truncated) {
        xml.text("NextMarker", encodeKey(request, page.last));
      }
    }
    xml.text("IsTruncated", page.truncated);
    var contents = directoryBuckets ? page.contents.reversed() : page.contents;
    for (Map.Entry<String, StoredObject> entry : contents.entrySet()) {
      xml.open("Contents");
      writeObject(xml, request, entry.getKey(), entry.getValue());
      if (!v2 || request.parameter("fetch-owner").equals("true")) {
        xml.owner("Owner");
      }
      xml.close();
    }
    return finishListing(xml, request, page);
  }

  /**
   * Lists object versions. As in an unversioned S3 bucket, each object has a single version with
   * the ID "null".
   */
  S3Response listVersions(S3Request request) throws S3ErrorException {
    Page page = readPage(request, request.parameter("key-marker"));
    XmlDocument xml = startListing("ListVersionsResult", request);
    xml.text("KeyMarker", encodeKey(request, request.parameter("key-marker")));
    if (page.truncated) {
      xml.text("NextKeyMarker", encodeKey(request, page.last)).text("NextVersionIdMarker", "null");
    }
    xml.text("IsTruncated", page.truncated);
    for (Map.Entry<String, StoredObject> entry : page.contents.entrySet()) {
      xml.open("Version");
      writeObject(xml, request, entry.getKey(), entry.getValue());
      xml.text("VersionId", "null").text("IsLatest", true).owner("Owner").close();
    }
    return finishListing(xml, request, page);
  }

  /** Lists the buckets that were created explicitly or contain objects. */
  S3Response listBuckets(S3Request request, Predicate<String> exists) throws S3ErrorException {
    String token = request.parameter("continuation-token");
    String after = token.isEmpty() ? "" : decodeToken(token);
    int max = intParameter(request, "max-buckets", BUCKETS_MAX);
    XmlDocument xml = XmlDocument.document("ListAllMyBucketsResult").owner("Owner").open("Buckets");
    String last = "";
    int count = 0;
    for (Map.Entry<String, Instant> bucket : objects.buckets().entrySet()) {
      String name = bucket.getKey();
      if (exists.test(name)
          && name.startsWith(request.parameter("prefix"))
          && name.compareTo(after) > 0) {
        if (count++ == max) {
          return xml.close().text("ContinuationToken", encodeToken(last)).toResponse();
        }
        xml.open("Bucket")
            .text("Name", name)
            .text("CreationDate", formatTimestamp(bucket.getValue()))
            .close();
        last = name;
      }
    }
    return xml.close().toResponse();
  }

  private static void requireDirectoryListing(S3Request request) throws S3ErrorException {
    if (!request.parameter("list-type").equals("2") || request.has("start-after")) {
      throw S3ErrorException.invalid(
          "A directory bucket supports only ListObjectsV2, without start-after");
    }
    String prefix = request.parameter("prefix");
    if (!prefix.isEmpty() && !prefix.endsWith("/")) {
      throw S3ErrorException.invalid("In a directory bucket, the prefix must end with a slash");
    }
    if (!request.parameter("delimiter").matches("/?")) {
      throw S3ErrorException.invalid("In a directory bucket, the delimiter must be a slash");
    }
  }

  private Page readPage(S3Request request, String after) throws S3ErrorException {
    if (directoryBuckets) {
      requireDirectoryListing(request);
    }
    int max = maxKeys(request);
    String prefix = request.parameter("prefix");
    String delimiter = request.parameter("delimiter");
    String bucket = request.bucket() + "/";
    TreeMap<String, StoredObject> contents = new TreeMap<>(ObjectIndex::compare);
    List<String> commonPrefixes = new ArrayList<>();
    String last = after;
    String from = ObjectIndex.compare(after, prefix) > 0 ? after : prefix;
    for (Map.Entry<String, StoredObject> entry : objects.tailMap(bucket + from).entrySet()) {
      String stored = entry.getKey();
      if (!stored.startsWith(bucket + prefix)) {
        break;
      }
      String key = stored.substring(bucket.length());
      int end = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
      String name = end < 0 ? key : key.substring(0, end + delimiter.length());
      if (!last.isEmpty() && ObjectIndex.compare(name, last) <= 0) {
        // Skip a key that was already listed on an earlier page or under a common prefix.
        continue;
      }
      if (contents.size() + commonPrefixes.size() == max) {
        return new Page(contents, commonPrefixes, max > 0, last);
      }
      if (end >= 0) {
        commonPrefixes.add(name);
      } else {
        StoredObject object = entry.getValue();
        if (object.etag() == null) {
          object = objects.withObject(stored, found -> found);
        }
        if (object == null) {
          continue; // The object was deleted concurrently.
        }
        contents.put(name, object);
      }
      last = name;
    }
    return new Page(contents, commonPrefixes, false, last);
  }

  private static int maxKeys(S3Request request) throws S3ErrorException {
    return Math.min(intParameter(request, "max-keys", KEYS_MAX), KEYS_MAX);
  }

  private static int intParameter(S3Request request, String parameter, int defaultValue)
      throws S3ErrorException {
    String text = request.parameter(parameter);
    if (!text.matches("\\d{0,9}")) {
      throw S3ErrorException.invalidArgument(
          "%s must be a non-negative integer, was %s".formatted(parameter, text));
    }
    return text.isEmpty() ? defaultValue : Integer.parseInt(text);
  }

  private static XmlDocument startListing(String element, S3Request request)
      throws S3ErrorException {
    XmlDocument xml = XmlDocument.document(element).text("Name", request.bucket());
    xml.text("Prefix", encodeKey(request, request.parameter("prefix")));
    writeIfNotEmpty(xml, request, "Delimiter", request.parameter("delimiter"));
    xml.text("MaxKeys", maxKeys(request));
    if (request.has("encoding-type")) {
      xml.text("EncodingType", "url");
    }
    return xml;
  }

  private static void writeIfNotEmpty(
      XmlDocument xml, S3Request request, String element, String text) {
    if (!text.isEmpty()) {
      xml.text(element, encodeKey(request, text));
    }
  }

  private static void writeObject(
      XmlDocument xml, S3Request request, String key, StoredObject object) {
    xml.text("Key", encodeKey(request, key))
        .text("LastModified", formatTimestamp(object.modified()))
        .text("ETag", String.valueOf(object.etag()))
        .text("Size", object.content().size())
        .text("StorageClass", "STANDARD");
  }

  private static S3Response finishListing(XmlDocument xml, S3Request request, Page page) {
    for (String prefix : page.commonPrefixes) {
      xml.open("CommonPrefixes").text("Prefix", encodeKey(request, prefix)).close();
    }
    return xml.toResponse();
  }

  /** URL-encodes a key if the client requests it, because XML cannot represent every character. */
  static String encodeKey(S3Request request, String key) {
    if (!request.has("encoding-type")) {
      return key;
    }
    return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  private static String encodeToken(String key) {
    return Base64.getUrlEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
  }

  private static String decodeToken(String token) throws S3ErrorException {
    try {
      return new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw S3ErrorException.invalidArgument("The continuation token provided is incorrect");
    }
  }
}
