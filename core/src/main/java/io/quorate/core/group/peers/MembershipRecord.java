// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership state that a replica stores next to its log. The format is text, with a checksum
 * in the last line:
 *
 * <pre>
 * format=1
 * members=n1 n2 n3
 * generation=0
 * first=1
 * starts=5f0c… 99a1…
 * met.n2=0 4 17ee… 1200      generation, number and id of its start, acknowledged slot
 * aside=…                    why this replica is excluded
 * place=60 0 0 02000…        once the members have changed, or while joining: see {@link MembershipState}
 * line=7d20…                 the lineage, after a forced recovery
 * id=5c1e…                   the group id, once it is known
 * checksum=1d2c3b4a
 * </pre>
 *
 * @param memberState the members and this replica's status among them
 * @param exclusionReason why this replica is excluded from the group, or null if it is not
 */
record MembershipRecord(
    MembershipState memberState,
    Starts starts,
    SortedMap<NodeId, Met> peers,
    @Nullable String exclusionReason,
    GroupIdentity identity) {
  private static final int FORMAT = 1;
  private static final String MEMBERSHIP_KEY = "place";
  private static final String LINEAGE_KEY = "line";
  private static final String GROUP_ID_KEY = "id";
  private static final String PEER_KEY_PREFIX = "met.";
  private static final HexFormat HEX = HexFormat.of();

  MembershipRecord {
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
  }

  /** Creates the record of a replica that has never connected to a peer and knows no group id. */
  MembershipRecord(MembershipState memberState, Starts starts) {
    this(memberState, starts, new TreeMap<>(), null, GroupIdentity.UNKNOWN);
  }

  MembershipRecord with(GroupIdentity changed) {
    return new MembershipRecord(memberState, starts, peers, exclusionReason, changed);
  }

  MembershipRecord with(Starts changed) {
    return new MembershipRecord(memberState, changed, peers, exclusionReason, identity);
  }

  MembershipRecord with(NodeId peer, Met last) {
    SortedMap<NodeId, Met> changed = new TreeMap<>(peers);
    changed.put(peer, last);
    return new MembershipRecord(memberState, starts, changed, exclusionReason, identity);
  }

  /** Returns a copy with the new membership, without the records of removed peers. */
  MembershipRecord with(MembershipState changed) {
    SortedMap<NodeId, Met> known = new TreeMap<>(peers);
    if (changed.slot() > memberState.slot()) {
      known.keySet().removeIf(peer -> !changed.committed().has(peer));
    }
    return new MembershipRecord(changed, starts, known, exclusionReason, identity);
  }

  List<NodeId> members() {
    return memberState.committed().members().stream().map(Member::node).toList();
  }

  MembershipRecord exclusionReason(String reason) {
    return new MembershipRecord(
        memberState, starts, peers, reason.replaceAll("\\R", " "), identity);
  }

  byte[] encode() {
    StringBuilder text = new StringBuilder();
    appendField(text, "format", Integer.toString(FORMAT));
    appendField(text, "members", String.join(" ", members().stream().map(NodeId::value).toList()));
    appendField(text, "generation", Long.toString(starts.generation()));
    appendField(text, "first", Long.toString(starts.first()));
    appendField(
        text, "starts", String.join(" ", starts.ids().stream().map(HEX::toHexDigits).toList()));
    peers.forEach((peer, last) ->
        appendField(
            text,
            PEER_KEY_PREFIX + peer,
            last.last().generation()
                + " "
                + last.last().number()
                + " "
                + HEX.toHexDigits(last.last().id())
                + " "
                + last.acknowledgedSlot()));
    if (exclusionReason != null) {
      appendField(text, "aside", exclusionReason);
    }
    if (!memberState.equals(MembershipState.initial(memberState.committed()))
        || !memberState.isMember()) {
      appendField(
          text,
          MEMBERSHIP_KEY,
          memberState.slot()
              + " "
              + memberState.joinSlot()
              + " "
              + memberState.expectedAfter()
              + " "
              + (memberState.committed().members().isEmpty()
                  ? ""
                  : HEX.formatHex(memberState.committed().encode())));
    }
    if (memberState.lineage() != 0) {
      appendField(text, LINEAGE_KEY, HEX.toHexDigits(memberState.lineage()));
    }
    if (identity.isKnown()) {
      appendField(text, GROUP_ID_KEY, identity.toString());
    }
    appendField(text, "checksum", Checksums.crc32cHex(text.toString()));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static void appendField(StringBuilder text, String name, String value) {
    text.append(name).append('=').append(value).append('\n');
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the record is damaged or has an unknown format
   */
  static MembershipRecord decode(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : text.lines().toList()) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        fields.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    int end = text.lastIndexOf("checksum=");
    if (end < 0 || !Checksums.crc32cHex(text.substring(0, end)).equals(fields.get("checksum"))) {
      throw new IllegalArgumentException("the file is damaged (checksum mismatch)");
    }
    String format = fields.get("format");
    if (!Integer.toString(FORMAT).equals(format)) {
      throw new IllegalArgumentException(
          "the file has format " + format + ", but this release reads format " + FORMAT);
    }
    SortedMap<NodeId, Met> peers = new TreeMap<>();
    fields.forEach((name, value) -> {
      if (name.startsWith(PEER_KEY_PREFIX)) {
        String[] parts = value.split(" ");
        Start last = new Start(parseNumber(parts[0]), parseNumber(parts[1]), parseId(parts[2]));
        peers.put(
            NodeId.of(name.substring(PEER_KEY_PREFIX.length())),
            new Met(last, parseNumber(parts[3])));
      }
    });
    return new MembershipRecord(
        memberState(fields),
        new Starts(
            parseNumber(fields.get("generation")),
            parseNumber(fields.get("first")),
            splitWords(fields.get("starts")).stream().map(MembershipRecord::parseId).toList()),
        peers,
        fields.get("aside"),
        GroupIdentity.parse(fields.getOrDefault(GROUP_ID_KEY, "0")));
  }

  private static MembershipState memberState(Map<String, String> fields) {
    List<String> tokens = splitWords(fields.get(MEMBERSHIP_KEY));
    if (tokens.isEmpty()) {
      return MembershipState.initial(
          Configuration.ofVoters(
              splitWords(fields.get("members")).stream().map(NodeId::of).toList()));
    }
    return new MembershipState(
        parseNumber(tokens.get(0)),
        tokens.size() < 4
            ? Configuration.UNKNOWN
            : Configuration.decode(HEX.parseHex(tokens.get(3))),
        parseNumber(tokens.get(1)),
        parseNumber(tokens.get(2)),
        fields.containsKey(LINEAGE_KEY) ? parseId(String.valueOf(fields.get(LINEAGE_KEY))) : 0);
  }

  private static List<String> splitWords(@Nullable String line) {
    List<String> words = new ArrayList<>();
    for (String word : line == null ? new String[0] : line.split(" ")) {
      if (!word.isEmpty()) {
        words.add(word);
      }
    }
    return words;
  }

  private static long parseNumber(@Nullable String text) {
    if (text == null) {
      throw new IllegalArgumentException("a required field is missing");
    }
    return Long.parseLong(text);
  }

  private static long parseId(String text) {
    return HexFormat.fromHexDigitsToLong(text);
  }
}
