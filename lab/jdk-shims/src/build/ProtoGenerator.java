// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates minimal protobuf message classes for the browser. The classes from protoc need
 * descriptors, reflection and {@code Unsafe}, which TeaVM does not support.
 *
 * <p>Arguments: the output directory, then the name and .proto file of each protocol.
 */
final class ProtoGenerator {
  private static final Pattern FIELD = Pattern.compile("(repeated )?(\\w+) (\\w+) = (\\d+);");
  private static final Set<String> NUMBERS = Set.of("uint64", "sint64", "fixed64", "sfixed64");

  private record Field(boolean repeated, String type, String name, int number, boolean inKind) {
    String camel() {
      StringBuilder text = new StringBuilder();
      for (String part : name.split("_")) {
        text.append(part.substring(0, 1).toUpperCase(Locale.ROOT)).append(part.substring(1));
      }
      return text.toString();
    }

    String variable() {
      return "its" + camel();
    }

    boolean isMessage() {
      return type.endsWith("Head");
    }

    String javaType() {
      return switch (type) {
        case "bool" -> "boolean";
        case "string" -> "String";
        case "bytes" -> "ByteString";
        default -> NUMBERS.contains(type) ? "long" : type;
      };
    }

    String element() {
      return javaType().equals("long") ? "Long" : javaType();
    }

    String start() {
      if (repeated) {
        return " = new ArrayList<>()";
      }
      return switch (type) {
        case "string" -> " = \"\"";
        case "bytes" -> " = ByteString.EMPTY";
        default -> "";
      };
    }
  }

