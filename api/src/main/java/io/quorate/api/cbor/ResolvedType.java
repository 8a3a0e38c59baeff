// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A type with its resolved type arguments.
 *
 * @param type the raw type
 * @param arguments the type arguments; empty for a non-generic or raw type
 */
public record ResolvedType(Class<?> type, List<ResolvedType> arguments) {
  private static final ResolvedType OBJECT = of(Object.class);

  public static ResolvedType of(Class<?> type) {
    return new ResolvedType(type, List.of());
  }

  /** Resolves a type. Unknown type variables resolve to {@code Object}. */
  static ResolvedType of(Type type, Map<TypeVariable<?>, ResolvedType> known) {
    return switch (type) {
      case Class<?> plain -> of(plain);
      case ParameterizedType generic -> {
        List<ResolvedType> arguments = new ArrayList<>();
        for (Type argument : generic.getActualTypeArguments()) {
          arguments.add(of(argument, known));
        }
        yield new ResolvedType((Class<?>) generic.getRawType(), List.copyOf(arguments));
      }
      case WildcardType wildcard -> of(wildcard.getUpperBounds()[0], known);
      case TypeVariable<?> variable -> known.getOrDefault(variable, OBJECT);
      default -> throw new IllegalArgumentException("unsupported type " + type);
    };
  }

  /** Maps each type variable to its argument. */
  Map<TypeVariable<?>, ResolvedType> variables() {
    Map<TypeVariable<?>, ResolvedType> variables = new HashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      variables.put(type.getTypeParameters()[i], arguments.get(i));
    }
    return variables;
  }

  /** Returns the given supertype with resolved arguments, or null if it is not a supertype. */
  public @Nullable ResolvedType as(Class<?> supertype) {
    if (type.equals(supertype)) {
      return this;
    }
    List<Type> parents = new ArrayList<>(List.of(type.getGenericInterfaces()));
    if (type.getGenericSuperclass() != null) {
      parents.add(type.getGenericSuperclass());
    }
    for (Type parent : parents) {
      Type raw = parent instanceof ParameterizedType generic ? generic.getRawType() : parent;
      if (supertype.isAssignableFrom((Class<?>) raw)) {
        return of(parent, variables()).as(supertype);
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return arguments.isEmpty()
        ? type.getSimpleName()
        : arguments.stream()
            .map(ResolvedType::toString)
            .collect(Collectors.joining(", ", type.getSimpleName() + "<", ">"));
  }
}
