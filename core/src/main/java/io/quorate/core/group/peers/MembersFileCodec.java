// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.AddressBook.Address;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link MembershipRecord} as text, with a checksum in the last line. A release ignores
 * the keys that it does not know, and drops them when it writes the file:
 *
 * <pre>
 * format=1
 * members=n1 n2 n3
 * generation=0               the creation stamp of this directory
 * first=1
 * starts=5f0c… 99a1…
 * met.n2=0 4 17ee… 1200      creation stamp, number and id of its start, acknowledged slot
 * peer.n2=3b41… 0 60 host:7002   id, creation stamp and slot of its directory, and its address
 * directory=a07e… RECORDED 3 0   see {@link LocalDirectory}
 * exclusion=SUPERSEDED 6d02…     see {@link Exclusion}
 * aside=…                    why this replica is excluded
 * place=60 0 0 02000…        once the members have changed, or while joining: see {@link MembershipState}
 * line=7d20…                 the lineage, after a forced recovery
 * id=5c1e…                   the group id, once it is known
 * ancestors=4f9a…            the group ids before each restore or forced recovery
 * ignored=6d02…              the histories that cannot exclude this replica
 * listed=n1=b:1 n2=b:2       see {@link AddressBook}
 * retired=n2=a:2
 * retired-since=1201
 * former=n3=a:3
 * rocks-digest=history       see {@link Membership#hasHistoryDigests}
 * checksum=1d2c3b4a
 * </pre>
 */
final class MembersFileCodec {
  private static final int FORMAT = 1;
  private static final String MEMBERSHIP_KEY = "place";
  private static final String LINEAGE_KEY = "line";
  private static final String GROUP_ID_KEY = "id";
  private static final String PEER_KEY_PREFIX = "met.";
  private static final HexFormat HEX = HexFormat.of();
  private static final String PEER_DIRECTORY_KEY_PREFIX = "peer.";

  /** The numbers that are stored in place of the join slot of a replica that has none. */
  private static final Map<MembershipState.Status, Long> STATUS_CODES =
      Map.of(
          MembershipState.Status.JOINING,
          -1L,
          MembershipState.Status.REMOVED,
          -2L,
          MembershipState.Status.UNCONFIRMED,
          Long.MAX_VALUE);

  private MembersFileCodec() {}

  static byte[] encode(MembershipRecord record, boolean historyDigests) {
    StringBuilder text = new StringBuilder();
    MembershipState state = record.memberState();
    append(text, "format", FORMAT);
    append(text, "members", state.committed().members().stream().map(Member::node).toArray());
    append(text, "generation", record.starts().generation());
    append(text, "first", record.starts().first());
    append(text, "starts", record.starts().ids().stream().map(HEX::toHexDigits).toArray());
    record.peers().forEach((peer, known) -> appendPeer(text, peer, known));
    LocalDirectory own = record.directory();
    append(
        text, "directory", HEX.toHexDigits(own.id()), own.status(), own.slot(), own.reportedIn());
    Exclusion exclusion = record.exclusion();
    if (exclusion != null) {
      append(text, "exclusion", exclusion.kind(), HEX.toHexDigits(exclusion.history()));
      append(text, "aside", exclusion.message());
    }
    if (!state.equals(MembershipState.initial(state.committed())) || !state.isMember()) {
      append(
          text,
          MEMBERSHIP_KEY,
          state.slot(),
          STATUS_CODES.getOrDefault(state.status(), state.joinSlot()),
          state.expectedAfter(),
          state.committed().members().isEmpty() ? "" : HEX.formatHex(state.committed().encode()));
    }
    if (state.lineage() != 0) {
      append(text, LINEAGE_KEY, HEX.toHexDigits(state.lineage()));
    }
    if (record.identity().isKnown()) {
      append(text, GROUP_ID_KEY, record.identity());
    }
    append(text, "ancestors", record.history().ancestors().toArray());
    append(text, "ignored", record.ignored().stream().map(HEX::toHexDigits).toArray());
    AddressBook addresses = record.addresses();
    append(text, "listed", addresses.listed().toArray());
    append(text, "retired", addresses.retired().addresses().toArray());
    append(text, "retired-since", addresses.retired().sinceSlot());
    append(text, "former", addresses.former().toArray());
    if (historyDigests) {
      append(text, "rocks-digest", "history");
    }
    append(text, "checksum", Checksums.crc32cHex(text.toString()));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Relies on 93c39806 adding {@code directory} and dropping {@code rocks-digest} at startup. */
  static boolean hasHistoryDigests(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return !text.contains("\ndirectory=") || text.contains("\nrocks-digest=history\n");
  }

  private static void appendPeer(StringBuilder text, NodeId peer, PeerRecord known) {
    Met met = known.met();
    if (met != null) {
      Start last = met.last();
      append(
          text,
          PEER_KEY_PREFIX + peer,
          last.generation(),
          last.number(),
          HEX.toHexDigits(last.id()),
          met.acknowledgedSlot());
    }
    MemberDirectory directory = known.directory();
    if (directory.isKnown()) {
      append(
          text,
          PEER_DIRECTORY_KEY_PREFIX + peer,
          HEX.toHexDigits(directory.id()),
          directory.creationStamp(),
          directory.slot(),
          known.address());
    }
  }

  private static void append(StringBuilder text, String name, Object... words) {
    text.append(name).append('=');
    for (int i = 0; i < words.length; i++) {
      text.append(i == 0 ? "" : " ").append(words[i]);
    }
    text.append('\n');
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
    SortedMap<NodeId, PeerRecord> peers = new TreeMap<>();
    for (String key : fields.keySet()) {
      if (key.startsWith(PEER_KEY_PREFIX) || key.startsWith(PEER_DIRECTORY_KEY_PREFIX)) {
        String name = key.substring(key.indexOf('.') + 1);
        peers.put(NodeId.of(name), peer(fields, name));
      }
    }
    MembershipState state = memberState(fields);
    List<String> own = splitWords(fields.get("directory"));
    return new MembershipRecord(
        state,
        own.isEmpty()
            ? LocalDirectory.of(state)
            : new LocalDirectory(
                parseId(own.get(0)),
                LocalDirectory.Status.valueOf(own.get(1)),
                parseNumber(own.get(2)),
                GroupIdentity.parse(own.size() < 4 ? "0" : own.get(3))),
        new Starts(
            parseNumber(fields.get("generation")),
            parseNumber(fields.get("first")),
            parseIds(fields.get("starts"))),
        peers,
        new GroupHistory(
            GroupIdentity.parse(fields.getOrDefault(GROUP_ID_KEY, "0")),
            parseIds(fields.get("ancestors")).stream().map(GroupIdentity::new).toList()),
        exclusion(fields, state),
        parseIds(fields.get("ignored")),
        new AddressBook(
            parseAddresses(fields.get("listed")),
            new AddressBook.Retired(
                parseAddresses(fields.get("retired")),
                parseNumber(fields.getOrDefault("retired-since", "0"))),
            parseAddresses(fields.get("former"))));
  }

  private static List<Address> parseAddresses(@Nullable String line) {
    return splitWords(line).stream().map(Address::parse).toList();
  }

  private static PeerRecord peer(Map<String, String> fields, String name) {
    List<String> met = splitWords(fields.get(PEER_KEY_PREFIX + name));
    List<String> held = splitWords(fields.get(PEER_DIRECTORY_KEY_PREFIX + name));
    return new PeerRecord(
        held.isEmpty()
            ? MemberDirectory.UNKNOWN
            : new MemberDirectory(
                parseId(held.get(0)), parseNumber(held.get(1)), parseNumber(held.get(2))),
        met.isEmpty()
            ? null
            : new Met(
                new Start(parseNumber(met.get(0)), parseNumber(met.get(1)), parseId(met.get(2))),
                parseNumber(met.get(3))),
        held.size() < 4 ? "" : held.get(3));
  }

  private static @Nullable Exclusion exclusion(Map<String, String> fields, MembershipState state) {
    String message = fields.get("aside");
    if (message == null) {
      return null;
    }
    List<String> words = splitWords(fields.get("exclusion"));
    return words.isEmpty()
        ? new Exclusion(
            state.isRemoved() ? Exclusion.Kind.REMOVED : Exclusion.Kind.DATA_LOST, message, 0)
        : new Exclusion(Exclusion.Kind.valueOf(words.get(0)), message, parseId(words.get(1)));
  }

  private static List<Long> parseIds(@Nullable String line) {
    return splitWords(line).stream().map(MembersFileCodec::parseId).toList();
  }

  private static MembershipState memberState(Map<String, String> fields) {
    List<String> tokens = splitWords(fields.get(MEMBERSHIP_KEY));
    if (tokens.isEmpty()) {
      return MembershipState.initial(
          Configuration.ofVoters(
              splitWords(fields.get("members")).stream().map(NodeId::of).toList()));
    }
    long joinSlot = parseNumber(tokens.get(1));
    MembershipState.Status status =
        STATUS_CODES.entrySet().stream()
            .filter(code -> code.getValue() == joinSlot)
            .map(code -> code.getKey())
            .findAny()
            .orElse(MembershipState.Status.MEMBER);
    return new MembershipState(
        parseNumber(tokens.get(0)),
        tokens.size() < 4
            ? Configuration.UNKNOWN
            : Configuration.decode(HEX.parseHex(tokens.get(3))),
        status,
        status == MembershipState.Status.MEMBER ? joinSlot : 0,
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
