// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An inclusive range of bytes in an object. */
record ByteRange(long first, long last) {
  private static final Pattern PATTERN = Pattern.compile("bytes=(\\d{0,18})-(\\d{0,18})");

  long count() {
    return last - first + 1;
  }

  InputStream open(ObjectContent content) throws IOException {
    return content.open(first, count());
  }

  /** Parses {@code bytes=first-last}, {@code bytes=first-} or {@code bytes=-count}. */
  static ByteRange ofRead(String header, long size) throws S3ErrorException {
    Matcher ends = PATTERN.matcher(header);
    if (!ends.matches() || ends.group(1).isEmpty() && ends.group(2).isEmpty()) {
      throw S3ErrorException.notImplemented("the range " + header);
    }
    ByteRange range;
    if (ends.group(1).isEmpty()) {
      range = new ByteRange(Math.max(0, size - Long.parseLong(ends.group(2))), size - 1);
    } else {
      long last = ends.group(2).isEmpty() ? size : Long.parseLong(ends.group(2));
      range = new ByteRange(Long.parseLong(ends.group(1)), Math.min(last, size - 1));
    }
    if (range.count() <= 0) {
      throw new S3ErrorException(416, "InvalidRange", "The requested range is not satisfiable");
    }
    return range;
  }

  /** Returns the range of an uploaded part. An object written by a single PUT has one part. */
  static ByteRange ofPart(String number, StoredObject object) throws S3ErrorException {
    List<Long> parts = object.parts().isEmpty() ? List.of(object.content().size()) : object.parts();
    if (!number.matches("[1-9]\\d{0,4}") || Integer.parseInt(number) > parts.size()) {
      throw new S3ErrorException(
          400,
          "InvalidPart",
          "the part number must be between 1 and %s, was %s".formatted(parts.size(), number));
    }
    long first = 0;
    for (long size : parts.subList(0, Integer.parseInt(number) - 1)) {
      first += size;
    }
    return new ByteRange(first, first + parts.get(Integer.parseInt(number) - 1) - 1);
  }

  /** Parses the source range of a copy, which must lie entirely within the object. */
  static ByteRange ofCopy(String header, long size) throws S3ErrorException {
    Matcher ends = PATTERN.matcher(header);
    if (!ends.matches() || ends.group(1).isEmpty() || ends.group(2).isEmpty()) {
      throw S3ErrorException.invalidArgument(
          "x-amz-copy-source-range must have the form bytes=first-last, was " + header);
    }
    ByteRange range = new ByteRange(Long.parseLong(ends.group(1)), Long.parseLong(ends.group(2)));
    if (range.last >= size || range.count() <= 0) {
      throw new S3ErrorException(
          416, "InvalidRange", "invalid range for a source object of %s bytes".formatted(size));
    }
    return range;
  }
}
