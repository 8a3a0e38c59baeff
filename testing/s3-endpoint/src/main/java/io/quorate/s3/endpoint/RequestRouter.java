// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.google.common.collect.ObjectArrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Routes requests to their operations and rejects unsupported features. */
final class RequestRouter {
  /** Name prefixes of headers that request unsupported features. */
  private static final List<String> NOT_IMPLEMENTED =
      List.of(
          "x-amz-copy-source-server-side-encryption",
          "x-amz-grant-",
          "x-amz-object-lock-",
          "x-amz-rename-source",
          "x-amz-server-side-encryption",
          "x-amz-tagging",
          "x-amz-website-redirect-location",
          "x-amz-write-offset-bytes");

  private static final String[] LIST_PARAMETERS = {
    "prefix", "delimiter", "max-keys", "encoding-type"
  };

  private final ObjectIndex table;
  private final ObjectOperations objects;
  private final ListOperations lists;
  private final MultipartUploadManager uploads;
  private final TreeSet<String> buckets;

  RequestRouter(ObjectIndex table, S3Endpoint.Options options) {
    this.table = table;
    buckets = options.buckets();
    objects = new ObjectOperations(table);
    lists = new ListOperations(table, options.directoryBuckets());
    uploads = new MultipartUploadManager(table);
  }

  S3Response execute(S3Request request) throws S3ErrorException {
    requireSupported(request);
    if (request.bucket().isEmpty()) {
      return listBuckets(request);
    }
    if (!exists(request.bucket())) {
      throw new S3ErrorException(404, "NoSuchBucket", "The specified bucket does not exist");
    }
    return request.key().isEmpty() ? executeOnBucket(request) : executeOnObject(request);
  }

  private static void requireSupported(S3Request request) throws S3ErrorException {
    for (String header : request.headers().keySet()) {
      String name = header.toLowerCase(Locale.ROOT);
      if (!name.equals("x-amz-tagging-directive")
          && NOT_IMPLEMENTED.stream().anyMatch(name::startsWith)) {
        throw S3ErrorException.notImplemented(name);
      }
    }
    String storage = request.header("x-amz-storage-class");
    if (storage != null && !storage.equals("STANDARD")) {
      throw S3ErrorException.notImplemented("the storage class " + storage);
    }
    if ("true".equalsIgnoreCase(request.header("x-amz-bucket-object-lock-enabled"))) {
      throw S3ErrorException.notImplemented("object lock");
    }
  }

  /** Rejects unknown query parameters, because they may request an unsupported feature. */
  private static void requireOnly(S3Request request, String... known) throws S3ErrorException {
    Set<String> more = new TreeSet<>(request.query().keySet());
    more.removeAll(Set.of(known));
    if (!more.isEmpty()) {
      throw S3ErrorException.notImplemented(
          "%s with ?%s".formatted(request.method(), String.join("&", more)));
    }
  }

  private S3Response listBuckets(S3Request request) throws S3ErrorException {
    if (!request.method().equals("GET")) {
      throw notAllowed(request);
    }
    requireOnly(request, "prefix", "max-buckets", "continuation-token");
    return lists.listBuckets(request, this::exists);
  }

  private boolean exists(String bucket) {
    return buckets.isEmpty() || buckets.contains(bucket);
  }

  private S3Response executeOnBucket(S3Request request) throws S3ErrorException {
    return switch (request.method()) {
      case "GET" -> getBucket(request);
      case "HEAD" -> S3Response.empty(200).with("x-amz-bucket-region", "us-east-1");
      case "PUT" -> {
        requireOnly(request);
        table.createBucket(request.bucket());
        yield S3Response.empty(200).with("Location", "/" + request.bucket());
      }
      case "DELETE" -> {
        requireOnly(request);
        table.removeBucket(request.bucket());
        yield S3Response.empty(204);
      }
      case "POST" -> {
        if (!request.has("delete")) {
          throw S3ErrorException.notImplemented("this POST operation");
        }
        yield objects.deleteAll(request);
      }
      default -> throw notAllowed(request);
    };
  }

  private S3Response getBucket(S3Request request) throws S3ErrorException {
    S3Response fact = SubresourceStubs.ofBucket(request);
    if (fact != null) {
      return fact;
    }
    if (request.has("uploads")) {
      requireOnly(request, "uploads", "prefix", "max-uploads", "encoding-type");
      return uploads.list(request);
    }
    if (request.has("versions")) {
      requireOnly(request, listParametersWith("versions", "key-marker", "version-id-marker"));
      return lists.listVersions(request);
    }
    requireOnly(
        request,
        listParametersWith(
            "list-type", "marker", "start-after", "continuation-token", "fetch-owner"));
    return lists.list(request);
  }

  private static String[] listParametersWith(String... more) {
    return ObjectArrays.concat(more, LIST_PARAMETERS, String.class);
  }

  private S3Response executeOnObject(S3Request request) throws S3ErrorException {
    S3Request.requireNullVersion(request.query().getOrDefault("versionId", "null"));
    boolean upload = request.has("uploadId");
    return switch (request.method()) {
      case "GET", "HEAD" -> upload ? listParts(request) : read(request);
      case "PUT" -> {
        requireOnly(request, upload ? new String[] {"uploadId", "partNumber"} : new String[0]);
        yield upload ? uploads.uploadPart(request) : objects.write(request);
      }
      case "DELETE" -> {
        requireOnly(request, "uploadId", "versionId");
        yield upload ? uploads.abort(request) : objects.delete(request);
      }
      case "POST" -> {
        requireOnly(request, "uploadId", "uploads");
        if (request.has("uploads")) {
          yield uploads.createUpload(request);
        }
        if (upload) {
          yield uploads.complete(request);
        }
        throw S3ErrorException.notImplemented("this POST operation");
      }
      default -> throw notAllowed(request);
    };
  }

  private S3Response listParts(S3Request request) throws S3ErrorException {
    requireOnly(request, "uploadId", "max-parts", "part-number-marker", "encoding-type");
    return uploads.listParts(request);
  }

  private S3Response read(S3Request request) throws S3ErrorException {
    requireOnly(
        request,
        "versionId",
        "partNumber",
        "acl",
        "tagging",
        "response-cache-control",
        "response-content-disposition",
        "response-content-encoding",
        "response-content-language",
        "response-content-type",
        "response-expires");
    return request.has("acl") || request.has("tagging")
        ? table.withObject(
            request.storedKey(), object -> SubresourceStubs.ofObject(request, object))
        : objects.read(request);
  }

  private static S3ErrorException notAllowed(S3Request request) {
    return new S3ErrorException(
        405, "MethodNotAllowed", request.method() + " is not allowed against this resource");
  }
}
