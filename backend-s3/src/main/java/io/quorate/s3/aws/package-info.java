// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Access to S3-compatible buckets through the AWS SDK.
 *
 * <p>Starting point: {@link io.quorate.s3.aws.AwsObjectStore}. {@code S3ErrorMapper} classifies
 * store errors.
 */
@NullMarked
package io.quorate.s3.aws;

import org.jspecify.annotations.NullMarked;
