/* Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0 */

/*
 * Three empty members create a group without a given id.
 *
 * A directory asks every member for its directory id, and accepts the resulting list. The group
 * exists once every listed directory has accepted that list. The list determines the group id.
 *
 * The members b and c have a second directory, which may appear at any time. A directory that
 * takes no more steps is a lost disk, and one that goes on is an old machine. Responses can be
 * delayed without limit, so each state that a directory has ever had can still be reported.
 * A restart needs no step, because it only discards responses.
 */

#define DIRECTORIES 5
#define NAME(d) ((d) < 3 -> (d) : (d) - 2)
#define BIT(d) (1 << (d))
#define HAS(set, d) (((set) & BIT(d)) != 0)
#define NAMES(set) (((set) | ((set) >> 2 & 6)) & 7)
#define SIZE(names) (((names) & 1) + ((names) >> 1 & 1) + ((names) >> 2 & 1))

byte existing = 7;
byte polled[DIRECTORIES];   /* The directories that reported that they were empty. */
byte accepted[DIRECTORIES]; /* The persisted list, or 0. */
byte ever[DIRECTORIES];     /* Bit i is set if the directory has ever accepted list i. */
byte created[DIRECTORIES];  /* The list of the group that the directory belongs to, or 0. */
byte group;                 /* The list of the first group that was created. */

#define INDEX(list) ((list) >> 3)
#define CONFIRMS(d, list) (HAS(list, d) && HAS(ever[d], INDEX(list)))
#define CONFIRMATIONS(list) (CONFIRMS(0, list) + CONFIRMS(1, list) + CONFIRMS(2, list) \
    + CONFIRMS(3, list) + CONFIRMS(4, list))

#if defined(WITHOUT_SECOND_ROUND)
#define NEEDED 1
#elif defined(WITHOUT_ALL_MEMBERS)
#define NEEDED 2
#else
#define NEEDED 3
#endif

#ifdef WITHOUT_ONE_LIST
#define MAY_ACCEPT(d) (created[d] == 0)
#else
#define MAY_ACCEPT(d) (accepted[d] == 0 && created[d] == 0)
#endif

inline create(d, list) {
  created[d] = list;
  polled[d] = 0;
  group = (group == 0 -> list : group);
  /* Member a keeps its disk, so there must never be a second group. */
  assert(group == list)
}

#define SELF (_pid / DIRECTORIES)
#define PEER (_pid % DIRECTORIES)

/* What one directory does with the responses of another, or with its own state. */
active [DIRECTORIES * DIRECTORIES] proctype Pair() {
end:
  do
  :: d_step {
       HAS(existing, SELF) && HAS(existing, PEER) && MAY_ACCEPT(SELF) &&
           NAME(SELF) != NAME(PEER) && !HAS(NAMES(polled[SELF]), NAME(PEER)) ->
       polled[SELF] = polled[SELF] | BIT(PEER)
     }
  :: d_step {
       SELF == PEER && SIZE(NAMES(polled[SELF])) == 2 ->
       accepted[SELF] = polled[SELF] | BIT(SELF);
       ever[SELF] = ever[SELF] | BIT(INDEX(accepted[SELF]));
       polled[SELF] = 0
     }
  :: d_step {
       SELF == PEER && created[SELF] == 0 && accepted[SELF] != 0 &&
           CONFIRMATIONS(accepted[SELF]) >= NEEDED ->
       create(SELF, accepted[SELF])
     }
  :: d_step {
       created[SELF] == 0 && HAS(created[PEER], SELF) ->
       create(SELF, created[PEER])
     }
  od
}

active proctype Operator() {
end:
  do
  :: d_step { !HAS(existing, 3) -> existing = existing | BIT(3) }
  :: d_step { !HAS(existing, 4) -> existing = existing | BIT(4) }
  :: break
  od;
  /* When nothing more can happen, the group must exist unless a disk was replaced. */
  timeout;
  assert(existing != 7 || (created[0] == 7 && created[1] == 7 && created[2] == 7))
}
