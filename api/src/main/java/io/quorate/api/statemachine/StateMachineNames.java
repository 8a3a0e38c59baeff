// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.util.regex.Pattern;

/**
 * Derives and compares the {@linkplain StateMachine#name() names} of state machines. Frameworks
 * implement interceptors with generated subclasses, whose names can change with every start of the
 * JVM, so those names must not identify stored data.
 *
 * @hidden
 */
public final class StateMachineNames {
  /** The JVM appends an address to the name of a hidden class. */
  private static final String ADDRESS = "/0x\\p{XDigit}{8,}";

  private static final Pattern HIDDEN = Pattern.compile(ADDRESS);

  /** Suffixes of Guice, CGLIB, Spring, Byte Buddy, Mockito and Quarkus; they can be stacked. */
  private static final Pattern GENERATED =
      Pattern.compile(
          "(\\$\\$(EnhancerBy(Guice|CGLIB|SpringCGLIB)|SpringCGLIB)\\$\\$\\p{Alnum}+"
              + "|\\$(ByteBuddy|MockitoMock)\\$\\p{Alnum}+"
              + "|_Subclass|_ClientProxy|"
              + ADDRESS
              + ")+");

  private StateMachineNames() {}

  /**
   * Returns whether data that was stored under one name belongs to the state machine with the
   * other. Earlier releases stored the names of generated subclasses, so these match too.
   *
   * @param stored the name in a snapshot
   * @param name the name of the running state machine
   */
  public static boolean matches(String stored, String name) {
    return stored.equals(name) || isGeneratedFrom(stored, name);
  }

  /** Returns the default name for instances of a class. */
  static String of(Class<?> type) {
    return HIDDEN.matcher(userClass(type).getName()).replaceFirst("");
  }

  /** Returns the class that the user wrote: this one, or the one it was generated from. */
  static Class<?> userClass(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    return parent != null && isGeneratedFrom(type.getName(), parent.getName())
        ? userClass(parent)
        : type;
  }

  private static boolean isGeneratedFrom(String name, String base) {
    return name.startsWith(base) && GENERATED.matcher(name.substring(base.length())).matches();
  }
}
