// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.wiring;

import com.google.inject.Key;
import com.google.inject.PrivateBinder;
import com.google.inject.TypeLiteral;
import com.google.inject.binder.LinkedBindingBuilder;
import java.lang.annotation.Annotation;

/**
 * Creates the Guice keys of one group, which all have the same binding annotation, or none.
 *
 * @param template a key with the binding annotation; its type is ignored
 */
public record GroupBindingKeys(Key<?> template) {
  public static final GroupBindingKeys UNANNOTATED = new GroupBindingKeys(Key.get(Object.class));

  public static GroupBindingKeys annotatedWith(Class<? extends Annotation> annotation) {
    return new GroupBindingKeys(Key.get(Object.class, annotation));
  }

  public static GroupBindingKeys annotatedWith(Annotation annotation) {
    return new GroupBindingKeys(Key.get(Object.class, annotation));
  }

  public <T> Key<T> of(Class<T> type) {
    return template.ofType(type);
  }

  public <T> Key<T> of(TypeLiteral<T> type) {
    return template.ofType(type);
  }

  /**
   * Exposes the type from the private module and returns its binding builder. The application can
   * inject and override the binding.
   */
  public <T> LinkedBindingBuilder<T> expose(PrivateBinder binder, Class<T> type) {
    binder.expose(of(type));
    return binder.bind(of(type));
  }

  /** Describes the annotation for error messages. */
  public String describe() {
    Class<? extends Annotation> type = template.getAnnotationType();
    if (type == null) {
      return "without a binding annotation";
    }
    return "annotated with "
        + (template.hasAttributes() ? template.getAnnotation() : "@" + type.getName());
  }
}
