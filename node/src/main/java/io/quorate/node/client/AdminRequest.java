// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.client.ClientErrorMapper;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.ResponseFuture;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.Gateway.Subject;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import io.quorate.node.plugin.NotAllowed;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An administrative request to one replica, with the type of its response. It is sent once, even if
 * that replica is not the leader.
 */
public record AdminRequest<T>(BiConsumer<Gateway, ReplySink> send, Function<byte[], T> decode) {
  private static final byte[] EMPTY = {};

  /** Returns the latest committed membership known to the replica. */
  public static final AdminRequest<GroupView> MEMBERS =
      ask(Subject.MEMBERS, EMPTY, GroupView::decode);

  /** Takes a snapshot, and completes when it is durable. */
  public static final AdminRequest<Void> TAKE_SNAPSHOT = of(new AdminCommand.TakeSnapshot());

  /** Accepts the state of a suspended replica, and returns its last index. */
  public static final AdminRequest<Long> ACCEPT_STATE =
      ask(Subject.ACCEPT, EMPTY, index -> Bytes.getLong(index, 0));

  /** Only checks that the caller may {@link #destroy} the replica. */
  public static final AdminRequest<Void> CHECK_DESTROY =
      ask(Subject.DESTROY, EMPTY, AdminRequest::nothing);

  /** Returns the replica's backend, and its progress in a switch. */
  public static final AdminRequest<BackendSwitchStatus> SWITCH_STATUS =
      ask(Subject.SWITCH, new BackendSwitchRequest.Status().encode(), BackendSwitchStatus::decode);

  /** Returns a request that the replica passes to its backend. */
  public static AdminRequest<Void> of(AdminCommand command) {
    return new AdminRequest<>(
        (gateway, sink) -> gateway.admin(command, sink, 0), AdminRequest::nothing);
  }

  /** Asks whether the replica can switch to another backend. */
  public static AdminRequest<BackendSwitchCheckResponse> of(BackendSwitchRequest.Check check) {
    return ask(Subject.SWITCH, check.encode(), BackendSwitchCheckResponse::decode);
  }

  /** Accesses a test object. The response is the problem, or empty on success. */
  public static AdminRequest<String> of(BackendSwitchRequest.Marker marker) {
    return ask(Subject.SWITCH, marker.encode(), text -> new String(text, StandardCharsets.UTF_8));
  }

  /** Asks the leader to seal the log. */
  public static AdminRequest<Void> of(BackendSwitchRequest.Commit commit) {
    return ask(Subject.SWITCH, commit.encode(), AdminRequest::nothing);
  }

  /** Reads pending effects linearizably. */
  public static AdminRequest<EffectPage> of(EffectPage.Query query) {
    return ask(Subject.EFFECTS, query.encode(), EffectPage::decode);
  }

  /** Requests a chunk of a snapshot, or its encoded description. */
  public static AdminRequest<byte[]> of(SnapshotDownloadInfo.Query query) {
    return ask(Subject.SNAPSHOTS, query.encode(), Function.identity());
  }

  /** Deletes the replica if it has the given group id. */
  public static AdminRequest<Void> destroy(GroupIdentity id) {
    return ask(
        Subject.DESTROY, new ByteWriter().putLong(id.value()).toBytes(), AdminRequest::nothing);
  }

  private static <T> AdminRequest<T> ask(
      Subject subject, byte[] payload, Function<byte[], T> decode) {
    return new AdminRequest<>((gateway, sink) -> gateway.ask(subject, payload, sink, 0), decode);
  }

  @SuppressWarnings("NullAway") // A Void future completes with null.
  private static Void nothing(byte[] unused) {
    return null;
  }

  /** Like {@link #sendTo(Gateway, Executor)}, for a caller whose callbacks never block. */
  public CompletableFuture<T> sendTo(Gateway replica) {
    return sendTo(replica, ClientOptions.DIRECT);
  }

  /** Sends the request. If it is refused, the future fails with a {@code ConsensusException}. */
  public CompletableFuture<T> sendTo(Gateway replica, Executor callbacks) {
    var response = new ResponseFuture<T>(callbacks);
    send.accept(
        replica,
        ReplyUtils.sink(
            result -> {
              try {
                response.setResult(decode.apply(result));
              } catch (RuntimeException e) {
                response.setFailure(new Indeterminate("cannot decode the response: " + e));
              }
            },
            refusal -> response.setFailure(ClientErrorMapper.ofAdmin(refusal))));
    replica.flush();
    return response;
  }

  /**
   * Returns true if a replica is running and has refused a request for good, as for a missing
   * right.
   */
  public static boolean isRefusal(@Nullable Throwable failure) {
    return failure instanceof NotAllowed
        || (failure instanceof ReadRefused refused
            && refused.reason() != ReadRefused.Reason.UNAVAILABLE);
  }
}
