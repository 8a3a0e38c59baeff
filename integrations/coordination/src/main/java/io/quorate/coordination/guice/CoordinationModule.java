// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination.guice;

import com.google.inject.AbstractModule;
import com.google.inject.Key;
import io.quorate.api.ReplicatedLog;
import io.quorate.coordination.Coordination;
import java.lang.annotation.Annotation;

/**
 * Binds {@link Coordination} as a singleton. Install it with a {@code QuorateClientModule}, or with
 * a {@code QuorateModule} that runs {@link io.quorate.coordination.CoordinationStateMachine}. Close
 * the instance before the node or client.
 */
public final class CoordinationModule extends AbstractModule {
  private final Key<Coordination> key;

  /** Creates a module for the group that has no binding annotation. */
  public CoordinationModule() {
    this(Key.get(Coordination.class));
  }

  private CoordinationModule(Key<Coordination> key) {
    this.key = key;
  }

  /** Returns a module for the group with this annotation, which the binding also gets. */
  public CoordinationModule annotatedWith(Annotation annotation) {
    return new CoordinationModule(key.withAnnotation(annotation));
  }

  /** Like {@link #annotatedWith(Annotation)}, for an annotation type. */
  public CoordinationModule annotatedWith(Class<? extends Annotation> annotation) {
    return new CoordinationModule(key.withAnnotation(annotation));
  }

  @Override
  protected void configure() {
    var log = getProvider(key.ofType(ReplicatedLog.class));
    bind(key).toProvider(() -> Coordination.of(log.get())).asEagerSingleton();
  }
}
