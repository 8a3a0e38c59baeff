// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.samples.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;

/**
 * A state machine that maps each held lock to the token of its lease. Tokens are log indexes, so a
 * later lease always has a higher token. A timer expires each lease.
 */
public final class LockService implements StateMachine {
  private final TreeMap<String, Long> tokens = new TreeMap<>();

  private static final class TokensByLock extends TreeMap<String, Long> {
    private static final long serialVersionUID = 1;
  }

  @Override
  public byte[] apply(byte[] bytes, ApplyContext context) {
    Command command = Json.read(bytes, Command.class);
    long holder = tokens.getOrDefault(command.lock(), 0L);
    return Json.write(
        switch (command) {
          case Command.Acquire acquire when holder == 0 -> {
            // An exception does not undo changes to the map, so the map changes last.
            long token = scheduleExpiry(acquire.lock(), context.index(), acquire.millis(), context);
            tokens.put(acquire.lock(), token);
            yield token;
          }
          case Command.Renew renew when holder == renew.token() ->
              scheduleExpiry(renew.lock(), holder, renew.millis(), context);
          case Command.Release release when holder == release.token() -> {
            tokens.remove(release.lock());
            var _ = context.cancel(release.lock());
            yield holder;
          }
          default -> 0L;
        });
  }

  private static long scheduleExpiry(String lock, long token, long millis, ApplyContext context) {
    context.schedule(
        lock, context.time().plusMillis(millis), Json.write(new Command.Release(lock, token)));
    return token;
  }

  /** Returns the current token of the named lock, or 0 if the lock is free. */
  @Override
  public byte[] query(byte[] lock) {
    return Json.write(tokens.getOrDefault(new String(lock, StandardCharsets.UTF_8), 0L));
  }

  @Override
  public SnapshotSource capture() {
    TreeMap<String, Long> captured = new TreeMap<>(tokens);
    return out -> Json.writeTo(out, captured);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    tokens.clear();
    tokens.putAll(Json.readFrom(in, TokensByLock.class));
  }
}
