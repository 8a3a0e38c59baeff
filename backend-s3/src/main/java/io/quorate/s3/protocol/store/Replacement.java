// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.Root;
import io.quorate.s3.protocol.log.HardState;

/**
 * One logical compare-and-set of the root. All attempts carry the same bytes. After an error, the
 * outcome is determined by reading the root, never from the error itself.
 *
 * <p>Rule: Give each root a new nonce. Rule: Read back what is unclear.
 */
public final class Replacement {

  /** Receives the outcome of the replacement. */
  public interface Author {
    /** Called when the replacement has succeeded and is the latest known root. */
    void onReplaced(Now now, Effects out);

    /** Called when the replacement can no longer succeed, or has already been overwritten. */
    void onDefeated(Now now, Effects out);
  }

  private final Site site;
  private final RootView view;
  private final RootReader reader;
  private final Requests requests;
  private final Agenda agenda;
  private final Root basis;
  private final String etag;
  private final Root next;
  private final byte[] bytes;
  private final Author author;
  private int attempts;
  private boolean ended;

  /**
   * Prepares a replacement of {@code basis}.
   *
   * @param etag the ETag of {@code basis}
   * @param next the new root, which must have a fresh nonce
   */
  public Replacement(Store store, Root basis, String etag, Root next, Author author) {
    this.site = store.site();
    this.view = store.view();
    this.reader = store.reader();
    this.requests = store.requests();
    this.agenda = store.agenda();
    this.basis = basis;
    this.etag = etag;
    this.next = next;
    this.bytes = next.bytes();
    this.author = author;
  }

  /** Returns true if {@code root} is the root that this replacement writes. */
  public boolean makes(Root root) {
    return root.sameAs(next);
  }

  /** Stops retrying and ignores any outstanding response. */
  public void abandon() {
    ended = true;
  }

  /** Sends one attempt to replace the root. */
  public void send(Now now, Effects out) {
    if (ended) {
      return;
    }
    attempts++;
    HardState atSend = view.floor();
    requests.attempt(
        new ObjectRequest.Replace(site.keys().root(), bytes, etag),
        attempts,
        (result, sentNanos, then, effects) -> {
          if (ended) {
            return;
          }
          if (result instanceof ObjectResult.Stored stored) {
            view.accept(next, stored.etag(), atSend);
            judge(then, effects);
          } else {
            // A 412 may be caused by our own earlier attempt. After any other error, the write may
            // still be executed.
            reader.ask((sent, later, more) -> judge(later, more), then, effects);
          }
        },
        now,
        out);
  }

  private void judge(Now now, Effects out) {
    if (ended) {
      return;
    }
    if (view.isCurrent(basis)) {
      agenda.at(now.monotonicNanos() + requests.backoffNanos(attempts), this::send);
      return;
    }
    ended = true;
    if (view.isCurrent(next)) {
      author.onReplaced(now, out);
    } else {
      author.onDefeated(now, out);
    }
  }
}
