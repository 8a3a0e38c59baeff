// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.session.Nonce;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;

/**
 * A session as a caller holds it.
 *
 * <p>Session ids are log indexes, which are easy to guess, and replicas share no key with which
 * they could sign a token. Instead, the nonce of the session is a hash of its owner's names and a
 * secret in the token. Every replica has the nonce in its session table, and compares it with the
 * hash for the current caller. To use another session, a caller would have to invert the hash.
 *
 * <pre>
 * offset  bytes
 *      0      1  format version (1)
 *      1      8  group id
 *      9      8  session id
 *     17     16  secret
 *     33      8  hash of the owner's names and the bytes above
 * </pre>
 *
 * <p>The last field proves nothing. It only distinguishes a wrong token from an expired session.
 */
record SessionToken(GroupIdentity group, long session, ByteString secret) {
  private static final byte VERSION = 1;
  private static final int SECRET_AT = 17;
  private static final int HASH_AT = 33;
  private static final int BYTES = 41;
  private static final SecureRandom RANDOM = new SecureRandom();

  static ByteString newSecret() {
    byte[] secret = new byte[HASH_AT - SECRET_AT];
    RANDOM.nextBytes(secret);
    return ByteString.copyFrom(secret);
  }

  static Nonce nonce(ByteString secret, List<String> owner) {
    ByteBuffer hash = hash(secret.toByteArray(), owner);
    return new Nonce(hash.getLong(), hash.getLong());
  }

  ByteString encode(List<String> owner) {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.put(VERSION).putLong(group.value()).putLong(session).put(secret.toByteArray());
    return ByteString.copyFrom(out.putLong(hash(out.array(), owner).getLong()).array());
  }

  static SessionToken decode(ByteString bytes, List<String> caller) {
    ByteBuffer in = bytes.asReadOnlyByteBuffer();
    if (bytes.size() != BYTES || in.get() != VERSION) {
      throw Statuses.error(
          Status.INVALID_ARGUMENT, "the session is malformed. Pass the token from OpenSession");
    }
    var token =
        new SessionToken(
            new GroupIdentity(in.getLong()), in.getLong(), bytes.substring(SECRET_AT, HASH_AT));
    if (token.session < 1 || !token.encode(caller).equals(bytes)) {
      throw Statuses.error(
          Status.PERMISSION_DENIED,
          "the session belongs to another caller, or its token is damaged. Open your own session");
    }
    return token;
  }

  private static ByteBuffer hash(byte[] bytes, List<String> names) {
    Hasher hasher = Hashing.sha256().newHasher().putInt(bytes.length).putBytes(bytes);
    names.forEach(name -> hasher.putInt(name.length()).putUnencodedChars(name));
    return ByteBuffer.wrap(hasher.hash().asBytes());
  }
}
