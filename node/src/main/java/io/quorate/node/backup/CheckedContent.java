// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;

/**
 * Bytes of which length and sum are known: their end is reached only if all of them are right. For
 * one thread; does not close the stream below.
 *
 * <p>Every failure is an {@link UncheckedIOException}, so that whoever copies from here does not
 * take it for one of the place that it writes to.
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
  private boolean proved;

  /**
   * Reads from a stream.
   *
   * @param name of the backup, for people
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
        throw new DamagedBackup(name, "more follows the " + sizeBytes + " bytes of its content");
      }
      if (count < 0) {
        proveEnd();
      }
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads what is left, for whoever cannot make sense of the content: it may be damaged.
   *
   * @throws UncheckedIOException with a {@link DamagedBackup}, if it is
   */
  public void prove() {
    byte[] unused = new byte[1 << 16];
    while (read(unused, 0, unused.length) >= 0) {
      // Each part is added to the sum.
    }
  }

  private void proveEnd() throws DamagedBackup {
    if (done < sizeBytes) {
      throw new DamagedBackup(
          name,
          "it is cut off, " + done + " of the " + sizeBytes + " bytes of its content are there");
    }
    if (!proved && !MessageDigest.isEqual(digest.digest(), sha256)) {
      throw new DamagedBackup(name, "its content does not have the SHA-256 that was noted for it");
    }
    proved = true;
  }
}
