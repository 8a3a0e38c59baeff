// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.google.common.primitives.Ints;
import com.sun.net.httpserver.Headers;
import io.quorate.core.log.Checksums;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** Reads request bodies, decodes chunked encoding, and verifies lengths and checksums. */
final class RequestBodyReader {
  private static final String CHECKSUM = "x-amz-checksum-";
  private static final String SHA256 = "x-amz-content-sha256";
  private static final int SHA256_HEX_LENGTH = 64;
  private static final Base64.Encoder BASE64 = Base64.getEncoder();

  private RequestBodyReader() {}

  /**
   * Reads a body.
   *
   * @throws EOFException if the connection closes before the body is complete
   * @throws S3ErrorException if the body does not match its headers
   */
  static UploadedContent read(Headers headers, InputStream in, ContentStorage storage)
      throws IOException, S3ErrorException {
    CountingInputStream sent = new CountingInputStream(in);
    String sha256 = headers.getFirst(SHA256);
    ChunkedInputStream chunks =
        sha256 != null && sha256.startsWith("STREAMING-") ? new ChunkedInputStream(sent) : null;
    var checksums = new DeclaredChecksums(chunks == null ? sent : chunks, headers);
    UploadedContent body = UploadedContent.from(checksums.in, storage);
    boolean valid = false;
    try {
      requireLength(headers.getFirst("Content-Length"), sent.count);
      requireLength(headers.getFirst("x-amz-decoded-content-length"), body.content().size());
      String md5 = headers.getFirst("Content-MD5");
      if (md5 != null) {
        requireEqual("BadDigest", md5, body.md5());
      }
      for (Map.Entry<String, Supplier<String>> sum : checksums.values.entrySet()) {
        String name = sum.getKey();
        String expected = headers.getFirst(name);
        if (expected == null && chunks != null) {
          expected = chunks.trailers.get(name);
        }
        if (expected != null) {
          requireEqual(
              name.equals(SHA256) ? "XAmzContentSHA256Mismatch" : "BadDigest",
              expected,
              sum.getValue().get());
        }
      }
      valid = true;
      return body;
    } finally {
      if (!valid) {
        body.content().discard();
      }
    }
  }

  private static void requireLength(@Nullable String length, long actual) throws EOFException {
    if (length != null && Long.parseLong(length.trim()) != actual) {
      throw new EOFException(
          "the request body has %s bytes, expected %s".formatted(actual, length));
    }
  }

  private static void requireEqual(String code, String expected, String actual)
      throws S3ErrorException {
    if (!expected.equals(actual)) {
      throw new S3ErrorException(
          400, code, "checksum mismatch: expected %s, computed %s".formatted(expected, actual));
    }
  }

  /** Counts bytes read. Reports connection errors as EOF, to distinguish them from disk errors. */
  private static final class CountingInputStream extends FilterInputStream {
    private long count;

    CountingInputStream(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws EOFException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws EOFException {
      try {
        int read = super.read(bytes, offset, length);
        count += Math.max(0, read);
        return read;
      } catch (IOException e) {
        throw new EOFException("the connection was closed: " + e.getMessage());
      }
    }
  }

  /**
   * Decodes the {@code aws-chunked} format: {@code size;chunk-signature=… CRLF bytes CRLF … 0 CRLF
   * trailers CRLF}.
   */
  private static final class ChunkedInputStream extends InputStream {
    private final InputStream in;
    private final Map<String, String> trailers = new TreeMap<>();
    private long remaining;
    private boolean ended;

    ChunkedInputStream(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (remaining == 0 && !ended) {
        readChunkHeader();
      }
      if (ended) {
        return -1;
      }
      int read = in.read(bytes, offset, (int) Math.min(length, remaining));
      if (read < 0) {
        throw new EOFException("the request body ended in the middle of a chunk");
      }
      remaining -= read;
      if (remaining == 0 && !readLine().isEmpty()) {
        throw new EOFException("a chunk is longer than its declared size");
      }
      return read;
    }

    private void readChunkHeader() throws IOException {
      String head = readLine();
      try {
        remaining = Long.parseLong(head.split(";", 2)[0].trim(), 16);
      } catch (NumberFormatException e) {
        throw new EOFException("invalid chunk header: " + head);
      }
      if (remaining > 0) {
        return;
      }
      ended = true;
      for (String line = readLine(); !line.isEmpty(); line = readLine()) {
        String[] pair = line.split(":", 2);
        trailers.put(
            pair[0].trim().toLowerCase(Locale.ROOT), pair.length < 2 ? "" : pair[1].trim());
      }
    }

    /** Returns the next line, or an empty string at the end of the stream. */
    private String readLine() throws IOException {
      StringBuilder line = new StringBuilder();
      for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
        if (b != '\r') {
          line.append((char) b);
        }
      }
      return line.toString();
    }
  }

  /** Wraps a stream once for each declared checksum whose algorithm the JDK supports. */
  private static final class DeclaredChecksums {
    /**
     * The checksums by header name, in the format of that header. Valid at the end of the stream.
     */
    private final Map<String, Supplier<String>> values = new TreeMap<>();

    private InputStream in;

    DeclaredChecksums(InputStream in, Headers headers) {
      this.in = in;
      String sha256 = headers.getFirst(SHA256);
      if (sha256 != null && sha256.length() == SHA256_HEX_LENGTH) {
        addDigest(SHA256, "SHA-256", HexFormat.of()::formatHex);
      }
      headers.keySet().forEach(this::add);
      String trailers = headers.getFirst("x-amz-trailer");
      for (String trailer : trailers == null ? new String[0] : trailers.split(",")) {
        add(trailer.trim());
      }
    }

    private void add(String header) {
      String name = header.toLowerCase(Locale.ROOT);
      if (values.containsKey(name)) {
        return; // A client that repeats a name must not make the chain of streams longer.
      }
      switch (name) {
        case CHECKSUM + "crc32" -> addCrc(name, new CRC32());
        case CHECKSUM + "crc32c" -> addCrc(name, new CRC32C());
        case CHECKSUM + "sha1" -> addDigest(name, "SHA-1", BASE64::encodeToString);
        case CHECKSUM + "sha256" -> addDigest(name, "SHA-256", BASE64::encodeToString);
        default -> {}
      }
    }

    private void addCrc(String name, Checksum crc) {
      in = new CheckedInputStream(in, crc);
      values.put(name, () -> BASE64.encodeToString(Ints.toByteArray((int) crc.getValue())));
    }

    private void addDigest(String name, String algorithm, Function<byte[], String> format) {
      MessageDigest digest = Checksums.digest(algorithm);
      in = new DigestInputStream(in, digest);
      values.put(name, () -> format.apply(digest.digest()));
    }
  }
}
