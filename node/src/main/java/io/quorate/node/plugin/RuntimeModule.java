// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import com.google.inject.Binder;
import com.google.inject.Module;
import com.google.inject.multibindings.OptionalBinder;
import io.quorate.core.runtime.ProcessResources;

/**
 * Lets the module of a plugin inject {@link ProcessResources}. It gets those of its replica or
 * client, or the shared ones in any other injector, such as that of a plugin that wraps it.
 */
public record RuntimeModule() implements Module {
  @Override
  public void configure(Binder binder) {
    OptionalBinder.newOptionalBinder(binder, ProcessResources.class)
        .setDefault()
        .toInstance(ProcessResources.SHARED);
  }

  /** Returns a module that replaces the shared resources. */
  public static Module of(ProcessResources resources) {
    return binder ->
        OptionalBinder.newOptionalBinder(binder, ProcessResources.class)
            .setBinding()
            .toInstance(resources);
  }
}
