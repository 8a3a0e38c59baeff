// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.Metadata;
import io.quorate.api.GroupId;
import org.jspecify.annotations.Nullable;

/** The header that names a call's target group, so that several groups can share a port. */
public final class GroupHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("quorate-group", Metadata.ASCII_STRING_MARSHALLER);

  private GroupHeader() {}

  /** Returns the headers for a call to the given group, or to any group if it is null. */
  public static Metadata of(@Nullable GroupId group) {
    Metadata headers = new Metadata();
    if (group != null) {
      headers.put(KEY, group.value());
    }
    return headers;
  }

  /**
   * Returns a copy of the headers that targets the named group, or any group if the name is empty.
   */
  public static Metadata with(Metadata headers, String group) {
    Metadata copy = new Metadata();
    copy.merge(headers);
    copy.discardAll(KEY);
    if (!group.isEmpty()) {
      copy.put(KEY, group);
    }
    return copy;
  }

  /** Returns the name of the target group, or null if the header is absent. */
  public static @Nullable String read(Metadata headers) {
    return headers.get(KEY);
  }
}
