/* Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0 */

/*
 * A group of three records its directories, and replaces one of them.
 *
 * The directories are a, b, c and c2, which has the name of c. A configuration is the set of
 * directories that count, and a quorum is two of the three names. A replacement takes two entries:
 * the first leaves the name vacant, and the second records the new directory. With three members,
 * removing a name and adding it again has the same quorums.
 *
 * A lost disk is a directory that takes no more steps, and an old machine is one that goes on.
 * An attempt is a candidacy, followed by leadership if it succeeds. It never ends, so its messages
 * can arrive at any later time. A follower copies the leader's log in one step, at least up to the
 * length that it had at the election.
 *
 * Define RAFT, PAXOS or VSR. The group starts with recorded directories, or with PREPARED, with
 * directories that "init" prepared or a migration converted.
 */

#ifndef ATTEMPTS
#define ATTEMPTS 2
#endif
#ifndef SLOTS
#define SLOTS 3
#endif

#define DIRECTORIES 4
#define C 2
#define C2 3
#define NAME(d) ((d) == C2 -> C : (d))
#define BIT(d) (1 << (d))
#define HAS(set, d) (((set) & BIT(d)) != 0)
#define NAMES(set) (((set) | ((set) >> 1 & 4)) & 7)
#define SIZE(set) (((set) & 1) + ((set) >> 1 & 1) + (((set) & 12) != 0))

/* An entry is a configuration, or the command of an attempt. */
#define COMMAND(k) (16 + (k))
#define IS_CONFIGURATION(entry) ((entry) < 16)

#define UNUSED 0
#define CANDIDATE 1
#define LEADER 2

typedef Attempt {
  byte phase;
  byte owner;
  byte epoch;   /* The term, ballot or view. Two attempts may have the same. */
  byte votes;
  byte source;  /* The attempt whose log a candidate will adopt, up to the length below. */
  byte length;
  byte adopted; /* The length of the log at the election. */
  byte commit;
  bit proposed; /* Whether the attempt has appended its command. */
  byte log[SLOTS];
  byte acknowledged[DIRECTORIES]
}

/* Attempt 0 holds the empty log, and the last one holds the decided log. */
#define DECIDED (ATTEMPTS + 1)
Attempt attempt[ATTEMPTS + 2];

/* A directory's log is a prefix of an attempt's log. */
byte promised[DIRECTORIES];
byte copied[DIRECTORIES];
byte held[DIRECTORIES];

/* The decided entries that a directory has certainly applied. It may have applied more. */
byte applied[DIRECTORIES];

/* The directories that count before the first configuration entry. */
byte initial = 7;

/* The number of configurations in the decided log. */
byte decidedChanges;

/* These variables hold values only within one step. */
hidden byte i, x, y, voters, listed, changes, position, responders, decides;

/* Each configuration of VSR has its own range of views. */
#define VIEWS 8
#define RANGE(k) (attempt[k].epoch / VIEWS)

#define NEWER(k1, length1, k2, length2) (attempt[k1].epoch > attempt[k2].epoch \
    || (attempt[k1].epoch == attempt[k2].epoch && (length1) > (length2)))

/*
 * Reads the first entries of a log, but at most the given number of configurations. Sets "voters"
 * to the last configuration, "position" to its slot, "listed" to their union, and "changes" to
 * their number.
 */
inline read(k, entries, limit) {
  voters = initial;
  listed = initial;
  changes = 0;
  position = 0;
  for (i : 0 .. entries - 1) {
    if
    :: IS_CONFIGURATION(attempt[k].log[i]) && changes < limit ->
       voters = attempt[k].log[i];
       listed = listed | voters;
       position = i + 1;
       changes++
    :: else
    fi
  }
  skip
}

#ifdef WITHOUT_DIRECTORY_IN_QUORUM
/* Responses count by name, after a handshake with any membership that the log has had. */
#define QUORUM(set) (SIZE(NAMES((set) & listed) & NAMES(voters)) >= 2)
#else
#define QUORUM(set) (SIZE((set) & voters) >= 2)
#endif

