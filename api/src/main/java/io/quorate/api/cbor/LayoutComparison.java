// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import io.quorate.api.cbor.Layout.Member;
import io.quorate.api.cbor.Layout.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a conflict between two layouts. Types are paired by where they occur, not by their class
 * names, which may change. The comparison is symmetric, so that code can be rolled back: a value
 * that only one side can represent, such as a new subtype or a large integer, fails to decode.
 */
final class LayoutComparison {
  private final Layout first;
  private final String firstPlace;
  private final Layout second;
  private final String secondPlace;
  private final Set<List<Integer>> compared = new HashSet<>();

  LayoutComparison(Layout first, String firstPlace, Layout second, String secondPlace) {
    this.first = first;
    this.firstPlace = firstPlace;
    this.second = second;
    this.secondPlace = secondPlace;
  }

  @Nullable String conflict() {
    return conflict(0, 0, "the value");
  }

  private @Nullable String conflict(int firstNode, int secondNode, String path) {
    Node one = first.nodes().get(firstNode);
    Node other = second.nodes().get(secondNode);
    if (!compared.add(List.of(firstNode, secondNode))
        || one.kind().equals(Layout.ANY)
        || other.kind().equals(Layout.ANY)) {
      return null;
    }
    if (one.kind().equals(Layout.CONVERTED)) {
      return conflict(one.members().getFirst().node(), secondNode, path);
    }
    if (other.kind().equals(Layout.CONVERTED)) {
      return conflict(firstNode, other.members().getFirst().node(), path);
    }
    if (!one.kind().equals(other.kind())) {
      return describe(path, "has the type " + one.simpleName(), other.simpleName());
    }
    boolean isRecord = one.kind().equals(Layout.RECORD);
    String conflict = isRecord ? movedComponent(one, other) : null;
    for (int i = 0; conflict == null && i < other.members().size(); i++) {
      Member member = other.members().get(i);
      int position = one.kind().equals(Layout.SEALED) ? positionOf(member.name(), one) : i;
      if (position >= 0 && position < one.members().size()) {
        String inner =
            isRecord ? other.simpleName() + "." + member.name() : member.name() + " of " + path;
        conflict = conflict(one.members().get(position).node(), member.node(), inner);
      }
    }
    return conflict;
  }

  private @Nullable String movedComponent(Node one, Node other) {
    for (int i = 0; i < other.members().size(); i++) {
      String name = other.members().get(i).name();
      int position = positionOf(name, one);
      if (position >= 0 && position != i) {
        return describe(
            other.simpleName() + "." + name,
            "is component " + (position + 1),
            "component " + (i + 1));
      }
    }
    return null;
  }

  private static int positionOf(String name, Node node) {
    for (int i = 0; i < node.members().size(); i++) {
      if (node.members().get(i).name().equals(name)) {
        return i;
      }
    }
    return -1;
  }

  private String describe(String path, String one, String other) {
    return path + " " + one + " in " + firstPlace + ", but " + other + " in " + secondPlace;
  }
}
