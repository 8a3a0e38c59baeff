// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationResponse;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningResponse;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Checks that a bucket's lifecycle rules remove old versions of deleted objects and do not expire
 * objects that are still in use.
 */
final class LifecycleRuleValidator {
  private static final int TIMEOUT_SECONDS = 30;

  /** HTTP status codes which indicate that a bucket feature is not configured or not supported. */
  private static final List<Integer> NOT_CONFIGURED_STATUSES = List.of(404, 405, 501);

  private LifecycleRuleValidator() {}

  /** Reads the bucket's configuration and returns the warnings for keys with the given prefix. */
  static List<String> validate(S3AsyncClient client, String bucket, String prefix) {
    try {
      // A bucket with suspended versioning still creates delete markers.
      boolean versioned =
          await(client.getBucketVersioning(request -> request.bucket(bucket)))
              .map(GetBucketVersioningResponse::status)
              .isPresent();
      List<LifecycleRule> rules =
          await(client.getBucketLifecycleConfiguration(request -> request.bucket(bucket)))
              .map(GetBucketLifecycleConfigurationResponse::rules)
              .orElse(List.of());
      return collectWarnings(
          versioned, rules.stream().filter(rule -> covers(rule, prefix)).toList(), prefix);
    } catch (CompletionException e) {
      String reason =
          e.getCause() instanceof S3Exception error
              ? "HTTP " + error.statusCode()
              : "no valid response";
      return List.of(
          "cannot check the lifecycle rules ("
              + reason
              + "). This requires the s3:GetBucketVersioning and s3:GetLifecycleConfiguration"
              + " permissions");
    }
  }

  private static <T> Optional<T> await(CompletableFuture<T> response) {
    try {
      return Optional.of(response.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof S3Exception error
          && NOT_CONFIGURED_STATUSES.contains(error.statusCode())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns true if the rule applies to untagged objects with the prefix. Ignores size filters. */
  private static boolean covers(LifecycleRule rule, String prefix) {
    LifecycleRuleFilter filter = rule.filter();
    String rulePrefix;
    boolean needsTag = false;
    if (filter == null) {
      // Rules in the legacy format have a top-level prefix instead of a filter.
      rulePrefix = rule.getValueForField("Prefix", String.class).orElse("");
    } else if (filter.and() == null) {
      rulePrefix = filter.prefix();
      needsTag = filter.tag() != null;
    } else {
      rulePrefix = filter.and().prefix();
      needsTag = !filter.and().tags().isEmpty();
    }
    return rule.status() == ExpirationStatus.ENABLED
        && !needsTag
        && prefix.startsWith(Objects.requireNonNullElse(rulePrefix, ""));
  }

  private static List<String> collectWarnings(
      boolean versioned, List<LifecycleRule> rules, String prefix) {
    List<LifecycleExpiration> expirations =
        rules.stream().map(LifecycleRule::expiration).filter(Objects::nonNull).toList();
    List<String> warnings = new ArrayList<>();
    if (expirations.stream().anyMatch(each -> each.days() != null || each.date() != null)) {
      warnings.add(
          "a lifecycle rule expires current objects under '"
              + prefix
              + "', which would delete the group's data. Remove the rule");
    }
    List<String> missing = new ArrayList<>();
    if (rules.stream().allMatch(rule -> rule.noncurrentVersionExpiration() == null)) {
      missing.add("NoncurrentVersionExpiration");
    }
    if (expirations.stream()
        .noneMatch(each -> Objects.equals(each.expiredObjectDeleteMarker(), true))) {
      missing.add("ExpiredObjectDeleteMarker");
    }
    if (versioned && !missing.isEmpty()) {
      warnings.add(
          "the bucket is versioned, so deleted objects under '"
              + prefix
              + "' are never fully removed. Add a lifecycle rule that matches only the"
              + " group's prefix, with "
              + String.join(" and ", missing));
    }
    return warnings;
  }
}
