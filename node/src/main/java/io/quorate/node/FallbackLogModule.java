// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import com.google.inject.TypeLiteral;
import com.google.inject.matcher.Matchers;
import io.quorate.api.ReplicatedLog;

/**
 * Provides the node's {@link ReplicatedLog} unless the application binds that type itself.
 *
 * <p>Programs that were written for earlier releases had to bind the log, and any explicit binding
 * here, even the default of an {@code OptionalBinder}, would be a duplicate binding. A converted
 * constant is the only binding that Guice creates on demand for an interface without Guice
 * annotations. The constant is the empty string, which Guice would inject anyway.
 */
final class FallbackLogModule extends AbstractModule {
  @Override
  protected void configure() {
    Provider<QuorateNode> node = getProvider(QuorateNode.class);
    bind(String.class).toInstance("");
    convertToTypes(
        Matchers.only(TypeLiteral.get(ReplicatedLog.class)),
        (constant, type) -> {
          if (!constant.isEmpty()) {
            throw new IllegalArgumentException("no ReplicatedLog is bound with this annotation");
          }
          return new NonClosingLog(() -> node.get().runningLog());
        });
  }
}
