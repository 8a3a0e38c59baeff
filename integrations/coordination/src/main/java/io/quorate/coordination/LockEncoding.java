// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Encodes lock commands for the gRPC service. Invalid fields cause an {@link
 * IllegalArgumentException}. This class is internal.
 *
 * @hidden
 */
public final class LockEncoding {
  /** The name of the state machine that applies these commands. */
  public static final String STATE_MACHINE = CoordinationStateMachine.NAME;

  private static final Pattern CLAIM = Pattern.compile("[0-9a-f]{32}");

  private LockEncoding() {}

  /** Encodes a request for a lock. A lease of 0 selects the default. */
  public static byte[] acquire(
      String lock, String claim, String owner, long leaseMillis, boolean waits) {
    Duration lease = leaseMillis == 0 ? LeaseTiming.DEFAULT : Duration.ofMillis(leaseMillis);
    checkName("owner", owner);
    return Command.CODEC.encode(new Command.Acquire(lock, idOf(lock, claim), owner, lease, waits));
  }

  /** Encodes a renewal. */
  public static byte[] renew(String lock, String claim) {
    return Command.CODEC.encode(new Command.Renew(lock, idOf(lock, claim)));
  }

  /** Encodes a release. */
  public static byte[] release(String lock, String claim) {
    return Command.CODEC.encode(new Command.Release(lock, idOf(lock, claim)));
  }

  /** Decodes the result of a request or renewal. */
  public static long token(byte[] result) {
    return CoordinationStateMachine.RESULTS.decode(result).number();
  }

  /** The id names the claim's timer, so it must differ if a caller uses one UUID for two locks. */
  private static UUID idOf(String lock, String claim) {
    checkName("lock", lock);
    String digits = claim.replace("-", "").toLowerCase(Locale.ROOT);
    if (!CLAIM.matcher(digits).matches()) {
      throw new IllegalArgumentException(
          "claim must be a UUID. Generate a random one, and use it until Release");
    }
    return UUID.nameUUIDFromBytes((digits + lock).getBytes(UTF_8));
  }

  private static void checkName(String field, String name) {
    try {
      Table.checkName(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(field + ": " + e.getMessage(), e);
    }
  }
}
