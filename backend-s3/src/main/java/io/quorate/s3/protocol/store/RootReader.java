// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObject;
import io.quorate.s3.layout.Root;
import io.quorate.s3.protocol.log.HardState;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the root on behalf of all callers. At most one logical read is in progress, and callers
 * that arrive meanwhile share the next one. A caller is only ever served by a read that was sent
 * after its call.
 *
 * <p>Reads are retried until they succeed. While the bucket is unreachable all callers wait, which
 * is the only safe option.
 */
public final class RootReader {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** A caller waiting for the current root. */
  public interface Asker {
    /**
     * Called when the read has completed. The {@link RootView} holds the root, if one exists.
     *
     * @param sentNanos when the read was sent; the root was current at some instant after that
     */
    void onRoot(long sentNanos, Now now, Effects out);
  }

  /** A listener for root changes. */
  public interface Watcher {
    /** Called when a newer root has been read, before any waiting caller is notified. */
    void onNewRoot(Now now, Effects out);
  }

  private final Site site;
  private final RootView view;
  private final Requests requests;
  private final Agenda agenda;
  private final Watcher watcher;
  private List<Asker> queued = new ArrayList<>();
  private List<Asker> flying = new ArrayList<>();
  private final Doubt doubt = new Doubt();
  private boolean underWay;
  private long sends;
  private long firstSend;
  private int failures;
  private int silences;
  private long failingSinceNanos = Long.MAX_VALUE;
  private long answeredNanos = NEVER;

  /** Creates an idle reader. */
  public RootReader(Site site, RootView view, Requests requests, Agenda agenda, Watcher watcher) {
    this.site = site;
    this.view = view;
    this.requests = requests;
    this.agenda = agenda;
    this.watcher = watcher;
  }

  /** Returns when reads started failing, or {@link Long#MAX_VALUE} if they are succeeding. */
  public long failingSinceNanos() {
    return failingSinceNanos;
  }

  /** Returns the send time of the last successful read. */
  public long answeredNanos() {
    return answeredNanos;
  }

  /** Requests a read of the root that starts no earlier than this call. */
  public void ask(Asker asker, Now now, Effects out) {
    queued.add(asker);
    if (!underWay) {
      begin(now, out);
    }
  }

  private void begin(Now now, Effects out) {
    List<Asker> empty = flying;
    flying = queued;
    queued = empty;
    underWay = true;
    firstSend = sends + 1;
    send(now, out);
  }

  private void send(Now now, Effects out) {
    sends++;
    long number = sends;
    HardState atSend = view.floor();
    requests.attempt(
        new ObjectRequest.Get(site.keys().root(), view.etag()),
        silences + 1,
        (result, sentNanos, then, effects) -> {
          // Use the first definite response to any attempt made for the current callers.
          boolean last = number == sends;
          if (underWay && number >= firstSend && (last || Requests.isDefinite(result))) {
            onAnswer(result, atSend, sentNanos, then, effects);
          }
        },
        now,
        out);
    againAt(
        now.monotonicNanos() + requests.impatienceNanos(silences + 1),
        number,
        () -> {
          silences++;
          failingSinceNanos = Math.min(failingSinceNanos, now.monotonicNanos());
        });
  }

  /** Schedules a retry, which is skipped if a response or another attempt comes first. */
  private void againAt(long atNanos, long number, Runnable first) {
    agenda.at(
        atNanos,
        (now, out) -> {
          if (underWay && number == sends) {
            first.run();
            send(now, out);
          }
        });
  }

  private void onAnswer(
      ObjectResult result, HardState atSend, long sentNanos, Now now, Effects out) {
    boolean answered =
        switch (result) {
          case ObjectResult.Unchanged unchanged -> true;
          case ObjectResult.Found found -> onFound(found, atSend, sentNanos, now, out);
          case ObjectResult.Absent absent -> onAbsent(atSend, sentNanos, out);
          default -> {
            doubt.end();
            yield false;
          }
        };
    if (!answered) {
      failures++;
      silences += requests.isSilence(result, sentNanos, now) ? 1 : 0;
      failingSinceNanos = Math.min(failingSinceNanos, sentNanos);
      sends++;
      long number = sends;
      againAt(now.monotonicNanos() + requests.backoffNanos(failures), number, () -> {});
      return;
    }
    doubt.end();
    failures = 0;
    silences = 0;
    failingSinceNanos = Long.MAX_VALUE;
    answeredNanos = sentNanos;
    List<Asker> served = List.copyOf(flying);
    flying.clear();
    underWay = false;
    for (Asker asker : served) {
      asker.onRoot(sentNanos, now, out);
    }
    if (!underWay && !queued.isEmpty()) {
      begin(now, out);
    }
  }

  /** Processes a root that was read. Returns false if the read must be retried. */
  private boolean onFound(
      ObjectResult.Found found, HardState atSend, long sentNanos, Now now, Effects out) {
    Root root;
    try {
      root = Root.decode(site.keys().root(), site.group(), found.bytes());
    } catch (CorruptObject e) {
      haltIfConfirmed(
          e.getMessage()
              + ". The group cannot run without its root; restore the latest root from the "
              + "bucket's version history, or correct quorate.s3.prefix",
          sentNanos,
          out);
      return false;
    }
    return switch (view.accept(root, found.etag(), atSend)) {
      case RootView.Verdict.Same same -> true;
      case RootView.Verdict.Newer newer -> {
        watcher.onNewRoot(now, out);
        yield true;
      }
      case RootView.Verdict.Late late -> {
        out.trace(new Trace.Noted("s3 root", "ignoring a stale response to an earlier read"));
        yield false;
      }
      case RootView.Verdict.Fault fault -> {
        out.halt(fault.sentence());
        yield false;
      }
    };
  }

  private boolean onAbsent(HardState atSend, long sentNanos, Effects out) {
    if (atSend.version() > 0) {
      haltIfConfirmed(
          site.keys().root()
              + " is missing, but this replica has seen version "
              + atSend.version()
              + "; restore the bucket's latest state, or correct the bucket and quorate.s3.prefix",
          sentNanos,
          out);
      return false;
    }
    return view.root() == null;
  }

  private void haltIfConfirmed(String why, long sentNanos, Effects out) {
    if (doubt.isConfirmed(why, sentNanos)) {
      out.halt(why);
    } else {
      requests.noteTrouble("retrying to confirm this error: " + why, out);
    }
  }
}
