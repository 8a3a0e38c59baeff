// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.sun.net.httpserver.Headers;
import io.quorate.core.log.Checksums;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** Reads request bodies, decodes chunked encoding, and verifies lengths and checksums. */
final class RequestBodyReader {
  private static final String CHECKSUM = "x-amz-checksum-";
  private static final String SHA256 = "x-amz-content-sha256";
  private static final int SHA256_HEX_LENGTH = 64;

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
    ChecksumInputStream summed =
        new ChecksumInputStream(chunks == null ? sent : chunks, declaredChecksums(headers));
    UploadedContent body = UploadedContent.from(summed, storage);
    boolean valid = false;
    try {
      requireLength(headers.getFirst("Content-Length"), sent.count);
      requireLength(headers.getFirst("x-amz-decoded-content-length"), body.content().size());
      String md5 = headers.getFirst("Content-MD5");
      if (md5 != null) {
        requireEqual("BadDigest", md5, body.md5());
      }
      for (Map.Entry<String, BodyChecksum> sum : summed.checksums.entrySet()) {
        String name = sum.getKey();
        String expected = headers.getFirst(name);
        if (expected == null && chunks != null) {
          expected = chunks.trailers.get(name);
        }
        if (expected != null) {
          requireEqual(
              name.equals(SHA256) ? "XAmzContentSHA256Mismatch" : "BadDigest",
              expected,
              sum.getValue().value());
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

  /** Computes checksums of the bytes read. */
  private static final class ChecksumInputStream extends FilterInputStream {
    private final Map<String, BodyChecksum> checksums;

    ChecksumInputStream(InputStream in, Map<String, BodyChecksum> checksums) {
      super(in);
      this.checksums = checksums;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int read = super.read(bytes, offset, length);
      for (BodyChecksum sum : checksums.values()) {
        sum.update(bytes, offset, Math.max(0, read));
      }
      return read;
    }
  }

  private interface BodyChecksum {
    void update(byte[] bytes, int offset, int length);

    /** Returns the checksum in the format used in HTTP headers. */
    String value();
  }

  /**
   * Returns the checksums declared in the headers or trailers, keyed by header name. Algorithms
   * that the JDK does not support are omitted.
   */
  private static Map<String, BodyChecksum> declaredChecksums(Headers headers) {
    Map<String, BodyChecksum> checksums = new TreeMap<>();
    String sha256 = headers.getFirst(SHA256);
    if (sha256 != null && sha256.length() == SHA256_HEX_LENGTH) {
      checksums.put(SHA256, digest("SHA-256", true));
    }
    for (String header : headers.keySet()) {
      add(header, checksums);
    }
    String trailers = headers.getFirst("x-amz-trailer");
    for (String trailer : trailers == null ? new String[0] : trailers.split(",")) {
      add(trailer.trim(), checksums);
    }
    return checksums;
  }

  private static void add(String header, Map<String, BodyChecksum> checksums) {
    String name = header.toLowerCase(Locale.ROOT);
    if (!name.startsWith(CHECKSUM)) {
      return;
    }
    BodyChecksum sum =
        switch (name.substring(CHECKSUM.length())) {
          case "crc32" -> checksum(new CRC32());
          case "crc32c" -> checksum(new CRC32C());
          case "sha1" -> digest("SHA-1", false);
          case "sha256" -> digest("SHA-256", false);
          default -> null;
        };
    if (sum != null) {
      checksums.put(name, sum);
    }
  }

  private static BodyChecksum checksum(Checksum checksum) {
    return new BodyChecksum() {
      @Override
      public void update(byte[] bytes, int offset, int length) {
        checksum.update(bytes, offset, length);
      }

      @Override
      public String value() {
        byte[] value = ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array();
        return Base64.getEncoder().encodeToString(value);
      }
    };
  }

  private static BodyChecksum digest(String algorithm, boolean hex) {
    MessageDigest digest = Checksums.digest(algorithm);
    return new BodyChecksum() {
      @Override
      public void update(byte[] bytes, int offset, int length) {
        digest.update(bytes, offset, length);
      }

      @Override
      public String value() {
        byte[] value = digest.digest();
        return hex ? HexFormat.of().formatHex(value) : Base64.getEncoder().encodeToString(value);
      }
    };
  }
}
