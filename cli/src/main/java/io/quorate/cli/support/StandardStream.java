// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.node.files.OwnerOnly;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;

/**
 * The standard output or standard error of this process. Files and pipes receive UTF-8 in every
 * locale, so that exports are lossless. A terminal receives its own character set, in which UTF-8
 * bytes could be control codes.
 */
public final class StandardStream extends PrintWriter {
  /** The kind of file that a stream writes to. */
  public enum Destination {
    TERMINAL,
    PIPE,
    FILE
  }

  // File types, as in stat(2).
  private static final int S_IFMT = 0xf000;
  private static final int S_IFIFO = 0x1000;
  private static final int S_IFCHR = 0x2000;

  private final Destination destination;
  private final Charset charset;
  private final boolean isStandardOutput;

  /** Wraps a stream. {@link #checkError} also covers direct writes to it, such as those of JMH. */
  public StandardStream(PrintStream stream, Destination destination) {
    super(stream, true, charsetOf(stream, destination));
    this.destination = destination;
    this.isStandardOutput = stream.equals(System.out);
    this.charset = charsetOf(stream, destination);
  }

  /**
   * Directs the output of all commands to the current {@link System#out} and {@link System#err}.
   */
  public static CommandLine attach(CommandLine root) {
    return root.setOut(new StandardStream(System.out, detect("/dev/fd/1")))
        .setErr(new StandardStream(System.err, detect("/dev/fd/2")));
  }

  static Destination destinationOf(PrintWriter writer) {
    return writer instanceof StandardStream stream ? stream.destination : Destination.FILE;
  }

  /** Hides an export from other users, if the shell has created an empty file for it. */
  public static void restrictNewFile(PrintWriter out) {
    File file = new File("/dev/fd/1");
    if (out instanceof StandardStream stream
        && stream.isStandardOutput
        && file.isFile()
        && file.length() == 0) {
      OwnerOnly.restrict(file.toPath());
    }
  }

  private static Charset charsetOf(PrintStream stream, Destination destination) {
    return destination == Destination.TERMINAL ? stream.charset() : StandardCharsets.UTF_8;
  }

  private static Destination detect(String descriptor) {
    try {
      return switch ((int) Files.getAttribute(Path.of(descriptor), "unix:mode") & S_IFMT) {
        case S_IFCHR -> Destination.TERMINAL;
        case S_IFIFO -> Destination.PIPE;
        default -> Destination.FILE;
      };
    } catch (IOException | UnsupportedOperationException e) {
      return Destination.FILE;
    }
  }

  @Override
  public void write(String text, int offset, int length) {
    String part = text.substring(offset, offset + length);
    if (!charset.equals(StandardCharsets.UTF_8)) {
      var encoder = charset.newEncoder();
      part = FormatUtils.escape(part, each -> !encoder.canEncode(Character.toString(each)));
    }
    super.write(part, 0, part.length());
  }
}
