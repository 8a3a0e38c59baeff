// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Evaluates the headers of conditional requests. */
final class ConditionalHeaders {
  private static final String ANY = "*";

  private ConditionalHeaders() {}

  /** The outcome of a read's preconditions. */
  enum ReadOutcome {
    READ,
    NOT_MODIFIED,
    FAILED
  }

  /**
   * Evaluates the preconditions of a read or of a copy's source.
   *
   * @param prefix the prefix of the four conditional header names
   */
  static ReadOutcome evaluateRead(S3Request request, String prefix, StoredObject object) {
    String match = request.header(prefix + "If-Match");
    Instant unmodified = parseHttpDate(request.header(prefix + "If-Unmodified-Since"));
    Instant modified = object.modified().truncatedTo(ChronoUnit.SECONDS);
    // An ETag condition takes precedence over a time condition.
    if (match != null
        ? !matches(match, object)
        : unmodified != null && modified.isAfter(unmodified)) {
      return ReadOutcome.FAILED;
    }
    String noneMatch = request.header(prefix + "If-None-Match");
    Instant since = parseHttpDate(request.header(prefix + "If-Modified-Since"));
    if (noneMatch != null
        ? matches(noneMatch, object)
        : since != null && !modified.isAfter(since)) {
      return ReadOutcome.NOT_MODIFIED;
    }
    return ReadOutcome.READ;
  }

  /** Returns a write's precondition. As in Amazon S3, {@code If-None-Match} must be {@code *}. */
  static ObjectIndex.Condition writeCondition(S3Request request) throws S3ErrorException {
    String match = request.header("If-Match");
    String noneMatch = request.header("If-None-Match");
    if (noneMatch != null && (match != null || !noneMatch.equals(ANY))) {
      throw S3ErrorException.notImplemented("a write with an If-None-Match value other than '*'");
    }
    if (noneMatch == null && match == null) {
      return ObjectIndex.NONE;
    }
    return current -> {
      if (noneMatch != null && current != null) {
        throw S3ErrorException.preconditionFailed();
      }
      if (match != null) {
        requireMatch(current, match);
      }
    };
  }

  /**
   * Returns a delete's precondition.
   *
   * @param match the required ETag, or null to accept any object or none
   */
  static ObjectIndex.Condition deleteCondition(
      @Nullable String match, @Nullable String size, @Nullable String modified)
      throws S3ErrorException {
    if (size != null || modified != null) {
      throw S3ErrorException.notImplemented("a delete that is conditional on size or time");
    }
    return match == null ? ObjectIndex.NONE : current -> requireMatch(current, match);
  }

  private static void requireMatch(@Nullable StoredObject current, String match)
      throws S3ErrorException {
    if (current == null) {
      throw S3ErrorException.noSuchKey();
    }
    if (!matches(match, current)) {
      throw S3ErrorException.preconditionFailed();
    }
  }

  /** Returns true if a wildcard or a list of quoted or unquoted ETags matches the object. */
  private static boolean matches(String etags, StoredObject object) {
    for (String etag : etags.split(",")) {
      String bare = etag.trim().replace("\"", "");
      if (bare.equals(ANY) || ('"' + bare + '"').equals(object.etag())) {
        return true;
      }
    }
    return false;
  }

  /** Parses an HTTP date. Returns null if it is missing or invalid, so the condition is ignored. */
  private static @Nullable Instant parseHttpDate(@Nullable String header) {
    try {
      return header == null
          ? null
          : ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
    } catch (DateTimeParseException e) {
      return null;
    }
  }
}
