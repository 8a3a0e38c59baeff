// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.claim;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.Root;
import io.quorate.s3.protocol.store.Agenda;
import io.quorate.s3.protocol.store.Requests;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.RootView;
import io.quorate.s3.protocol.store.Site;
import io.quorate.s3.protocol.store.Store;

/**
 * Bootstraps a group under an empty prefix. All attempts carry the same bytes. The replica whose
 * root is stored becomes the first leader.
 */
public final class Founding {

  private final Site site;
  private final RootView view;
  private final RootReader reader;
  private final Requests requests;
  private final Agenda agenda;
  private final Agenda.Action founded;
  private final Root root;
  private int attempts;
  private boolean ended;

  /**
   * Generates the first root of a new group.
   *
   * @param founded called once the view has a root, created by this or another replica
   */
  public Founding(Store store, Agenda.Action founded, Now now) {
    this.site = store.site();
    this.view = store.view();
    this.reader = store.reader();
    this.requests = store.requests();
    this.agenda = store.agenda();
    this.founded = founded;
    this.root =
        Root.first(
            site.group(),
            site.draw(),
            site.draw(),
            site.asLeader(),
            site.config().reads().lease().toMillis(),
            now.wallNanos());
  }

  /** Sends one attempt to create the root. */
  public void send(Now now, Effects out) {
    attempts++;
    requests.attempt(
        new ObjectRequest.Create(site.keys().root(), root.bytes()),
        attempts,
        (result, sentNanos, then, effects) -> onAnswer(result, then, effects),
        now,
        out);
  }

  private void onAnswer(ObjectResult result, Now now, Effects out) {
    if (ended) {
      return;
    }
    if (result instanceof ObjectResult.Stored stored) {
      view.accept(root, stored.etag(), view.floor());
      end(now, out);
      return;
    }
    reader.ask((sentNanos, then, effects) -> onRead(then, effects), now, out);
  }

  private void onRead(Now now, Effects out) {
    if (ended) {
      return;
    }
    if (view.root() != null) {
      end(now, out);
    } else {
      agenda.at(now.monotonicNanos() + requests.backoffNanos(attempts), this::send);
    }
  }

  private void end(Now now, Effects out) {
    ended = true;
    founded.run(now, out);
  }
}
