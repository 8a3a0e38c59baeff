// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers to what tools ask about a bucket or an object, which here is always the same. */
final class Facts {
  /** What is not configured, and how S3 says so. */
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

  /** What is as at the beginning, which S3 says by an empty document. */
  private static final Map<String, String> EMPTY =
      Map.of(
          "accelerate", "AccelerateConfiguration",
          "location", "LocationConstraint",
          "logging", "BucketLoggingStatus",
          "notification", "NotificationConfiguration",
          "versioning", "VersioningConfiguration");

  private Facts() {}

  /** The answer to a question about a bucket; null: it is another question. */
  static @Nullable S3Response ofBucket(S3Request request) throws S3Error {
    for (String parameter : request.query().keySet()) {
      String absent = ABSENT.get(parameter);
      if (absent != null) {
        throw new S3Error(404, absent, "This bucket has no " + parameter + " configuration");
      }
      String empty = EMPTY.get(parameter);
      if (empty != null) {
        return S3Response.document(200, Xml.document(empty).bytes());
      }
    }
    return request.has("acl") ? everybody() : null;
  }

  /** Tags or access rights of an object. */
  static S3Response ofObject(S3Request request, @Nullable StoredObject object) throws S3Error {
    if (object == null) {
      throw S3Error.noSuchKey();
    }
    return request.has("acl")
        ? everybody()
        : S3Response.document(200, Xml.document("Tagging").text("TagSet", "").bytes());
  }

  /** Any credentials do, and none. */
  private static S3Response everybody() {
    return S3Response.document(
        200,
        Xml.document("AccessControlPolicy")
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
            .bytes());
  }
}
