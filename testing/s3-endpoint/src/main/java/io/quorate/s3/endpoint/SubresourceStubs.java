// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Fixed responses to the bucket and object configuration queries that S3 tools send. */
final class SubresourceStubs {
  /** Subresources that S3 reports with an error code when they are not configured. */
  private static final Map<String, String> ABSENT =
      Map.of(
          "cors", "NoSuchCORSConfiguration",
          "encryption", "ServerSideEncryptionConfigurationNotFoundError",
          "lifecycle", "NoSuchLifecycleConfiguration",
          "object-lock", "ObjectLockConfigurationNotFoundError",
          "ownershipControls", "OwnershipControlsNotFoundError",
          "policy", "NoSuchBucketPolicy",
          "publicAccessBlock", "NoSuchPublicAccessBlockConfiguration",
          "replication", "ReplicationConfigurationNotFoundError",
          "tagging", "NoSuchTagSet",
          "website", "NoSuchWebsiteConfiguration");

  /** Subresources that S3 reports with an empty document in their default state. */
  private static final Map<String, String> EMPTY =
      Map.of(
          "accelerate", "AccelerateConfiguration",
          "location", "LocationConstraint",
          "logging", "BucketLoggingStatus",
          "notification", "NotificationConfiguration",
          "versioning", "VersioningConfiguration");

  private SubresourceStubs() {}

  /** Returns the response to a bucket configuration query, or null for any other request. */
  static @Nullable S3Response ofBucket(S3Request request) throws S3ErrorException {
    for (String parameter : request.query().keySet()) {
      String absent = ABSENT.get(parameter);
      if (absent != null) {
        throw new S3ErrorException(
            404, absent, "This bucket has no " + parameter + " configuration");
      }
      String empty = EMPTY.get(parameter);
      if (empty != null) {
        return XmlDocument.document(empty).toResponse();
      }
    }
    return request.has("acl") ? publicAcl() : null;
  }

  /** Returns the tags or ACL of an object. */
  static S3Response ofObject(S3Request request, @Nullable StoredObject object)
      throws S3ErrorException {
    if (object == null) {
      throw S3ErrorException.noSuchKey();
    }
    return request.has("acl")
        ? publicAcl()
        : XmlDocument.document("Tagging").text("TagSet", "").toResponse();
  }

  /** Returns an ACL that grants everyone full control, since credentials are not checked. */
  private static S3Response publicAcl() {
    return XmlDocument.document("AccessControlPolicy")
        .owner("Owner")
        .open("AccessControlList")
        .open("Grant")
        .open("Grantee")
        .type("Group")
        .text("URI", "http://acs.amazonaws.com/groups/global/AllUsers")
        .close()
        .text("Permission", "FULL_CONTROL")
        .close()
        .close()
        .toResponse();
  }
}
