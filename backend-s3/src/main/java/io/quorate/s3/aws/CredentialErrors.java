// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Extracts the reason why the SDK found no credentials. The SDK's message lists an error for every
 * provider, but only the error from a provider that the user has configured is useful.
 */
final class CredentialErrors {
  private static final String MESSAGE_PREFIX =
      "Unable to load credentials from any of the providers";
  private static final Pattern SOURCE =
      Pattern.compile(
          "\\b(?:WebIdentityTokenFile|Profile|Container)CredentialsProvider\\([^:]*\\): "
              + "(.*?)(?=, \\w+CredentialsProvider\\(|]$|$)",
          Pattern.DOTALL);
  private static final List<String> NOT_CONFIGURED =
      List.of(
          "Either the environment variable",
          "Profile file contained no credentials for profile 'default'",
          "Cannot fetch credentials from container - neither");

  private CredentialErrors() {}

  /** Returns true if the failure was caused by missing credentials. */
  static boolean isCauseOf(Throwable failure) {
    return failure instanceof SdkClientException
        && String.valueOf(failure.getMessage()).startsWith(MESSAGE_PREFIX);
  }

  /** Returns the error of the first configured provider, or empty if none is configured. */
  static Optional<String> reason(Throwable failure) {
    return SOURCE
        .matcher(String.valueOf(failure.getMessage()))
        .results()
        .map(CredentialErrors::providerError)
        .filter(providerError -> NOT_CONFIGURED.stream().noneMatch(providerError::startsWith))
        .findFirst();
  }

  private static String providerError(MatchResult source) {
    String providerError = source.group(1);
    int dump = providerError.indexOf(": ProfileFile(");
    return dump < 0 ? providerError : providerError.substring(0, dump);
  }
}
