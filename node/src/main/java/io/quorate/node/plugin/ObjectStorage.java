// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.ObjectStore;

/**
 * Opens the object store in which a backend keeps its log. Only backends that need an object store
 * bind this interface; see {@link io.quorate.core.port.Backend.Needs#objects()}.
 */
@FunctionalInterface
public interface ObjectStorage {

  /**
   * Connects a replica to its object store and checks that the store is usable. This call blocks.
   * The caller must close the store.
   *
   * @throws StartException if the store does not exist, denies access, or lacks the guarantees that
   *     the protocol requires
   */
  ObjectStore open(GroupId group, NodeId node);
}