/* Whether the configuration after that many changes also needs a quorum of its own directories. */
#if defined(WITHOUT_BOTH_QUORUMS)
#define NEEDS_NEW_QUORUM(earlier) false
#elif defined(VSR)
#define NEEDS_NEW_QUORUM(earlier) true
#elif defined(PREPARED)
#define NEEDS_NEW_QUORUM(earlier) ((earlier) == 0)
#else
#define NEEDS_NEW_QUORUM(earlier) false
#endif

/* Sets "decides" if enough directories have the first uncommitted entry of attempt k. */
inline count(k) {
  responders = 0;
  for (x : 0 .. DIRECTORIES - 1) {
    responders = responders | (attempt[k].acknowledged[x] > attempt[k].commit -> BIT(x) : 0)
  }
#ifdef RAFT
  /* A configuration takes effect when it is appended. */
  read(k, attempt[k].length, SLOTS);
  decides = QUORUM(responders)
#else
  /* A configuration takes effect from the next slot. */
  read(k, attempt[k].commit, SLOTS);
  decides = QUORUM(responders);
  x = changes;
  read(k, attempt[k].commit + 1, SLOTS);
  decides = decides && (!NEEDS_NEW_QUORUM(x) || QUORUM(responders))
#endif
}

/* Tests whether directory d passes the handshake with the configuration in "voters". */
#define ADMITS(d) (HAS(voters, d) || !HAS(NAMES(voters), NAME(d)))

/*
 * Any two current voters must be able to connect, or the loss of the third would stop the group.
 * The later of their applied memberships decides. A vacant name admits any directory.
 */
inline checkHandshakes() {
  read(DECIDED, attempt[DECIDED].length, SLOTS);
  responders = voters;
  decidedChanges = changes;
  for (x : 0 .. DIRECTORIES - 1) {
    for (y : applied[x] .. attempt[DECIDED].length) {
      read(DECIDED, y, SLOTS);
      assert(!HAS(responders, x) || ADMITS(x))
    }
  }
  skip
}

inline advanceCommit(k) {
  do
  :: attempt[k].commit == attempt[k].length -> break
  :: else ->
     count(k);
     if
     :: !decides -> break
     :: else ->
        if
        :: attempt[k].commit == attempt[DECIDED].length ->
           attempt[DECIDED].log[attempt[k].commit] = attempt[k].log[attempt[k].commit];
           attempt[DECIDED].length++;
           checkHandshakes()
        :: else ->
           /* No acknowledged entry is ever replaced. */
           assert(attempt[DECIDED].log[attempt[k].commit] == attempt[k].log[attempt[k].commit])
        fi;
        attempt[k].commit++
     fi
  od;
  for (x : 0 .. DIRECTORIES - 1) {
    attempt[k].acknowledged[x] =
        (attempt[k].acknowledged[x] > attempt[k].commit -> attempt[k].acknowledged[x] : 0)
  }
  skip
}

inline campaign(k, d, e) {
  attempt[k].phase = CANDIDATE;
  attempt[k].owner = d;
  attempt[k].epoch = e;
  attempt[k].votes = BIT(d);
  attempt[k].source = copied[d];
  attempt[k].length = held[d];
  promised[d] = e
}

#if defined(RAFT) || defined(WITHOUT_RECORDED_LEADER)
#define MAY_LEAD(d) true
#else
#define MAY_LEAD(d) HAS(voters, d)
#endif

