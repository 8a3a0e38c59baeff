// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Implements {@link ObjectStore#counters()}, so that all adapters use the same names. Thread-safe.
 */
public final class ObjectCounters {
  private final ConcurrentHashMap<String, LongAdder> counts = new ConcurrentHashMap<>();

  /** Counts one request and its outcome. */
  public void count(ObjectRequest request, ObjectResult result) {
    add(kind(request) + "." + outcome(result), 1);
    long up = request.bytes().length;
    if (up > 0) {
      add("bytes.up", up);
    }
    if (result instanceof ObjectResult.Found found && found.bytes().length > 0) {
      add("bytes.down", found.bytes().length);
    }
  }

  /** Returns the current values of all non-zero counters. */
  public SortedMap<String, Long> snapshot() {
    SortedMap<String, Long> values = new TreeMap<>();
    counts.forEach((name, count) -> values.put(name, count.sum()));
    return values;
  }

  /** Returns the request type as it appears in counter names. */
  public static String kind(ObjectRequest request) {
    return switch (request) {
      case ObjectRequest.Get get -> "get";
      case ObjectRequest.Create create -> "create";
      case ObjectRequest.Replace replace -> "replace";
      case ObjectRequest.Put put -> "put";
      case ObjectRequest.Delete delete -> "delete";
      case ObjectRequest.List list -> "list";
    };
  }

  /** Returns the outcome as it appears in counter names. */
  public static String outcome(ObjectResult result) {
    return switch (result) {
      case ObjectResult.Stored stored -> "stored";
      case ObjectResult.Deleted deleted -> "deleted";
      case ObjectResult.Found found -> "found";
      case ObjectResult.Unchanged unchanged -> "unchanged";
      case ObjectResult.Absent absent -> "absent";
      case ObjectResult.PreconditionFailed failed -> "precondition-failed";
      case ObjectResult.Conflict conflict -> "conflict";
      case ObjectResult.Throttled throttled -> "throttled";
      case ObjectResult.Unclear unclear -> "unclear";
      case ObjectResult.Refused refused -> "refused";
      case ObjectResult.Listed listed -> "listed";
    };
  }

  private void add(String name, long amount) {
    counts.computeIfAbsent(name, _ -> new LongAdder()).add(amount);
  }
}
