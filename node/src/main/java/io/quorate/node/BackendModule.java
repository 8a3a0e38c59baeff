// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Binder;
import com.google.inject.Binding;
import com.google.inject.Injector;
import com.google.inject.Module;
import com.google.inject.Provider;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.wiring.GroupBindingKeys;
import java.lang.annotation.Annotation;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects the backend of the {@link QuorateModule} that has the same binding annotation. Each
 * backend provides a subclass, such as {@code RaftModule}.
 *
 * <p>The module has the same effect as the setting {@code quorate.backend}, and the other settings
 * of the backend still come from the configuration. Creating the injector fails if the
 * configuration names another backend, or if there is no such {@code QuorateModule}.
 */
public abstract class BackendModule implements Module {
  private final String backend;

  /**
   * Creates a module that selects a backend.
   *
   * @param backend the {@linkplain io.quorate.node.plugin.BackendPlugin#name() name of its plugin}
   */
  protected BackendModule(String backend) {
    this.backend = Objects.requireNonNull(backend, "backend");
  }

  /** Returns a module that selects this backend for the group with the given binding annotation. */
  public final Module annotatedWith(Class<? extends Annotation> annotation) {
    return selection(GroupBindingKeys.annotatedWith(annotation));
  }

  /** Returns a module that selects this backend for the group with the given binding annotation. */
  public final Module annotatedWith(Annotation annotation) {
    return selection(GroupBindingKeys.annotatedWith(annotation));
  }

  @Override
  public final void configure(Binder binder) {
    binder.install(selection(GroupBindingKeys.UNANNOTATED));
  }

  private Selection selection(GroupBindingKeys keys) {
    return new Selection(backend, getClass().getName(), keys);
  }

  /**
   * Reads the configuration of a group. If a {@code BackendModule} is installed for the group, the
   * configuration must name the same backend or none.
   *
   * @param reader reads the configuration, given the default for {@code quorate.backend} or null
   */
  static QuorateConfig read(
      Injector injector, GroupBindingKeys keys, Function<@Nullable String, QuorateConfig> reader) {
    Binding<Selection> binding = injector.getExistingBinding(keys.of(Selection.class));
    if (binding == null) {
      return reader.apply(null);
    }
    Selection selected = binding.getProvider().get();
    QuorateConfig config = reader.apply(selected.backend());
    if (!config.backend().equals(selected.backend())) {
      throw new ConfigurationException(
          ("quorate.backend is %s for group %s, but %s selects %s. Change the setting or"
                  + " remove the module.")
              .formatted(config.backend(), config.group(), selected.module(), selected.backend()));
    }
    return config;
  }

  /**
   * The module that selects a backend. It is a record, so that Guice deduplicates equal selections.
   */
  private record Selection(String backend, String module, GroupBindingKeys keys) implements Module {
    @Override
    public void configure(Binder binder) {
      Provider<Injector> injector = binder.getProvider(Injector.class);
      binder
          .withSource(module)
          .bind(keys.of(Selection.class))
          .toProvider(() -> requireGroup(injector.get()))
          .asEagerSingleton();
    }

    private Selection requireGroup(Injector injector) {
      if (injector.getExistingBinding(keys.of(QuorateNode.class)) == null) {
        throw new ConfigurationException(
            ("%s has no effect, because there is no QuorateModule %s. Install both in the same"
                    + " injector, with the same annotation.")
                .formatted(module, keys.describe()));
      }
      return this;
    }
  }
}