inline elect(k) {
#if defined(VSR)
  /* A view has the voters of its range, whatever the logs contain. */
  read(DECIDED, attempt[DECIDED].length, RANGE(k));
#elif defined(WITHOUT_REVEALED_VOTERS)
  read(copied[attempt[k].owner], held[attempt[k].owner], SLOTS);
#else
  read(attempt[k].source, attempt[k].length, SLOTS);
#endif
  if
  :: QUORUM(attempt[k].votes) && MAY_LEAD(attempt[k].owner) ->
     for (i : 0 .. attempt[k].length - 1) {
       attempt[k].log[i] = attempt[attempt[k].source].log[i]
     }
     /* The leader knows as much as it can about earlier decisions. */
     do
     :: attempt[k].commit < attempt[k].length &&
            attempt[k].log[attempt[k].commit] == attempt[DECIDED].log[attempt[k].commit] ->
        attempt[k].commit++
     :: else -> break
     od;
     attempt[k].phase = LEADER;
     attempt[k].adopted = attempt[k].length;
     attempt[k].votes = 0;
     attempt[k].source = 0
  :: else
  fi
}

#if defined(PREPARED) && !defined(WITHOUT_FIRST_RECORD)
#define AWAITS_RECORD (changes == 0)
#else
#define AWAITS_RECORD false
#endif

#ifdef VSR
/* A configuration op is the last op of its range. */
#define IS_CLOSED(k) (changes > RANGE(k))
#else
#define IS_CLOSED(k) false
#endif

#ifdef WITHOUT_STEP_DOWN
#define MAY_APPEND(k) (attempt[k].length < SLOTS && !IS_CLOSED(k))
#else
#define MAY_APPEND(k) (attempt[k].length < SLOTS && !IS_CLOSED(k) && MAY_LEAD(attempt[k].owner))
#endif

/* Reads the log of attempt k, and appends the entry if there is space and the condition holds. */
inline appendIf(k, condition, entry) {
  read(k, attempt[k].length, SLOTS);
  if
  :: MAY_APPEND(k) && (condition) ->
     attempt[k].log[attempt[k].length] = entry;
     attempt[k].proposed = attempt[k].proposed || !IS_CONFIGURATION(entry);
     attempt[k].length++;
     advanceCommit(k)
  :: else
  fi
}

#define MAY_CHANGE(k) (!AWAITS_RECORD && attempt[k].commit >= position)
#define MAY_RECORD(set) (AWAITS_RECORD && ((set) & initial) == (set))

#if defined(RAFT) && !defined(WITHOUT_FOLLOWING)
/* A candidate gives up when it accepts entries from the leader of its term. */
#define FOLLOWS(d) (attempt[copied[d]].epoch == promised[d])
#else
#define FOLLOWS(d) false
#endif
#define IS_CANDIDATE(k) (attempt[k].phase == CANDIDATE \
    && promised[attempt[k].owner] == attempt[k].epoch && !FOLLOWS(attempt[k].owner))

/* The steps of attempt K that involve no other directory. */
#define K (_pid + 1)
active [ATTEMPTS] proctype Leader() {
end:
  do
  :: d_step { IS_CANDIDATE(K) -> elect(K) }
  :: d_step {
       attempt[K].phase == LEADER ->
       appendIf(K, !AWAITS_RECORD && !attempt[K].proposed, COMMAND(K))
     }
  :: d_step {
       attempt[K].phase == LEADER ->
       appendIf(K, MAY_CHANGE(K) && voters == 7, BIT(0) | BIT(1))
     }
#ifdef PREPARED
  :: d_step { attempt[K].phase == LEADER -> appendIf(K, MAY_RECORD(3), 3) }
  :: d_step { attempt[K].phase == LEADER -> appendIf(K, MAY_RECORD(5), 5) }
  :: d_step { attempt[K].phase == LEADER -> appendIf(K, MAY_RECORD(6), 6) }
  :: d_step { attempt[K].phase == LEADER -> appendIf(K, MAY_RECORD(7), 7) }
  :: d_step { attempt[K].phase == LEADER -> appendIf(K, MAY_RECORD(9), 9) }
  :: d_step { attempt[K].phase == LEADER -> appendIf(K, MAY_RECORD(10), 10) }
#endif
  od
}
#undef K