  public static void main(String[] args) throws IOException {
    for (int i = 1; i < args.length; i += 2) {
      Path directory = Path.of(args[0], "io/quorate/browser/heads", args[i]);
      Files.createDirectories(directory);
      String proto = Files.readString(Path.of(args[i + 1])).replaceAll("//.*", "");
      Matcher message =
          Pattern.compile("message (\\w+) \\{(.*?)\n?\\}\n(?=\n|$|message)", Pattern.DOTALL)
              .matcher(proto);
      while (message.find()) {
        String text = write(args[i], message.group(1), fields(message.group(2)));
        Path file = directory.resolve(message.group(1) + ".java");
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
          Files.writeString(file, text);
        }
      }
    }
  }

  private static List<Field> fields(String body) {
    List<Field> fields = new ArrayList<>();
    boolean inKind = false;
    for (String line : body.split("\n")) {
      if (line.contains("oneof kind")) {
        inKind = true;
      } else if (line.contains("}")) {
        inKind = false;
      }
      Matcher field = FIELD.matcher(line);
      if (field.find()) {
        int number = Integer.parseInt(field.group(4));
        fields.add(
            new Field(field.group(1) != null, field.group(2), field.group(3), number, inKind));
      }
    }
    return fields;
  }

  private static String write(String protocol, String name, List<Field> fields) {
    boolean hasKind = fields.stream().anyMatch(Field::inKind);
    StringBuilder out = new StringBuilder();
    out.append("package io.quorate.browser.heads.").append(protocol).append(";\n\n");
    out.append("import io.quorate.browser.shims.*;\nimport java.util.*;\n\n");
    out.append("public final class ").append(name).append(" extends ProtoMessage {\n");
    out.append("  private static final ").append(name).append(" NONE = new ").append(name);
    out.append("();\n");
    if (hasKind) {
      out.append("  private int kind;\n  private ProtoMessage inKind;\n");
    }
    for (Field field : fields) {
      if (!field.inKind()) {
        String type = field.repeated() ? "List<" + field.element() + ">" : field.javaType();
        line(out, "  private %s %s%s;", type, field.variable(), field.start());
      }
    }
    line(out, "  public static %s getDefaultInstance() { return NONE; }", name);
    line(out, "  public static Builder newBuilder() { return new Builder(); }");
    fields.forEach(field -> getters(out, field));
    if (hasKind) {
      kinds(out, fields);
    }
    writer(out, fields);
    reader(out, name, fields);
    builder(out, name, fields);
    return out.append("}\n").toString();
  }

  private static void getters(StringBuilder out, Field field) {
    String camel = field.camel();
    String variable = field.variable();
    if (field.repeated()) {
      line(out, "  public List<%s> get%sList() { return %s; }", field.element(), camel, variable);
      line(out, "  public int get%sCount() { return %s.size(); }", camel, variable);
    } else if (field.inKind()) {
      line(out, "  public boolean has%s() { return kind == %s; }", camel, field.number());
      line(
          out,
          "  public %s get%s() { return has%s() ? (%s) inKind : %s.getDefaultInstance(); }",
          field.type(),
          camel,
          camel,
          field.type(),
          field.type());
    } else if (field.isMessage()) {
      line(out, "  public boolean has%s() { return %s != null; }", camel, variable);
      line(
          out,
          "  public %s get%s() { return %s != null ? %s : %s.getDefaultInstance(); }",
          field.type(),
          camel,
          variable,
          variable,
          field.type());
    } else {
      line(out, "  public %s get%s() { return %s; }", field.javaType(), camel, variable);
    }
  }

  private static void kinds(StringBuilder out, List<Field> fields) {
    line(out, "  public enum KindCase {");
    for (Field field : fields) {
      if (field.inKind()) {
        line(out, "    %s,", field.name().toUpperCase(Locale.ROOT));
      }
    }
    line(out, "    KIND_NOT_SET\n  }");
    line(out, "  public KindCase getKindCase() {\n    return switch (kind) {");
    for (Field field : fields) {
      if (field.inKind()) {
        String constant = field.name().toUpperCase(Locale.ROOT);
        line(out, "      case %s -> KindCase.%s;", field.number(), constant);
      }
    }
    line(out, "      default -> KindCase.KIND_NOT_SET;\n    };\n  }");
  }

  private static void writer(StringBuilder out, List<Field> fields) {
    line(out, "  @Override protected void write(ProtoWriter out) {");
    boolean kindWritten = false;
    for (Field field : fields) {
      if (field.inKind()) {
        if (!kindWritten) {
          line(out, "    out.message(kind, inKind);");
        }
        kindWritten = true;
      } else {
        String word = field.isMessage() ? "message" : field.type();
        if (field.repeated()) {
          word = field.isMessage() ? "messages" : "numbers";
        }
        line(out, "    out.%s(%s, %s);", word, field.number(), field.variable());
      }
    }
    line(out, "  }");
  }

  private static void reader(StringBuilder out, String name, List<Field> fields) {
    String thrown = "throws InvalidProtocolBufferException";
    line(out, "  public static %s parseFrom(byte[] bytes) %s {", name, thrown);
    line(out, "    return read(new ProtoReader(bytes));\n  }");
    line(out, "  static %s read(ProtoReader in) %s {", name, thrown);
    line(out, "    %s head = new %s();", name, name);
    line(
        out,
        "    for (int key = in.key(); key != 0; key = in.key()) {\n      switch (key >>> 3) {");
    for (Field field : fields) {
      String value =
          field.isMessage() ? field.type() + ".read(in.message())" : "in." + field.type() + "()";
      String variable = "head." + field.variable();
      String read = variable + " = " + value + ";";
      if (field.inKind()) {
        read = "{ head.kind = " + field.number() + "; head.inKind = " + value + "; }";
      } else if (field.repeated()) {
        read =
            field.isMessage() ? variable + ".add(" + value + ");" : "in.numbers(" + variable + ");";
      }
      line(out, "        case %s -> %s", field.number(), read);
    }
    line(out, "        default -> in.skip(key);\n      }\n    }\n    return head;\n  }");
  }

  private static void builder(StringBuilder out, String name, List<Field> fields) {
    line(out, "  /** Builds a message. */\n  public static final class Builder {");
    line(out, "    private final %s made = new %s();", name, name);
    line(out, "    public %s build() { return made; }", name);
    for (Field field : fields) {
      String camel = field.camel();
      String variable = "made." + field.variable();
      String set = variable + " = value;";
      if (field.inKind()) {
        set = "made.kind = " + field.number() + "; made.inKind = value;";
      }
      if (field.repeated()) {
        String element = field.element();
        line(
            out,
            "    public Builder add%s(%s value) { %s.add(value); return this; }",
            camel,
            field.javaType(),
            variable);
        line(out, "    public Builder addAll%s(Iterable<? extends %s> values) {", camel, element);
        line(out, "      values.forEach(%s::add);\n      return this;\n    }", variable);
      } else {
        line(
            out,
            "    public Builder set%s(%s value) { %s return this; }",
            camel,
            field.javaType(),
            set);
      }
      if (field.isMessage()) {
        String verb = field.repeated() ? "add" : "set";
        line(
            out,
            "    public Builder %s%s(%s.Builder value) { return %s%s(value.build()); }",
            verb,
            camel,
            field.type(),
            verb,
            camel);
      }
    }
    line(out, "  }");
  }

  private static void line(StringBuilder out, String format, Object... values) {
    out.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
