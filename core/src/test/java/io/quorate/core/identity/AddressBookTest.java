// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.identity.AddressBook.Address;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddressBookTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // The case, n1's last file, its known addresses, its new file, --join, the retired addresses.
    "restart with an outdated file, n1=a n2=b, n2=c n4=d, n1=a n2=b, false, ''",
    "one member moves, n1=a n2=b, n2=c n4=d, n1=x n2=b, false, ''",
    "move with --join, n1=a, n2=b, n1=x, true, ''",
    "file catches up, n1=a n2=b, n2=c, n1=x n2=c, false, ''",
    "copy, n1=a n2=b, n2=b n4=d, n1=x n2=y, false, n2=b n4=d",
    "copy to a former address, n1=a n2=b n3=c, n2=e n3=c, n1=x n2=b n3=z, false, n2=e n3=c",
    "copy of one replica, n1=a, n2=b, n1=x, false, n2=b",
    "copy with --join, n1=a n2=b, n4=d, n1=x n2=y, true, n4=d",
    "other letter case, n1=A:1 n2=B:1, n2=B:1, n1=a:1 n2=b:1, false, ''",
    "other IPv6 form, n1=[0::A]:1 n2=[0::B]:1, n2=[0::B]:1, n1=[::a]:1 n2=[::b]:1, false, ''",
    "leading zeros, n1=10.0.0.01:1, n2=10.0.0.02:1, n1=10.0.0.1:1 n2=10.0.0.2:1, false, ''",
    "final dots, n1=a:1 n2=b:1, n2=b:1, n1=a.:1 n2=b.:1, false, ''",
    "upgrade, '', n2=b n3=d, n1=a n2=b n3=c, false, ''",
    "upgrade of a grown group, '', n2=b, n1=a, false, ''",
    "upgrade of an unlisted member, '', n1=a n2=c, n2=b, false, ''",
    "copy from an earlier release, '', n2=b n4=d, n1=x n2=y, false, n2=b n4=d",
  })
  void retiresAddressesOnlyIfTheFileKeepsNone(
      String name, String last, String known, String file, boolean joins, String retired) {
    NodeId self = NodeId.of("n1");
    var before = new AddressBook(parse(last), List.of(), List.of());
    AddressBook book =
        (before.isMove(self, joins, parse(file), parse(known))
                ? before.retire(parse(known))
                : before)
            .list(parse(file));

    assertThat(book.retired()).as(name).isEqualTo(parse(retired));
    MembershipRecord stored =
        MembershipRecord.initial(List.of()).edit(next -> next.addresses = book);
    assertThat(MembersFileCodec.decode(self, stored.encode()).addresses()).isEqualTo(book);
  }

  @Test
  void addressThatAnotherMemberHasLeftIsNoSignOfAMove() {
    NodeId self = NodeId.of("n3");
    var book = new AddressBook(parse("n1=a n3=c"), List.of(), parse("n1=a n2=b n3=e"));
    List<Address> known = parse("n1=d n2=a");

    assertThat(book.isMove(self, true, parse("n1=a n2=b n3=f"), known)).isFalse();
    assertThat(book.isMove(self, false, parse("n2=b n3=e"), known)).as("a copy").isTrue();
  }

  private static List<Address> parse(String text) {
    return text.isEmpty() ? List.of() : Stream.of(text.split(" ")).map(Address::parse).toList();
  }
}
