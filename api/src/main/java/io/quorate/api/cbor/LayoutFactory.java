// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import io.quorate.api.cbor.Layout.Member;
import io.quorate.api.cbor.Layout.Node;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Layout} of a type by reflection. */
public final class LayoutFactory {
  private final Map<Class<?>, TypeConversion<?, ?>> conversions;
  private final Set<String> opaque;
  private final Map<ResolvedType, Integer> positions = new HashMap<>();
  private final List<Node> nodes = new ArrayList<>();

  private LayoutFactory(Map<Class<?>, TypeConversion<?, ?>> conversions, Set<String> opaque) {
    this.conversions = conversions;
    this.opaque = opaque;
  }

  static Layout of(ResolvedType type, Map<Class<?>, TypeConversion<?, ?>> conversions) {
    return new LayoutFactory(conversions, Set.of()).build(type);
  }

  /**
   * Returns the current layout of the class that a stored layout describes, or {@link Layout#NONE}
   * if it no longer exists. Registered types are not inspected, because the registry is unknown.
   */
  public static Layout current(Layout stored, @Nullable ClassLoader loader) {
    Set<String> registered = new HashSet<>();
    for (Node node : stored.nodes()) {
      if (node.kind().equals(Layout.CONVERTED)) {
        registered.add(node.type());
      }
    }
    try {
      Class<?> type = Class.forName(stored.type(), false, loader);
      return new LayoutFactory(Map.of(), registered).build(ResolvedType.of(type));
    } catch (ClassNotFoundException | LinkageError | IllegalArgumentException e) {
      return Layout.NONE;
    }
  }

  private Layout build(ResolvedType type) {
    var _ = add(boxed(type));
    return new Layout(List.copyOf(nodes));
  }

  private int add(ResolvedType use) {
    Integer known = positions.get(use);
    if (known != null) {
      return known;
    }
    Class<?> type = use.type();
    TypeConversion<?, ?> conversion = conversions.get(type);
    if (conversion != null) {
      int position = nodes.size();
      List<Member> members = new ArrayList<>();
      positions.put(use, position);
      nodes.add(new Node(Layout.CONVERTED, type.getName(), members));
      members.add(new Member("", addBuiltIn(boxed(ResolvedType.of(conversion.representation())))));
      return position;
    }
    if (type.equals(Optional.class) && !use.arguments().isEmpty()) {
      return add(use.arguments().getFirst()); // It is encoded as its value, or as null.
    }
    positions.put(use, nodes.size());
    return addBuiltIn(use);
  }

  private int addBuiltIn(ResolvedType use) {
    Class<?> type = use.type();
    String kind = opaque.contains(type.getName()) ? Layout.ANY : kindOf(type);
    int position = nodes.size();
    List<Member> members = new ArrayList<>();
    nodes.add(new Node(kind, type.getTypeName(), members));
    if (kind.equals(Layout.RECORD)) {
      for (RecordComponent component : type.getRecordComponents()) {
        ResolvedType resolved = ResolvedType.of(component.getGenericType(), use.variables());
        members.add(new Member(component.getName(), add(resolved)));
      }
    } else if (kind.equals(Layout.SEALED)) {
      for (Class<?> subtype : FormatFactory.subtypes(type)) {
        members.add(new Member(subtype.getSimpleName(), add(ResolvedType.of(subtype))));
      }
    } else if (kind.equals("list") && type.isArray()) {
      members.add(new Member("an element", add(boxed(ResolvedType.of(type.getComponentType())))));
    } else if (!kind.equals(Layout.ANY)) {
      for (ResolvedType argument : use.arguments()) {
        String role = !kind.equals("map") ? "an element" : members.isEmpty() ? "a key" : "a value";
        members.add(new Member(role, add(argument)));
      }
    }
    return position;
  }

  /** A primitive differs from its box, because an omitted component is read as 0 or as null. */
  private static String kindOf(Class<?> type) {
    if (ScalarFormats.of(type) != null) {
      return switch (type.getSimpleName()) {
        case "byte", "short", "int", "long" -> "long";
        case "Byte", "Short", "Integer", "Long" -> "Long";
        case "float", "double" -> "double";
        case "Float", "Double" -> "Double";
        case "Void" -> Layout.ANY;
        default -> ScalarFormats.isText(type) ? "String" : type.getSimpleName();
      };
    }
    if (type.isEnum()) {
      return "String"; // A constant is encoded as its name.
    }
    if (type.isRecord()) {
      return Layout.RECORD;
    }
    if (type.isInterface() && type.isSealed()) {
      return Layout.SEALED;
    }
    if (type.isArray() || isJdkType(type, Collection.class)) {
      return "list";
    }
    if (isJdkType(type, Map.class)) {
      return "map";
    }
    return ProtobufFormat.of(type) == null ? Layout.ANY : "byte[]";
  }

  private static boolean isJdkType(Class<?> type, Class<?> supertype) {
    return supertype.isAssignableFrom(type) && type.getPackageName().equals("java.util");
  }

  private static ResolvedType boxed(ResolvedType use) {
    return new ResolvedType(MethodType.methodType(use.type()).wrap().returnType(), use.arguments());
  }
}
