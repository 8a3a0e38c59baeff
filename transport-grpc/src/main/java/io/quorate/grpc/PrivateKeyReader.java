// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads PEM private keys in PKCS #8, PKCS #1 (RSA) and SEC 1 (EC) format. The JDK and Netty read
 * only PKCS #8, which wraps either of the other two together with an algorithm identifier.
 */
final class PrivateKeyReader {
  private static final Pattern KEY = Pattern.compile("-BEGIN [A-Z0-9 ]*PRIVATE KEY-+([^-]+)-+END");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final int LONG_FORM = 0x80;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private PrivateKeyReader() {}

  /**
   * Parses the first private key in a file.
   *
   * @param publicKey the certificate's key, which determines the algorithm and the curve
   * @throws IllegalArgumentException if there is no readable key for that algorithm
   */
  static PrivateKey parse(byte[] pem, PublicKey publicKey) {
    String text = new String(pem, StandardCharsets.ISO_8859_1);
    if (text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")) {
      throw new IllegalArgumentException(
          "is encrypted. Decrypt it with 'openssl pkey -in FILE -out NEW_FILE'");
    }
    Matcher key = KEY.matcher(text);
    if (!key.find()) {
      throw new IllegalArgumentException("contains no valid private key. Use a complete PEM file");
    }
    try {
      return decode(Base64.getMimeDecoder().decode(key.group(1)), publicKey);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "contains no valid %s private key. Use the key for which the certificate was issued"
              .formatted(publicKey.getAlgorithm()),
          e);
    }
  }

  /**
   * Decodes a private key. The format is detected from the content, because some tools write the
   * wrong PEM label.
   */
  private static PrivateKey decode(byte[] key, PublicKey publicKey)
      throws GeneralSecurityException {
    KeyFactory factory = KeyFactory.getInstance(publicKey.getAlgorithm());
    try {
      return factory.generatePrivate(new PKCS8EncodedKeySpec(key));
    } catch (InvalidKeySpecException notPkcs8) {
      byte[] wrapped =
          encodeDer(
              SEQUENCE, VERSION_0, algorithmIdentifier(publicKey), encodeDer(OCTET_STRING, key));
      return factory.generatePrivate(new PKCS8EncodedKeySpec(wrapped));
    }
  }

  /** Returns the first element of the key's {@code SubjectPublicKeyInfo} sequence. */
  private static byte[] algorithmIdentifier(PublicKey key) {
    byte[] info = key.getEncoded();
    ByteBuffer in = ByteBuffer.wrap(info);
    readHeader(in);
    int start = in.position();
    int length = readHeader(in);
    return Arrays.copyOfRange(info, start, in.position() + length);
  }

  /** Reads the tag and length of a DER element, and returns the length. */
  private static int readHeader(ByteBuffer in) {
    in.get();
    int first = Byte.toUnsignedInt(in.get());
    if (first < LONG_FORM) {
      return first;
    }
    byte[] length = new byte[first - LONG_FORM];
    in.get(length);
    return new BigInteger(1, length).intValue();
  }

  /** Encodes a DER element whose content is the concatenation of the parts. */
  private static byte[] encodeDer(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length | 1) / Byte.SIZE;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length >= LONG_FORM) {
      out.write(LONG_FORM + lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(length >>> (i * Byte.SIZE));
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  /** Returns true if the private key matches the public key. */
  static boolean matches(PrivateKey key, PublicKey publicKey) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
          default -> "";
        };
    if (algorithm.isEmpty()) {
      return true; // For other algorithms, a mismatch is detected during the first TLS handshake.
    }
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update((byte) 0);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // The keys have different curves or lengths.
    }
  }
}
