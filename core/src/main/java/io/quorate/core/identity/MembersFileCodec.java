// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.Checksums;
import io.quorate.core.protocol.StopReason;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes a {@link MembershipRecord} as text, with a checksum in the last line:
 *
 * <pre>
 * format=2
 * id=5c1e…                    the group id, once it is known
 * ancestors=4f9a…             the group ids before each restore or forced recovery
 * creation=7d20… 7d20…        the id of the creation, and the accepted list
 * directory=a07e… JOINED 0 true 61   see {@link LocalDirectory}
 * members=60 02000…           the slot of the last applied change, and its configuration
 * holder.n2=3b41… 2           the id of a recorded directory, and the slot of the record
 * first=1                     see {@link Starts}
 * starts=5f0c… 99a1…
 * peer.n2=3b41… 4 17ee… 1200 host:7002   see {@link PeerRecord}
 * exclusion=SUPERSEDED 6d02…  see {@link Exclusion}
 * message=…
 * ignored=6d02…               the histories that cannot exclude this replica
 * listed=n1=b:1 n2=b:2        see {@link AddressBook}
 * retired=n2=a:2
 * former=n3=a:3
 * rocks-digest=history        see {@link Membership#hasHistoryDigests}
 * checksum=1d2c3b4a
 * </pre>
 */
final class MembersFileCodec {
  private static final int FORMAT = 2;
  private static final String HOLDER = "holder.";
  private static final String PEER = "peer.";
  private static final HexFormat HEX = HexFormat.of();

  private MembersFileCodec() {}

  static byte[] encode(MembershipRecord record, boolean historyDigests) {
    var text = new StringBuilder();
    append(text, "format", FORMAT);
    append(text, "id", record.history().id());
    append(text, "ancestors", record.history().ancestors().toArray());
    append(text, "creation", hex(record.creation()), hex(record.acceptedList()));
    LocalDirectory own = record.directory();
    append(
        text,
        "directory",
        hex(own.id()),
        own.origin(),
        hex(own.replaces()),
        own.recorded(),
        own.since());
    Roster roster = record.roster();
    append(text, "members", roster.view().slot(), HEX.formatHex(roster.members().encode()));
    roster
        .holders()
        .forEach((name, holder) -> append(text, HOLDER + name, hex(holder.id()), holder.slot()));
    append(text, "first", record.starts().first());
    append(text, "starts", record.starts().ids().stream().map(HEX::toHexDigits).toArray());
    record.peers().forEach((name, peer) -> appendPeer(text, name, peer));
    Exclusion exclusion = record.exclusion();
    if (exclusion != null) {
      append(text, "exclusion", exclusion.reason(), hex(exclusion.history()));
      append(text, "message", exclusion.message());
    }
    append(text, "ignored", record.ignored().stream().map(HEX::toHexDigits).toArray());
    append(text, "listed", record.addresses().listed().toArray());
    append(text, "retired", record.addresses().retired().toArray());
    append(text, "former", record.addresses().former().toArray());
    if (historyDigests) {
      append(text, "rocks-digest", "history");
    }
    append(text, "checksum", Checksums.crc32cHex(text.toString()));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static void appendPeer(StringBuilder text, NodeId name, PeerRecord peer) {
    append(
        text,
        PEER + name,
        hex(peer.directory()),
        peer.last().number(),
        hex(peer.last().id()),
        peer.acknowledgedSlot(),
        peer.address());
  }

  private static String hex(long id) {
    return HEX.toHexDigits(id);
  }

  private static void append(StringBuilder text, String key, Object... words) {
    text.append(key).append('=');
    text.append(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")))
        .append('\n');
  }

  /** Relies on 93c39806 adding {@code directory} and dropping {@code rocks-digest} at startup. */
  static boolean hasHistoryDigests(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return !text.contains("\ndirectory=") || text.contains("\nrocks-digest=history\n");
  }

  /** Decodes a file of any release, or throws {@link IllegalArgumentException}. */
  static MembershipRecord decode(NodeId self, byte[] bytes) {
    var fields = MembersFileFields.parse(bytes);
    long format = fields.number("format", 0);
    if (format == 1) {
      return new MembersFileMigration(self, fields).convert();
    }
    if (format != FORMAT) {
      throw new IllegalArgumentException(
          "the file has format " + format + ", but this release reads up to format " + FORMAT);
    }
    return new MembershipRecord(
        fields.history(),
        fields.id("creation", 0),
        fields.id("creation", 1),
        new LocalDirectory(
            fields.id("directory", 0),
            LocalDirectory.Origin.valueOf(fields.word("directory", 1)),
            fields.id("directory", 2),
            Boolean.parseBoolean(fields.word("directory", 3)),
            fields.number("directory", 4)),
        roster(fields),
        fields.starts(),
        peers(fields),
        fields.has("exclusion")
            ? new Exclusion(
                StopReason.valueOf(fields.word("exclusion", 0)),
                fields.text("message"),
                fields.id("exclusion", 1))
            : null,
        fields.ids("ignored"),
        fields.addresses());
  }

  private static Roster roster(MembersFileFields fields) {
    SortedMap<NodeId, MemberDirectory> holders = new TreeMap<>();
    for (NodeId name : fields.names(HOLDER)) {
      holders.put(
          name, new MemberDirectory(fields.id(HOLDER + name, 0), fields.number(HOLDER + name, 1)));
    }
    return new Roster(
        new GroupView(fields.number("members", 0), fields.configuration("members", 1)), holders);
  }

  private static SortedMap<NodeId, PeerRecord> peers(MembersFileFields fields) {
    SortedMap<NodeId, PeerRecord> peers = new TreeMap<>();
    for (NodeId name : fields.names(PEER)) {
      String key = PEER + name;
      var last = new Starts.Start(fields.number(key, 1), fields.id(key, 2));
      String address = fields.words(key).size() > 4 ? fields.word(key, 4) : "";
      peers.put(name, new PeerRecord(fields.id(key, 0), last, fields.number(key, 3), address));
    }
    return peers;
  }
}
