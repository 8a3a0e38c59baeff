// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names and types of a record's components, and of everything that they contain. The encoding
 * is positional, so only a comparison of layouts shows that two programs would read the same bytes
 * differently.
 *
 * @param nodes the types, starting with the described one. They refer to each other by position,
 *     because a type may be recursive. The list is empty if the layout is unknown
 */
public record Layout(List<Node> nodes) {
  /** The layout of a custom codec, which is compatible with every other one. */
  public static final Layout NONE = new Layout(List.of());

  static final String RECORD = "record";
  static final String SEALED = "sealed";

  /** A registered type, whose only member is its representation. */
  static final String CONVERTED = "converted";

  /** A type without values, or one that could not be inspected. */
  static final String ANY = "any";

  /**
   * A type.
   *
   * @param kind equal for types that read each other's encoding without changing its meaning
   * @param type the name of the class
   * @param members the components, subtypes or type arguments
   */
  public record Node(String kind, String type, List<Member> members) {
    String simpleName() {
      return type.substring(Math.max(type.lastIndexOf('.'), type.lastIndexOf('$')) + 1);
    }
  }

  /** A named reference to another node. */
  public record Member(String name, int node) {}

  /** Returns the name of the described class. */
  public String type() {
    return nodes.getFirst().type();
  }

  /** Returns the name of the described class without its package and enclosing classes. */
  public String simpleName() {
    return nodes.getFirst().simpleName();
  }

  /** Returns false if each decoder rejects the other's values, as for a string and a record. */
  boolean mayBeMistakenFor(Layout other) {
    String own = cborType();
    String others = other.cborType();
    return own == null || others == null || own.equals(others);
  }

  /** Returns a name for the CBOR type of the values, or null if it is not known. */
  private @Nullable String cborType() {
    if (nodes.isEmpty()) {
      return null;
    }
    Node root = nodes.getFirst();
    Node encoded =
        root.kind().equals(CONVERTED) ? nodes.get(root.members().getFirst().node()) : root;
    String kind = encoded.kind();
    return switch (kind) {
      case RECORD, SEALED, "list" -> "list";
      case "map", "String", "Long", "Double", "Boolean", "byte[]" -> kind;
      default -> null;
    };
  }

  /**
   * Describes a component that has another position or an incompatible type in the other layout, or
   * returns null if there is none.
   *
   * @param place where this layout is used, such as "the log"
   */
  public @Nullable String conflictWith(String place, Layout other, String otherPlace) {
    return nodes.isEmpty() || other.nodes.isEmpty()
        ? null
        : new LayoutComparison(this, place, other, otherPlace).conflict();
  }

  /** Encodes the layout as a sequence of CBOR items. The format is stored in logs and snapshots. */
  public byte[] encode() {
    CborWriter out = new CborWriter();
    out.integer(nodes.size());
    for (Node node : nodes) {
      out.text(node.kind());
      out.text(node.type());
      out.map(node.members().size());
      for (Member member : node.members()) {
        out.text(member.name());
        out.integer(member.node());
      }
    }
    return out.toByteArray();
  }

  /** Decodes a layout, or throws {@link IllegalArgumentException}. */
  public static Layout decode(byte[] bytes) {
    CborReader in = new CborReader(bytes, false);
    List<Node> nodes = new ArrayList<>();
    int count = (int) in.integer(0, bytes.length);
    while (nodes.size() < count) {
      String kind = in.text();
      String type = in.text();
      List<Member> members = new ArrayList<>();
      for (int left = in.map(); left > 0; left--) {
        members.add(new Member(in.text(), (int) in.integer(0, count - 1)));
      }
      nodes.add(new Node(kind, type, members));
    }
    in.end();
    return new Layout(nodes);
  }
}
