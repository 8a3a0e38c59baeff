// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static java.util.stream.Collectors.joining;

import io.quorate.it.architecture.ApiBoundary;
import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes a type as lines of text, one for each property that a program can depend on, and
 * compares a type with such a description.
 */
final class ApiSignatures {
  /**
   * The indentation of the lines that describe a type. The line with the type's name is not
   * indented.
   */
  static final String INDENT = "  ";

  private static final String SUBCLASSABLE = "can be implemented or extended";
  private static final Pattern RESTRICTION = Pattern.compile("^(abstract|final) ");
  private static final Set<String> OBJECT_METHODS =
      Set.of("boolean equals(Object)", "int hashCode()", "String toString()");

  private ApiSignatures() {}

  /**
   * Writes the signatures of a release to the file {@code args[0]}. The other arguments are the
   * files of earlier releases. {@code keep.sh} runs this on the jars and sources of the release.
   */
  public static void main(String[] args) throws IOException, ClassNotFoundException {
    Set<String> released = typesIn(Stream.of(args).skip(1).map(Path::of).toList());
    List<String> lines = new ArrayList<>();
    for (Class<?> type : stableTypes(ApiBoundary.ofProduct(), released)) {
      lines.add(type.getName());
      describe(type).forEach(line -> lines.add(INDENT + line));
    }
    Files.write(Path.of(args[0]), lines);
  }

