// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import java.util.List;

/**
 * Original and modified versions of several types, used to test the compatibility check in {@link
 * ApiSignatures}.
 */
public final class SignatureFixtures {
  private SignatureFixtures() {}

  public interface Store {
    List<String> keys();

    int size();

    default void flush() {}
  }

  /** Changes a type argument, removes a method, and inherits a new abstract one. */
  public interface BrokenStore extends Runnable {
    List<Long> keys();

    int size();
  }

  public interface CompatibleStore extends Store {
    @Override
    default int size() {
      return keys().size();
    }

    default void clear() {}
  }

  public static class Options implements Cloneable {
    protected int limit;
  }

  public static final class BrokenOptions {
    private BrokenOptions() {}
  }

  public record Range(int from, int to) {}

  public record ExtendedRange(int from, int to, int step) {
    public ExtendedRange(int from, int to) {
      this(from, to, 1);
    }
  }

  public record ReorderedRange(int to, int from) {}

  /**
   * A type whose signatures reference each of the types below in a different way, except for {@link
   * Unreached}.
   */
  public abstract static class Root {
    public abstract List<? extends Element[]> elements();

    public abstract <T extends Bound> void accept(T value);

    abstract Unreached internal();
  }

  public interface Element extends Parent {
    Root root();
  }

  public interface Parent {}

  public sealed interface Bound {}

  public record Case() implements Bound {}

  public interface Unreached {}
}
