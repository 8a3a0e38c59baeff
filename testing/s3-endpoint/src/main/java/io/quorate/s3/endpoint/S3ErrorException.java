// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.s3.folder.ObjectFileStorage;
import java.io.IOException;
import java.nio.file.AccessDeniedException;

/** Thrown to fail a request with an S3 error response. */
final class S3ErrorException extends Exception {
  private final int status;
  private final String code;

  S3ErrorException(int status, String code, String message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  static S3ErrorException invalid(String message) {
    return new S3ErrorException(400, "InvalidRequest", message);
  }

  static S3ErrorException invalidArgument(String message) {
    return new S3ErrorException(400, "InvalidArgument", message);
  }

  static S3ErrorException notImplemented(String what) {
    return new S3ErrorException(501, "NotImplemented", what + " is not supported by this server");
  }

  static S3ErrorException tooLarge(String message) {
    return new S3ErrorException(400, "EntityTooLarge", message);
  }

  static S3ErrorException noSuchKey() {
    return new S3ErrorException(404, "NoSuchKey", "The specified key does not exist.");
  }

  static S3ErrorException preconditionFailed() {
    return new S3ErrorException(
        412, "PreconditionFailed", "At least one of the pre-conditions you specified did not hold");
  }

  static S3ErrorException internal(String message) {
    return new S3ErrorException(500, "InternalError", message);
  }

  /** Maps a disk error to an S3 error. */
  static S3ErrorException of(IOException e) {
    String reason = ObjectFileStorage.errorMessage(e);
    if (ObjectFileStorage.isDiskFull(e)) {
      return new S3ErrorException(
          507, "InsufficientStorage", "the server's disk is full; free some space");
    }
    if (e instanceof AccessDeniedException) {
      return new S3ErrorException(
          403,
          "AccessDenied",
          "permission denied for " + reason + "; give the server read and write access");
    }
    return internal(reason);
  }

  int status() {
    return status;
  }

  String code() {
    return code;
  }
}