  /** Returns the names of the types in files of recorded signatures. */
  static Set<String> typesIn(List<Path> files) throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path file : files) {
      Files.readAllLines(file).stream()
          .filter(line -> !line.startsWith(INDENT))
          .forEach(names::add);
    }
    return names;
  }

  /**
   * Returns the types that must stay compatible after a release: the API, the SPI, the types of
   * earlier releases, and all types that their signatures reach.
   */
  static List<Class<?>> stableTypes(ApiBoundary boundary, Set<String> released)
      throws IOException, ClassNotFoundException {
    List<String> labelled = new ArrayList<>(boundary.spiTypes());
    // The simulator's components and the test suites count only if the backend guide names them.
    String guide = Files.readString(SourceTree.root().resolve("docs/learning/write-a-backend.md"));
    labelled.removeIf(name ->
        name.startsWith("io.quorate.sim.")
            && !guide.contains("`" + name.substring(name.lastIndexOf('.') + 1) + "`"));
    labelled.addAll(boundary.apiTypes());
    List<Class<?>> selected = new ArrayList<>();
    for (String name : labelled) {
      selected.addAll(List.of(load(name).getNestMembers()));
    }
    for (String name : released) {
      selected.add(load(name));
    }
    return closure(selected);
  }

  /**
   * Returns the accessible types among {@code selected} and all Quorate types that their signatures
   * reference, directly or through other types, sorted by name.
   */
  static List<Class<?>> closure(Collection<Class<?>> selected) {
    Set<Type> seen = new HashSet<>();
    Deque<Type> pending = new ArrayDeque<>(selected);
    List<Class<?>> reached = new ArrayList<>();
    while (!pending.isEmpty()) {
      Type next = pending.remove();
      if (!seen.add(next)) {
        continue;
      }
      if (!(next instanceof Class<?> type) || type.isArray()) {
        pending.addAll(components(next));
      } else if (isQuorate(type) && isAccessible(type)) {
        reached.add(type);
        pending.addAll(mentionedBy(type));
      }
    }
    reached.sort(Comparator.comparing(Class::getName));
    return reached;
  }

  /** Returns the types in the declaration of a type and in the signatures of its members. */
  private static List<Type> mentionedBy(Class<?> type) {
    List<Type> types = new ArrayList<>(List.of(type.getTypeParameters()));
    types.addAll(supertypes(type));
    if (type.isSealed()) {
      types.addAll(List.of(type.getPermittedSubclasses()));
    }
    for (Member member : members(type)) {
      if (member instanceof Field field) {
        types.add(field.getGenericType());
      } else if (member instanceof Executable code) {
        types.addAll(List.of(code.getTypeParameters()));
        types.addAll(List.of(code.getGenericParameterTypes()));
        types.addAll(List.of(code.getGenericExceptionTypes()));
        if (code instanceof Method method) {
          types.add(method.getGenericReturnType());
        }
      }
    }
    return types;
  }

  /** Returns the types that an array, a generic type, a wildcard or a type variable consists of. */
  private static List<Type> components(Type type) {
    return switch (type) {
      case Class<?> array -> List.of(array.getComponentType());
      case GenericArrayType array -> List.of(array.getGenericComponentType());
      case ParameterizedType generic ->
          Stream.concat(
                  Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
              .toList();
      case WildcardType wildcard ->
          Stream.concat(Stream.of(wildcard.getUpperBounds()), Stream.of(wildcard.getLowerBounds()))
              .toList();
      case TypeVariable<?> variable -> List.of(variable.getBounds());
      default -> throw new IllegalArgumentException("unknown kind of type: " + type);
    };
  }

  /** Loads a class without initializing it. */
  static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, ApiSignatures.class.getClassLoader());
  }

  /** Returns the lines to record for a type. Members inherited from the JDK are left out. */
  static SortedSet<String> describe(Class<?> type) {
    return describe(type, false);
  }

  /**
   * Compares a type with its recorded description and returns the changes that would break existing
   * programs.
   */
  static List<String> breakingChanges(Collection<String> recorded, Class<?> type) {
    if (!isAccessible(type)) {
      return List.of("is no longer public");
    }
    SortedSet<String> current = describe(type, true);
    // Include the default methods of interfaces. Their generic signatures remain callable even if
    // the type overrides them with concrete types.
    for (Class<?> each : type.getInterfaces()) {
      Stream.of(each.getMethods())
          .filter(Method::isDefault)
          .map(ApiSignatures::signature)
          .forEach(current::add);
    }
    List<String> callable = current.stream().map(ApiSignatures::unrestricted).toList();
    List<String> changes = new ArrayList<>();
    for (String line : recorded) {
      if (!callable.contains(unrestricted(line))) {
        changes.add("lost: " + line);
      }
    }
    if (recorded.contains(SUBCLASSABLE)) {
      for (String line : describe(type)) {
        if (RESTRICTION.matcher(line).lookingAt() && !recorded.contains(line)) {
          changes.add("breaks subtypes with: " + line);
        }
      }
    }
    return changes;
  }

  private static SortedSet<String> describe(Class<?> type, boolean withJdkMembers) {
    SortedSet<String> lines = new TreeSet<>();
    lines.add(
        (type.isInterface() ? "is an interface " : "is a class ")
            + typeParameters(type.getTypeParameters()));
    if (!Modifier.isAbstract(type.getModifiers()) && type.getConstructors().length > 0) {
      lines.add("can be instantiated");
    }
    if (type.isRecord()) {
      // A record pattern lists all components in order, so keeping the old constructor and
      // accessors is not enough.
      lines.add(
          Stream.of(type.getRecordComponents())
              .map(each -> name(each.getGenericType()) + " " + each.getName())
              .collect(joining(", ", "has the components (", ")")));
    }
    boolean subclassable = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
    if (subclassable) {
      lines.add(SUBCLASSABLE);
    }
    supertypes(type).forEach(supertype -> lines.add("is a subtype of " + name(supertype)));
    for (Member member : members(type)) {
      int modifiers = member.getModifiers();
      // Subtypes must implement abstract methods, even those inherited from the JDK.
      boolean own = isQuorate(member.getDeclaringClass()) && !member.isSynthetic();
      if (own || withJdkMembers || Modifier.isAbstract(modifiers)) {
        String signature = signature(member);
        if (!OBJECT_METHODS.contains(signature)) {
          lines.add((subclassable ? restriction(member) : "") + signature);
        }
      }
    }
    return new TreeSet<>(lines.stream().map(String::strip).toList());
  }

  /** Returns the accessible supertypes, including indirect ones. */
  private static List<Type> supertypes(Class<?> type) {
    List<Class<?>> raw = new ArrayList<>(List.of(type.getInterfaces()));
    List<Type> generic = new ArrayList<>(List.of(type.getGenericInterfaces()));
    if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
      raw.add(type.getSuperclass());
      generic.add(type.getGenericSuperclass());
    }
    List<Type> supertypes = new ArrayList<>();
    for (int i = 0; i < raw.size(); i++) {
      if (isAccessible(raw.get(i))) {
        supertypes.add(generic.get(i));
      }
      // Skip the supertypes of JDK classes, because they vary between JDK versions.
      if (isQuorate(raw.get(i))) {
        supertypes.addAll(supertypes(raw.get(i)));
      }
    }
    return supertypes;
  }

  /** Returns the public and protected members, including inherited ones. */
  private static List<Member> members(Class<?> type) {
    List<Member> members = new ArrayList<>(List.of(type.getMethods()));
    members.addAll(List.of(type.getFields()));
    members.addAll(List.of(type.getDeclaredConstructors()));
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      Stream.<Member>concat(
              Stream.of(each.getDeclaredMethods()), Stream.of(each.getDeclaredFields()))
          .filter(member -> Modifier.isProtected(member.getModifiers()))
          .forEach(members::add);
    }
    members.removeIf(member -> !isVisible(member.getModifiers()));
    return members;
  }

  private static String signature(Member member) {
    String modifiers =
        (Modifier.isProtected(member.getModifiers()) ? "protected " : "")
            + (Modifier.isStatic(member.getModifiers()) ? "static " : "");
    if (member instanceof Field field) {
      return modifiers + name(field.getGenericType()) + " " + field.getName();
    }
    Executable code = (Executable) member;
    String head =
        code instanceof Method method
            ? name(method.getGenericReturnType()) + " " + method.getName()
            : "new";
    String checked =
        Stream.of(code.getExceptionTypes())
            .filter(each -> !RuntimeException.class.isAssignableFrom(each))
            .map(ApiSignatures::name)
            .sorted()
            .collect(joining(", "));
    return modifiers
        + typeParameters(code.getTypeParameters())
        + head
        + "("
        + names(code.getGenericParameterTypes(), ", ")
        + (code.isVarArgs() ? "...)" : ")")
        + (checked.isEmpty() ? "" : " throws " + checked);
  }

  /**
   * Returns a method's {@code abstract} or {@code final} modifier, or an empty string. These
   * modifiers affect subclasses but not callers.
   */
  private static String restriction(Member member) {
    int modifiers = member instanceof Method ? member.getModifiers() : 0;
    return Modifier.isAbstract(modifiers)
        ? "abstract "
        : Modifier.isFinal(modifiers) ? "final " : "";
  }

  private static String unrestricted(String line) {
    return RESTRICTION.matcher(line).replaceFirst("");
  }

  private static String typeParameters(TypeVariable<?>[] parameters) {
    if (parameters.length == 0) {
      return "";
    }
    return Arrays.stream(parameters)
        .map(each -> each.getName() + " extends " + names(each.getBounds(), " & "))
        .collect(joining(", ", "<", "> "))
        .replace(" extends Object", "");
  }

  private static String names(Type[] types, String separator) {
    return Stream.of(types).map(ApiSignatures::name).collect(joining(separator));
  }

  /** Shortens the name of a type, to keep the recorded files small. */
  private static String name(Type type) {
    return type.getTypeName().replaceAll("\\b(java\\.lang\\.|io\\.quorate\\.)", "");
  }

  private static boolean isQuorate(Class<?> type) {
    return type.getName().startsWith("io.quorate.");
  }

  private static boolean isAccessible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return isVisible(type.getModifiers()) && (outer == null || isAccessible(outer));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
