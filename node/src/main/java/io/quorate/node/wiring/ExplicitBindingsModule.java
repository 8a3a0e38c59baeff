// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.wiring;

import com.google.inject.AbstractModule;

/** Disables Guice's implicit bindings, so that wiring errors are reported before startup. */
public final class ExplicitBindingsModule extends AbstractModule {
  @Override
  protected void configure() {
    binder().requireExplicitBindings();
    binder().requireExactBindingAnnotations();
    binder().requireAtInjectOnConstructors();
    binder().disableCircularProxies();
  }
}
