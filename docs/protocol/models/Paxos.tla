-------------------------------- MODULE Paxos --------------------------------
(* Multi-Paxos as described in docs/protocol/paxos.md. Each action is named after the method that *)
(* implements it.                                                                                 *)
(*                                                                                                *)
(* An entry's hash identifies all earlier entries, so the model represents an entry as the whole  *)
(* log that ends with it. Each element is the ballot and the proposer that created the entry.     *)
(*                                                                                                *)
(* Messages are never removed: `promises`, `proposals` and `acks` keep everything sent in each    *)
(* ballot, and any message may arrive late, repeatedly or never. Prepare is omitted because it    *)
(* carries only the ballot: an acceptor may promise any ballot to any proposer at any time.       *)
(*                                                                                                *)
(* Not modeled: membership changes, snapshots, reads, leases, corrupt or lost disks, and          *)
(* optimizations.                                                                                 *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Node,                               \* every node is proposer, acceptor and learner
  AcceptQuorum,                       \* the size of a phase 2 quorum
  MaxBallot, MaxSlot, MaxRestarts,    \* bounds
  LeftOut                             \* names of the disabled rules of paxos.md

VARIABLES
  promised,     \* per acceptor: the lowest ballot that it may accept
  accepted,     \* per acceptor and slot: the last accepted entry and its ballot
  leads,        \* per proposer: the ballot that it leads, or 0
  promises,     \* per ballot: Promise messages
  proposals,    \* per ballot: Accept messages, as <<proposer, entry>>
  acks,         \* per ballot and slot: the senders of Accepted
  announcedCommits, \* per ballot: the last slot that its leader has announced as decided
  decided,      \* the entries that any leader has decided, with their predecessors
  restarts

acceptors == <<promised, accepted, leads>>
messages == <<promises, proposals, acks, announcedCommits>>
vars == <<acceptors, messages, decided, restarts>>

Ballot == 1..MaxBallot
Slot == 1..MaxSlot
Keeps(rule) == rule \notin LeftOut
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Prefix(e, n) == SubSeq(e, 1, n)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = Prefix(b, Len(a))

None == [in |-> 0, entry |-> <<>>]

(* Every phase 1 quorum intersects every other quorum of either phase. *)
PromiseQuorum ==
  IF Keeps("Make the quorums of both phases intersect")
  THEN Max({Cardinality(Node) \div 2 + 1, Cardinality(Node) - AcceptQuorum + 1})
  ELSE Cardinality(Node) \div 2

Init ==
  /\ promised = [n \in Node |-> 0] /\ leads = [n \in Node |-> 0]
  /\ accepted = [n \in Node |-> [s \in Slot |-> None]]
  /\ promises = [b \in Ballot |-> {}] /\ proposals = [b \in Ballot |-> {}]
  /\ acks = [b \in Ballot |-> [s \in Slot |-> {}]] /\ announcedCommits = [b \in Ballot |-> 0]
  /\ decided = {} /\ restarts = 0

-----------------------------------------------------------------------------
(* Phase 1 *)

Promise(n, proposer, b) ==
  /\ n # proposer
  /\ b > promised[n] \/ (b = promised[n] /\ ~Keeps("One proposer per ballot"))
  /\ promised' = [promised EXCEPT ![n] = b] /\ leads' = [leads EXCEPT ![n] = 0]
  /\ promises' = [promises EXCEPT ![b] = @ \cup {[by |-> n, to |-> proposer, votes |-> accepted[n]]}]
  /\ UNCHANGED <<accepted, proposals, acks, announcedCommits, decided, restarts>>

Answers(n, b) == {p \in promises[b] : p.to = n}

(* The accepted values for a slot that the proposer knows from its own log and from promises. *)
Votes(n, b, s) ==
  {vote \in {accepted[n][s]} \cup {p.votes[s] : p \in Answers(n, b)} : vote.in > 0}

(* The log that a new leader proposes up to a slot. A slot gets a no-op if it has no votes, or if
   the entry that was accepted last does not link to the slot before. *)
RECURSIVE Choice(_, _, _)
Choice(n, b, s) ==
  IF s = 0 THEN <<>> ELSE
  LET before == Choice(n, b, s - 1)
      votes == Votes(n, b, s)
      ballots == {vote.in : vote \in votes}
      wanted == IF Keeps("Propose the value with the highest ballot") THEN Max(ballots) ELSE Min(ballots)
      found == (CHOOSE vote \in votes : vote.in = wanted).entry
  IN IF votes # {} /\ IsPrefix(before, found) THEN found ELSE Append(before, <<b, n>>)

(* A quorum has promised. The proposer promises the ballot too, and accepts its own proposals. *)
Take(n, b) ==
  LET last == Max({0} \cup {s \in Slot : Votes(n, b, s) # {}})
      log == Choice(n, b, last)
  IN
  /\ b > promised[n] \/ (b = promised[n] /\ leads[n] # b /\ ~Keeps("One proposer per ballot"))
  /\ Cardinality({n} \cup {p.by : p \in Answers(n, b)}) >= PromiseQuorum
  /\ promised' = [promised EXCEPT ![n] = b] /\ leads' = [leads EXCEPT ![n] = b]
  /\ accepted' = [accepted EXCEPT ![n] =
       [s \in Slot |-> IF s <= last THEN [in |-> b, entry |-> Prefix(log, s)] ELSE None]]
  /\ proposals' = [proposals EXCEPT ![b] = @ \cup {<<n, Prefix(log, s)>> : s \in 1..last}]
  /\ acks' = [acks EXCEPT ![b] = [s \in Slot |-> IF s <= last THEN @[s] \cup {n} ELSE @[s]]]
  /\ UNCHANGED <<promises, announcedCommits, decided, restarts>>

-----------------------------------------------------------------------------
(* Phase 2 *)

OwnLog(n) ==
  LET own == {p \in proposals[leads[n]] : p[1] = n}
  IN IF own = {} THEN <<>> ELSE (CHOOSE p \in own : \A q \in own : Len(q[2]) <= Len(p[2]))[2]

OnSubmitted(n) ==
  /\ leads[n] > 0 /\ Len(OwnLog(n)) < MaxSlot
  /\ proposals' = [proposals EXCEPT ![leads[n]] =
       @ \cup {<<n, Append(OwnLog(n), <<leads[n], n>>)>>}]
  /\ UNCHANGED <<acceptors, promises, acks, announcedCommits, decided, restarts>>

(* An entry that links to the log is accepted with its predecessors, and replaces conflicting
   entries. An entry beyond a gap is accepted alone. The leader is an acceptor like any other. *)
Accept(n, b) ==
  \E p \in proposals[b] :
    LET entry == p[2]
        slot == Len(entry)
        links == slot = 1 \/ accepted[n][slot - 1].entry = Prefix(entry, slot - 1)
        taken == IF links THEN 1..slot ELSE {slot}
        goes(s) == s > slot /\ links /\ accepted[n][s].in > 0 /\ ~IsPrefix(entry, accepted[n][s].entry)
    IN
    /\ b >= promised[n] \/ ~Keeps("Reject proposals below the promised ballot")
    /\ promised' = [promised EXCEPT ![n] = Max({@, b})]
    /\ leads' = [leads EXCEPT ![n] = IF b > promised[n] THEN 0 ELSE @]
    /\ accepted' = [accepted EXCEPT ![n] = [s \in Slot |->
         IF s \in taken THEN [in |-> b, entry |-> Prefix(entry, s)] ELSE IF goes(s) THEN None ELSE @[s]]]
    /\ acks' = [acks EXCEPT ![b] = [s \in Slot |-> IF s \in taken THEN @[s] \cup {n} ELSE @[s]]]
    /\ UNCHANGED <<promises, proposals, announcedCommits, decided, restarts>>

(* The leader counts acceptances separately for every slot up to the one that it decides. *)
Count(n, slot) ==
  LET b == leads[n]
      counted(s) == IF Keeps("Count votes within one ballot") THEN acks[b][s]
                                                       ELSE UNION {acks[c][s] : c \in 1..b}
  IN
  /\ b > 0 /\ slot <= Len(OwnLog(n)) /\ slot > announcedCommits[b]
  /\ \A s \in 1..slot :
       Cardinality(counted(s)) >= AcceptQuorum \/ (s < slot /\ ~Keeps("Apply in order"))
  /\ decided' = decided \cup {Prefix(OwnLog(n), slot)}
  /\ announcedCommits' = [announcedCommits EXCEPT ![b] = slot]
  /\ UNCHANGED <<acceptors, promises, proposals, acks, restarts>>

(* A power loss erases only volatile state, which no sent message depends on. *)
Restart(n) ==
  /\ restarts < MaxRestarts /\ restarts' = restarts + 1
  /\ leads' = [leads EXCEPT ![n] = 0]
  /\ IF Keeps("Persist before responding") THEN UNCHANGED <<promised, accepted>>
     ELSE /\ promised' = [promised EXCEPT ![n] = 0]
          /\ accepted' = [accepted EXCEPT ![n] = [s \in Slot |-> None]]
  /\ UNCHANGED <<messages, decided>>

Next ==
  \E n \in Node :
    \/ \E b \in Ballot : Take(n, b) \/ Accept(n, b) \/ \E proposer \in Node : Promise(n, proposer, b)
    \/ OnSubmitted(n) \/ Restart(n) \/ \E slot \in Slot : Count(n, slot)

Spec == Init /\ [][Next]_vars
Alike == Permutations(Node)

-----------------------------------------------------------------------------
(* Invariants *)

OneHistory == \A a, b \in decided : IsPrefix(a, b) \/ IsPrefix(b, a)

OneProposerABallot == \A b \in Ballot : Cardinality({p[1] : p \in proposals[b]}) <= 1

(* A learner applies a slot once its leader reports it as decided and it has accepted a value. *)
Learns(n, s) ==
  /\ promised[n] > 0 /\ s <= announcedCommits[promised[n]] /\ accepted[n][s].in > 0
  /\ accepted[n][s].in = promised[n] \/ ~Keeps("Learn only what was accepted in the leader's ballot")

LearnedIsDecided ==
  \A n \in Node, s \in Slot : Learns(n, s) => \E e \in decided : IsPrefix(accepted[n][s].entry, e)
=============================================================================
