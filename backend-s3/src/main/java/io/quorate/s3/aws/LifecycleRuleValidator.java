// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import io.quorate.core.runtime.SharedTimer;
import io.quorate.s3.layout.ObjectKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationResponse;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningResponse;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Transition;
import software.amazon.awssdk.services.s3.model.TransitionStorageClass;

/**
 * Checks that a bucket's lifecycle rules remove old versions of deleted objects and do not expire
 * or archive objects that are still in use.
 */
record LifecycleRuleValidator(S3AsyncClient client, String bucket, SharedTimer timer) {
  private static final int TIMEOUT_SECONDS = 30;
  private static final int CREATION_TIMEOUT_SECONDS = 10;

  /** HTTP status codes which indicate that a bucket feature is not configured or not supported. */
  private static final List<Integer> NOT_CONFIGURED_STATUSES = List.of(404, 405, 501);

  /**
   * Reads the bucket's configuration and returns the warnings for keys with the given prefix.
   *
   * @param warnIfUnreadable whether a configuration that cannot be read is itself a warning
   */
  List<String> validate(String prefix, boolean warnIfUnreadable) {
    List<String> warnings = new ArrayList<>();
    try {
      List<LifecycleRule> rules = readRules(TIMEOUT_SECONDS);
      List<LifecycleRule> covering = new ArrayList<>();
      for (LifecycleRule rule : rules) {
        String scope = scopeOf(rule);
        if (scope != null && (prefix.startsWith(scope) || scope.startsWith(prefix))) {
          checkHarmless(rule, scope, warnings);
          // Without a prefix, the group could be under that of any rule.
          if (prefix.startsWith(scope) || prefix.isEmpty()) {
            covering.add(rule);
          }
        }
      }
      // A bucket with suspended versioning still creates delete markers.
      if (await(client.getBucketVersioning(request -> request.bucket(bucket)), TIMEOUT_SECONDS)
          .map(GetBucketVersioningResponse::status)
          .isPresent()) {
        checkVersionsExpire(covering, prefix, warnings);
      }
    } catch (CompletionException e) {
      String reason =
          e.getCause() instanceof S3Exception error
              ? "HTTP " + error.statusCode()
              : "no valid response";
      if (warnIfUnreadable) {
        warnings.add(
            "cannot check the lifecycle rules ("
                + reason
                + "). This requires the s3:GetBucketVersioning and s3:GetLifecycleConfiguration"
                + " permissions");
      }
    }
    return warnings;
  }

  /**
   * Describes a rule that would delete or archive the data of a group. Returns nothing if the rules
   * cannot be read, because a replica needs no permission for that.
   */
  Optional<String> findHarmfulRule(ObjectKeys keys) {
    List<String> problems = new ArrayList<>();
    try {
      for (LifecycleRule rule : readRules(CREATION_TIMEOUT_SECONDS)) {
        String scope = scopeOf(rule);
        if (scope != null
            && Stream.of(keys.root(), keys.log(), keys.snapshots())
                .anyMatch(data -> data.startsWith(scope) || scope.startsWith(data))) {
          checkHarmless(rule, scope, problems);
        }
      }
    } catch (CompletionException e) {
      return Optional.empty();
    }
    return problems.stream().findFirst();
  }

  private List<LifecycleRule> readRules(int seconds) {
    return await(client.getBucketLifecycleConfiguration(request -> request.bucket(bucket)), seconds)
        .map(GetBucketLifecycleConfigurationResponse::rules)
        .orElse(List.of());
  }

  private <T> Optional<T> await(CompletableFuture<T> response, int seconds) {
    // Avoid orTimeout, whose one thread the application can block.
    var timeout =
        timer.schedule(
            TimeUnit.SECONDS.toNanos(seconds),
            () -> response.completeExceptionally(new TimeoutException()));
    try {
      return Optional.of(response.join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof S3Exception error
          && NOT_CONFIGURED_STATUSES.contains(error.statusCode())) {
        return Optional.empty();
      }
      throw e;
    } finally {
      timeout.cancel(false);
    }
  }

  /** Returns the rule's prefix, or null if it is disabled or needs a tag. Ignores size filters. */
  private static @Nullable String scopeOf(LifecycleRule rule) {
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
    return rule.status() == ExpirationStatus.ENABLED && !needsTag
        ? Objects.requireNonNullElse(rulePrefix, "")
        : null;
  }

  private static String describe(String prefix) {
    return prefix.isEmpty() ? "in the whole bucket" : "under '" + prefix + "'";
  }

  private static void checkHarmless(LifecycleRule rule, String scope, List<String> warnings) {
    String fix = ". Remove the rule, or limit it to a prefix that holds no group";
    LifecycleExpiration expiration = rule.expiration();
    if (expiration != null && (expiration.days() != null || expiration.date() != null)) {
      warnings.add(
          "a lifecycle rule expires current objects "
              + describe(scope)
              + ", which would delete a group's data"
              + fix);
    }
    for (Transition transition : rule.transitions()) {
      TransitionStorageClass target = transition.storageClass();
      if (target == TransitionStorageClass.GLACIER
          || target == TransitionStorageClass.DEEP_ARCHIVE) {
        warnings.add(
            "a lifecycle rule archives objects "
                + describe(scope)
                + " to "
                + target
                + ", which would make a group's data unreadable"
                + fix);
      }
    }
  }

  private static void checkVersionsExpire(
      List<LifecycleRule> rules, String prefix, List<String> warnings) {
    List<String> missing = new ArrayList<>();
    if (rules.stream().allMatch(rule -> rule.noncurrentVersionExpiration() == null)) {
      missing.add("NoncurrentVersionExpiration");
    }
    if (rules.stream()
        .map(LifecycleRule::expiration)
        .filter(Objects::nonNull)
        .noneMatch(each -> Objects.equals(each.expiredObjectDeleteMarker(), true))) {
      missing.add("ExpiredObjectDeleteMarker");
    }
    if (!missing.isEmpty()) {
      warnings.add(
          "the bucket is versioned, so deleted objects "
              + describe(prefix)
              + " are never fully removed. Add a lifecycle rule that matches only the"
              + " group's prefix, with "
              + String.join(" and ", missing));
    }
  }
}
