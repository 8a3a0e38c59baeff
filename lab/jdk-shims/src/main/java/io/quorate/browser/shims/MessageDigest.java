// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** A replacement for the JDK's {@code MessageDigest} that supports SHA-256 and MD5. */
public abstract class MessageDigest {
  private static final int BLOCK = 64;

  private final byte[] block = new byte[BLOCK];
  private long length;

  MessageDigest() {}

  /** Returns a new digest for the given algorithm. */
  public static MessageDigest getInstance(String algorithm) throws NoSuchAlgorithmException {
    return switch (algorithm) {
      case "SHA-256" -> new Sha256();
      case "MD5" -> new Md5();
      default -> throw new NoSuchAlgorithmException(algorithm);
    };
  }

  /** Updates the digest with one byte. */
  public void update(byte value) {
    block[(int) (length++ % BLOCK)] = value;
    if (length % BLOCK == 0) {
      compress(block, 0);
    }
  }

  /** Updates the digest with the whole array. */
  public void update(byte[] bytes) {
    update(bytes, 0, bytes.length);
  }

  /** Updates the digest with a range of the array. */
  public void update(byte[] bytes, int offset, int count) {
    int at = offset;
    int end = offset + count;
    while (at < end) {
      int filled = (int) (length % BLOCK);
      if (filled == 0 && end - at >= BLOCK) {
        compress(bytes, at);
        length += BLOCK;
        at += BLOCK;
        continue;
      }
      int taken = Math.min(BLOCK - filled, end - at);
      System.arraycopy(bytes, at, block, filled, taken);
      length += taken;
      at += taken;
      if (filled + taken == BLOCK) {
        compress(block, 0);
      }
    }
  }

  /** Updates the digest with the buffer's remaining bytes. */
  public void update(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    update(bytes);
  }

  /** Updates the digest with the array, then returns the hash. */
  public byte[] digest(byte[] bytes) {
    update(bytes);
    return digest();
  }

  /** Returns the hash and resets the digest. */
  public byte[] digest() {
    long bits = length * 8;
    update((byte) 0x80);
    while (length % BLOCK != BLOCK - 8) {
      update((byte) 0);
    }
    for (int i = 0; i < 8; i++) {
      update((byte) (bits >>> 8 * (isBigEndian() ? 7 - i : i)));
    }
    int[] words = stateWords();
    byte[] digest = new byte[4 * words.length];
    for (int i = 0; i < digest.length; i++) {
      digest[i] = (byte) (words[i / 4] >>> 8 * (isBigEndian() ? 3 - i % 4 : i % 4));
    }
    reset();
    return digest;
  }

  /** Resets the digest to its initial state. */
  public void reset() {
    length = 0;
    resetState();
  }

  abstract boolean isBigEndian();

  abstract int[] stateWords();

  abstract void resetState();

  abstract void compress(byte[] bytes, int offset);

  private static int readIntBigEndian(byte[] bytes, int at) {
    return bytes[at] << 24
        | (bytes[at + 1] & 0xff) << 16
        | (bytes[at + 2] & 0xff) << 8
        | bytes[at + 3] & 0xff;
  }

  /** SHA-256, as specified in FIPS 180-4. */
  private static final class Sha256 extends MessageDigest {
    private static final int[] INITIAL_STATE = {
      0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19
    };
    private static final int[] ROUND_CONSTANTS = {
      0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4,
          0xab1c5ed5,
      0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7,
          0xc19bf174,
      0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc,
          0x76f988da,
      0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351,
          0x14292967,
      0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e,
          0x92722c85,
      0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585,
          0x106aa070,
      0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f,
          0x682e6ff3,
      0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2
    };

    private final int[] state = INITIAL_STATE.clone();
    private final int[] schedule = new int[64];

    @Override
    boolean isBigEndian() {
      return true;
    }

    @Override
    int[] stateWords() {
      return state;
    }

    @Override
    void resetState() {
      System.arraycopy(INITIAL_STATE, 0, state, 0, INITIAL_STATE.length);
    }

    @Override
    void compress(byte[] bytes, int offset) {
      int[] w = schedule;
      for (int i = 0; i < 16; i++) {
        w[i] = readIntBigEndian(bytes, offset + 4 * i);
      }
      for (int i = 16; i < 64; i++) {
        int x = w[i - 15];
        int y = w[i - 2];
        int small = Integer.rotateRight(x, 7) ^ Integer.rotateRight(x, 18) ^ x >>> 3;
        int large = Integer.rotateRight(y, 17) ^ Integer.rotateRight(y, 19) ^ y >>> 10;
        w[i] = w[i - 16] + small + w[i - 7] + large;
      }
      int a = state[0];
      int b = state[1];
      int c = state[2];
      int d = state[3];
      int e = state[4];
      int f = state[5];
      int g = state[6];
      int h = state[7];
      for (int i = 0; i < 64; i++) {
        int mixed = Integer.rotateRight(e, 6) ^ Integer.rotateRight(e, 11);
        int first =
            h + (mixed ^ Integer.rotateRight(e, 25)) + (e & f ^ ~e & g) + ROUND_CONSTANTS[i] + w[i];
        int turned = Integer.rotateRight(a, 2) ^ Integer.rotateRight(a, 13);
        int second = (turned ^ Integer.rotateRight(a, 22)) + (a & b ^ a & c ^ b & c);
        h = g;
        g = f;
        f = e;
        e = d + first;
        d = c;
        c = b;
        b = a;
        a = first + second;
      }
      int[] added = {a, b, c, d, e, f, g, h};
      for (int i = 0; i < 8; i++) {
        state[i] += added[i];
      }
    }
  }

  /** MD5, as specified in RFC 1321. */
  private static final class Md5 extends MessageDigest {
    private static final int[] INITIAL_STATE = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};
    private static final int[] SHIFTS = {7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21};
    private static final int[] SINES = new int[64];

    static {
      for (int i = 0; i < SINES.length; i++) {
        SINES[i] = (int) (long) (Math.abs(Math.sin(i + 1.0)) * 0x1p32);
      }
    }

    private final int[] state = INITIAL_STATE.clone();

    @Override
    boolean isBigEndian() {
      return false;
    }

    @Override
    int[] stateWords() {
      return state;
    }

    @Override
    void resetState() {
      System.arraycopy(INITIAL_STATE, 0, state, 0, INITIAL_STATE.length);
    }

    @Override
    void compress(byte[] bytes, int offset) {
      int a = state[0];
      int b = state[1];
      int c = state[2];
      int d = state[3];
      for (int i = 0; i < 64; i++) {
        int mixed;
        int word;
        switch (i / 16) {
          case 0 -> {
            mixed = b & c | ~b & d;
            word = i;
          }
          case 1 -> {
            mixed = d & b | ~d & c;
            word = 5 * i + 1;
          }
          case 2 -> {
            mixed = b ^ c ^ d;
            word = 3 * i + 5;
          }
          default -> {
            mixed = c ^ (b | ~d);
            word = 7 * i;
          }
        }
        int read = Integer.reverseBytes(readIntBigEndian(bytes, offset + 4 * (word % 16)));
        int sum = a + mixed + SINES[i] + read;
        a = d;
        d = c;
        c = b;
        b += Integer.rotateLeft(sum, SHIFTS[i / 16 * 4 + i % 4]);
      }
      state[0] += a;
      state[1] += b;
      state[2] += c;
      state[3] += d;
    }
  }

  /** Returns true if the two digests are equal. */
  public static boolean isEqual(byte[] one, byte[] other) {
    return Arrays.equals(one, other);
  }
}