/* The steps that directory D takes for attempt K. */
#define K ((_pid - ATTEMPTS) / DIRECTORIES + 1)
#define D ((_pid - ATTEMPTS) % DIRECTORIES)

#ifdef RAFT
/* Any candidates can share a term. A voter votes once, and only for an up-to-date log. */
#define MAY_SHARE(d1, d2) true
#define MAY_VOTE (promised[D] < attempt[K].epoch \
    && !NEWER(copied[D], held[D], attempt[K].source, attempt[K].length))
#else
/* Ballots and views belong to names, so c and c2 can share one. */
#define MAY_SHARE(d1, d2) (NAME(d1) == NAME(d2))
#define MAY_VOTE (promised[D] <= attempt[K].epoch)
#endif

#ifdef WITHOUT_APPLIED_VACANCY
#define HAS_APPLIED true
#else
#define HAS_APPLIED (copied[D] == K && held[D] >= position)
#endif

inline copy(entries) {
  promised[D] = attempt[K].epoch;
  copied[D] = K;
  held[D] = entries;
  attempt[K].acknowledged[D] = held[D];
  advanceCommit(K)
}

#define MAY_COPY (attempt[K].phase == LEADER && promised[D] <= attempt[K].epoch)
#define MAY_CAMPAIGN(e) (attempt[K].phase == UNUSED && promised[D] < (e))

active [ATTEMPTS * DIRECTORIES] proctype Directory() {
end:
  do
  :: d_step { MAY_CAMPAIGN(K) -> campaign(K, D, K) }
  :: d_step {
       MAY_CAMPAIGN(attempt[K - 1].epoch) && MAY_SHARE(attempt[K - 1].owner, D) ->
       x = attempt[K - 1].epoch;
       campaign(K, D, x)
     }
#ifdef VSR
  :: d_step { decidedChanges >= 1 && MAY_CAMPAIGN(VIEWS + K) -> campaign(K, D, VIEWS + K) }
  :: d_step { decidedChanges >= 2 && MAY_CAMPAIGN(2 * VIEWS + K) -> campaign(K, D, 2 * VIEWS + K) }
#endif
  :: d_step {
       attempt[K].phase == CANDIDATE && !HAS(attempt[K].votes, D) && MAY_VOTE ->
       promised[D] = attempt[K].epoch;
       attempt[K].votes = attempt[K].votes | BIT(D);
       if
       :: NEWER(copied[D], held[D], attempt[K].source, attempt[K].length) ->
          attempt[K].source = copied[D];
          attempt[K].length = held[D]
       :: else
       fi
     }
  :: d_step { MAY_COPY && copied[D] != K -> copy(attempt[K].adopted) }
  :: d_step { MAY_COPY && copied[D] == K && held[D] < attempt[K].length -> copy(held[D] + 1) }
  :: d_step {
       /* The leader records D for a vacant name, once D has applied the vacancy. */
       attempt[K].phase == LEADER ->
       read(K, attempt[K].length, SLOTS);
       if
       :: MAY_CHANGE(K) && !HAS(NAMES(voters), NAME(D)) && HAS_APPLIED && MAY_APPEND(K) ->
#ifndef WITHOUT_APPLIED_VACANCY
          applied[D] = position;
#endif
          appendIf(K, true, voters | BIT(D))
       :: else
       fi
     }
  od
}

#ifdef PREPARED
#ifdef WITHOUT_INIT_LIMIT
#define HAS_DATA(d) true
#else
#define HAS_DATA(d) (held[d] > 0 && attempt[copied[d]].commit > 0)
#endif

/* The operator runs "init" again after c has lost its disk. */
active proctype Operator() {
end:
  d_step { promised[C2] == 0 && HAS_DATA(0) && HAS_DATA(1) -> initial = initial | BIT(C2) }
}
#endif
