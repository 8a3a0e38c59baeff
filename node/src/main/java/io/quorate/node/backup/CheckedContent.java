// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;

/**
 * A stream that verifies the length and SHA-256 of its content before it reports end of stream. It
 * is not thread-safe and does not close the underlying stream.
 *
 * <p>All failures are thrown as {@link UncheckedIOException}, so that a caller that copies the
 * stream can distinguish read failures from write failures.
 *
 * @hidden
 */
public final class CheckedContent extends InputStream {
  private final String name;
  private final InputStream in;
  private final long sizeBytes;
  private final byte[] sha256;
  private final BackupProgress progress;
  private final MessageDigest digest = Checksums.sha256();
  private long done;
  private boolean verified;

  /**
   * Wraps a stream.
   *
   * @param name the name of the backup, for error messages
   */
  public CheckedContent(
      String name, InputStream in, long sizeBytes, byte[] sha256, BackupProgress progress) {
    this.name = name;
    this.in = in;
    this.sizeBytes = sizeBytes;
    this.sha256 = sha256.clone();
    this.progress = progress;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    try {
      int count = in.read(bytes, offset, length);
      if (count >= 0) {
        digest.update(bytes, offset, count);
        done += count;
        progress.at(done, sizeBytes);
      }
      if (done > sizeBytes) {
        throw new DamagedBackup(
            name, "the content is longer than the expected " + sizeBytes + " bytes");
      }
      if (count < 0) {
        verifyEnd();
      }
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads and verifies the remaining content, to check whether corruption caused a parse error.
   *
   * @throws UncheckedIOException wrapping a {@link DamagedBackup}, if the content is corrupt
   */
  public void prove() {
    byte[] unused = new byte[1 << 16];
    while (read(unused, 0, unused.length) >= 0) {
      // Discard the data. It is read only to update the digest.
    }
  }

  private void verifyEnd() throws DamagedBackup {
    if (done < sizeBytes) {
      throw new DamagedBackup(
          name,
          "the content is truncated: only " + done + " of the " + sizeBytes + " bytes are present");
    }
    if (!verified && !MessageDigest.isEqual(digest.digest(), sha256)) {
      throw new DamagedBackup(name, "the SHA-256 of the content does not match the manifest");
    }
    verified = true;
  }
}
