-------------------------------- MODULE Raft --------------------------------
(* Raft as described in docs/protocol/raft.md. Each action is named after the method that          *)
(* implements it.                                                                                  *)
(*                                                                                                 *)
(* Messages are never removed: `asked`, `votes`, `ledger` and `acked` keep everything sent in each *)
(* term, and any message may arrive late, repeatedly or never. A leader's log only grows, so       *)
(* `ledger` contains every entry that the leader sends.                                            *)
(*                                                                                                 *)
(* The term and the vote are persisted before any message that depends on them, so the model makes *)
(* them durable immediately. The log is different: a leader sends entries before it has persisted  *)
(* them.                                                                                           *)
(*                                                                                                 *)
(* Not modeled: pre-votes (they change no term), snapshots, corrupt or lost disks, and             *)
(* optimizations.                                                                                  *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Node,                            \* all nodes that are ever members
  Founders,                        \* the initial voters
  OtherVoters,                     \* possible voter sets after a membership change
  Nil,                             \* the value of `vote` before a replica has voted
  MaxTerm, MaxLog, MaxRestarts,    \* bounds
  LeftOut                          \* rules to disable, to check that an invariant fails:
                                   \* names from raft.md, or sections of the paper

VARIABLES
  term, vote, role,   \* per replica
  log,                \* entries [term, old, new]; old and new are the voters of a joint configuration
  durable,            \* the number of entries on disk
  agreed,             \* the number of entries known to match the current leader's log
  commit,
  asked,              \* per term: RequestVote messages
  votes,              \* per term: granted votes, as <<voter, candidate>>
  ledger, announcedCommits,       \* per term: the log and the commit index that the leader has sent
  acked,              \* per term: the highest match index that each replica has acknowledged
  decided,            \* the committed log
  restarts

replicas == <<term, vote, role, log, durable, agreed, commit>>
messages == <<asked, votes, ledger, announcedCommits, acked>>
vars == <<replicas, messages, decided, restarts>>

Keeps(rule) == rule \notin LeftOut
Larger(a, b) == IF a > b THEN a ELSE b
Smaller(a, b) == IF a < b THEN a ELSE b
Prefix(l, n) == SubSeq(l, 1, n)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = Prefix(b, Len(a))

TermAt(l, n) == IF n = 0 THEN 0 ELSE l[n].term
LastTerm(l) == TermAt(l, Len(l))
Members(l) == IF l = <<>> THEN [old |-> Founders, new |-> Founders]
                          ELSE [old |-> l[Len(l)].old, new |-> l[Len(l)].new]
Majority(S, voters) == 2 * Cardinality(S \cap voters) > Cardinality(voters)
Quorum(S, members) == Majority(S, members.old) /\ Majority(S, members.new)
Entry(t, members) == [term |-> t, old |-> members.old, new |-> members.new]

Init ==
  /\ term = [n \in Node |-> 0] /\ vote = [n \in Node |-> Nil]
  /\ role = [n \in Node |-> "follower"] /\ log = [n \in Node |-> <<>>]
  /\ durable = [n \in Node |-> 0] /\ agreed = [n \in Node |-> 0] /\ commit = [n \in Node |-> 0]
  /\ asked = [t \in 1..MaxTerm |-> {}] /\ votes = [t \in 1..MaxTerm |-> {}]
  /\ ledger = [t \in 1..MaxTerm |-> <<>>] /\ announcedCommits = [t \in 1..MaxTerm |-> 0]
  /\ acked = [t \in 1..MaxTerm |-> [n \in Node |-> 0]]
  /\ decided = <<>> /\ restarts = 0

-----------------------------------------------------------------------------
(* Elections *)

StartVote(n) ==
  LET t == term[n] + 1 IN
  /\ role[n] # "leader" /\ t <= MaxTerm
  /\ n \in Members(log[n]).old \cup Members(log[n]).new
  /\ term' = [term EXCEPT ![n] = t] /\ vote' = [vote EXCEPT ![n] = n]
  /\ role' = [role EXCEPT ![n] = "candidate"] /\ agreed' = [agreed EXCEPT ![n] = 0]
  /\ asked' = [asked EXCEPT ![t] = @ \cup
                {[from |-> n, last |-> Len(log[n]), lastTerm |-> LastTerm(log[n])]}]
  /\ votes' = [votes EXCEPT ![t] = @ \cup {<<n, n>>}]
  /\ UNCHANGED <<log, durable, commit, ledger, announcedCommits, acked, decided, restarts>>

(* Any message with a later term triggers this step. Each skipped term also had an election. *)
EnterTerm(n) ==
  LET t == term[n] + 1 IN
  /\ t <= MaxTerm /\ asked[t] # {}
  /\ term' = [term EXCEPT ![n] = t] /\ vote' = [vote EXCEPT ![n] = Nil]
  /\ role' = [role EXCEPT ![n] = "follower"] /\ agreed' = [agreed EXCEPT ![n] = 0]
  /\ UNCHANGED <<log, durable, commit, messages, decided, restarts>>

OnRequestVote(n) ==
  \E question \in asked[term[n]] :
    /\ role[n] # "leader" /\ question.from # n
    /\ vote[n] \in {Nil, question.from} \/ ~Keeps("Vote at most once per term (5.2)")
    /\ \/ question.lastTerm > LastTerm(log[n])
       \/ question.lastTerm = LastTerm(log[n]) /\ question.last >= Len(log[n])
       \/ ~Keeps("Vote only for an up-to-date candidate (5.4.1)")
    /\ vote' = [vote EXCEPT ![n] = question.from]
    /\ votes' = [votes EXCEPT ![term[n]] = @ \cup {<<n, question.from>>}]
    /\ UNCHANGED <<term, role, log, durable, agreed, commit, asked, ledger, announcedCommits, acked, decided, restarts>>

(* Followers may receive an entry as soon as the leader has appended it. *)
Appends(n, entry) ==
  /\ Len(log[n]) < MaxLog
  /\ log' = [log EXCEPT ![n] = Append(@, entry)]
  /\ ledger' = [ledger EXCEPT ![term[n]] = Append(log[n], entry)]

(* A leader begins with an entry of its own term. *)
Lead(n) ==
  /\ role[n] = "candidate"
  /\ Quorum({v \in Node : <<v, n>> \in votes[term[n]]}, Members(log[n]))
  /\ role' = [role EXCEPT ![n] = "leader"]
  /\ Appends(n, Entry(term[n], Members(log[n])))
  /\ announcedCommits' = [announcedCommits EXCEPT ![term[n]] = commit[n]]
  /\ UNCHANGED <<term, vote, durable, agreed, commit, asked, votes, acked, decided, restarts>>

(* The leader steps down after losing its quorum or to transfer leadership. The term is unchanged. *)
StepDown(n) ==
  /\ role[n] = "leader" /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, vote, log, durable, agreed, commit, messages, decided, restarts>>

-----------------------------------------------------------------------------
(* Replication *)

OnSubmitted(n) ==
  /\ role[n] = "leader" /\ Appends(n, Entry(term[n], Members(log[n])))
  /\ UNCHANGED <<term, vote, role, durable, agreed, commit, asked, votes, announcedCommits, acked, decided, restarts>>

(* Each message carries at most one entry. A larger batch is equivalent to several messages. *)
OnAppend(n, prev, count) ==
  LET leaders == ledger[term[n]]
      through == prev + count
      matches == \/ count = 0
                 \/ /\ Len(log[n]) >= through
                    /\ TermAt(log[n], through) = leaders[through].term
                    /\ Keeps("Truncate the log only at a conflicting entry")
  IN
  /\ role[n] # "leader" /\ through <= Len(leaders) /\ prev <= Len(log[n])
  /\ TermAt(log[n], prev) = TermAt(leaders, prev) \/ ~Keeps("Append only if the preceding entry matches (5.3)")
  /\ log' = [log EXCEPT ![n] = IF matches THEN @ ELSE Append(Prefix(@, prev), leaders[through])]
  /\ durable' = [durable EXCEPT ![n] = IF matches THEN @ ELSE Smaller(@, prev)]
  /\ agreed' = [agreed EXCEPT ![n] = Larger(@, through)]
  /\ commit' = [commit EXCEPT ![n] = Larger(@, Smaller(announcedCommits[term[n]], through))]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ acked' = IF Keeps("Persist before responding") THEN acked
              ELSE [acked EXCEPT ![term[n]][n] = Larger(@, through)]
  /\ UNCHANGED <<term, vote, asked, votes, ledger, announcedCommits, decided, restarts>>

(* The whole log is now durable, so the pending acknowledgement is sent. *)
OnPersisted(n) ==
  /\ term[n] > 0
  /\ durable' = [durable EXCEPT ![n] = Len(log[n])]
  /\ acked' = [acked EXCEPT ![term[n]][n] = IF role[n] = "leader" THEN Len(log[n]) ELSE Larger(@, agreed[n])]
  /\ UNCHANGED <<term, vote, role, log, agreed, commit, asked, votes, ledger, announcedCommits, decided, restarts>>

AdvanceCommit(n, slot) ==
  /\ role[n] = "leader" /\ slot \in commit[n] + 1 .. Len(log[n])
  /\ log[n][slot].term = term[n] \/ ~Keeps("Count replicas only for entries of the current term")
  /\ Quorum({v \in Node : acked[term[n]][v] >= slot}, Members(log[n]))
  /\ commit' = [commit EXCEPT ![n] = slot] /\ announcedCommits' = [announcedCommits EXCEPT ![term[n]] = slot]
  /\ decided' = IF slot > Len(decided) THEN Prefix(log[n], slot) ELSE decided
  /\ UNCHANGED <<term, vote, role, log, durable, agreed, asked, votes, ledger, acked, restarts>>

-----------------------------------------------------------------------------
(* Membership changes and restarts *)

(* Joint consensus: first the old and new voters decide together, then the new voters alone. *)
Configure(n) ==
  LET now == Members(log[n])
      joint == now.old = now.new /\ Keeps("Require both majorities during joint consensus")
  IN
  /\ role[n] = "leader" /\ TermAt(log[n], commit[n]) = term[n]
  /\ Members(Prefix(log[n], commit[n])) = now \/ ~Keeps("Allow only one membership change at a time")
  /\ \E next \in IF now.old = now.new THEN OtherVoters ELSE {now.new} :
       /\ next # now.old /\ n \in next
       /\ Appends(n, Entry(term[n], [old |-> IF joint THEN now.old ELSE next, new |-> next]))
  /\ UNCHANGED <<term, vote, role, durable, agreed, commit, asked, votes, announcedCommits, acked, decided, restarts>>

(* A power loss erases everything that is not durable. *)
Restart(n) ==
  /\ restarts < MaxRestarts /\ restarts' = restarts + 1
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ log' = [log EXCEPT ![n] = Prefix(@, durable[n])]
  /\ agreed' = [agreed EXCEPT ![n] = 0] /\ commit' = [commit EXCEPT ![n] = 0]
  /\ vote' = IF Keeps("Persist before responding") THEN vote ELSE [vote EXCEPT ![n] = Nil]
  /\ UNCHANGED <<term, durable, messages, decided>>

(* The state in Figure 8 of the paper: two leaders have each stored an entry only locally. From   *)
(* here, committing entries of earlier terms by counting replicas violates safety in a few steps. *)
Figure8 ==
  LET a == CHOOSE n \in Node : TRUE
      b == CHOOSE n \in Node \ {a} : TRUE
      c == CHOOSE n \in Node \ {a, b} : TRUE
      first == Entry(1, Members(<<>>))
      second == Entry(2, Members(<<>>))
  IN
  /\ term = [n \in Node |-> 2] /\ vote = [n \in Node |-> IF n = a THEN Nil ELSE b]
  /\ role = [n \in Node |-> "follower"]
  /\ log = [n \in Node |-> IF n = a THEN <<first>> ELSE IF n = b THEN <<second>> ELSE <<>>]
  /\ durable = [n \in Node |-> Len(log[n])]
  /\ agreed = [n \in Node |-> 0] /\ commit = [n \in Node |-> 0]
  /\ asked = [t \in 1..MaxTerm |->
       IF t > 2 THEN {} ELSE {[from |-> IF t = 1 THEN a ELSE b, last |-> 0, lastTerm |-> 0]}]
  /\ votes = [t \in 1..MaxTerm |->
       IF t = 1 THEN {<<a, a>>, <<c, a>>} ELSE IF t = 2 THEN {<<b, b>>, <<c, b>>} ELSE {}]
  /\ ledger = [t \in 1..MaxTerm |-> IF t = 1 THEN <<first>> ELSE IF t = 2 THEN <<second>> ELSE <<>>]
  /\ announcedCommits = [t \in 1..MaxTerm |-> 0]
  /\ acked = [t \in 1..MaxTerm |-> [n \in Node |-> 0]]
  /\ decided = <<>> /\ restarts = 0

Next ==
  \E n \in Node :
    \/ StartVote(n) \/ EnterTerm(n) \/ Lead(n) \/ StepDown(n)
    \/ OnSubmitted(n) \/ OnPersisted(n) \/ Configure(n) \/ Restart(n)
    \/ term[n] > 0 /\ OnRequestVote(n)
    \/ term[n] > 0 /\ \E prev \in 0..MaxLog, count \in 0..1 : OnAppend(n, prev, count)
    \/ \E slot \in 1..MaxLog : AdvanceCommit(n, slot)

Spec == Init /\ [][Next]_vars
Alike == Permutations(Node)

-----------------------------------------------------------------------------
(* Invariants *)

OneLeaderATerm ==
  \A a, b \in Node : role[a] = "leader" /\ role[b] = "leader" /\ term[a] = term[b] => a = b

LogsMatch ==
  \A a, b \in Node : \A slot \in 1..Smaller(Len(log[a]), Len(log[b])) :
    log[a][slot].term = log[b][slot].term => Prefix(log[a], slot) = Prefix(log[b], slot)

(* Every replica's committed entries match the committed log. *)
CommittedIsDecided ==
  \A n \in Node : commit[n] <= Len(log[n]) /\ IsPrefix(Prefix(log[n], commit[n]), decided)

(* A leader that has not been superseded has all committed entries. *)
LeadersAreComplete ==
  \A n \in Node :
    role[n] = "leader" /\ (\A other \in Node : term[other] <= term[n]) => IsPrefix(decided, log[n])

(* Committed entries are durable on enough replicas to survive any power loss. *)
DecidedIsDurable ==
  Quorum({n \in Node : IsPrefix(decided, Prefix(log[n], durable[n]))}, Members(decided))
=============================================================================
