// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import com.google.inject.TypeLiteral;
import com.google.inject.matcher.Matchers;
import io.quorate.api.ReplicatedLog;
import io.quorate.node.client.NonClosingLog;

/**
 * Provides the node's {@link ReplicatedLog} unless the application binds that type itself.
 *
 * <p>Applications written for earlier releases bind the log themselves. Any explicit binding in
 * this module, even an {@code OptionalBinder} default, would conflict with theirs, so a
 * just-in-time binding is needed. For an interface without Guice annotations, Guice creates such a
 * binding only by converting a string constant. This module therefore binds a constant and
 * registers a converter that returns the log. The constant is the empty string, which is also what
 * Guice injects for an unbound {@code String}.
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
