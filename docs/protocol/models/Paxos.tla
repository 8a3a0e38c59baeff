-------------------------------- MODULE Paxos --------------------------------
(* Multi-Paxos as docs/protocol/paxos.md tells it. Each action is named after the method that    *)
(* does it.                                                                                      *)
(*                                                                                               *)
(* An entry names all before it, so it is written here as the whole log that ends with it: a     *)
(* sequence as long as its slot. Each part is the ballot and the proposer that sealed it.        *)
(*                                                                                               *)
(* Messages are never lost from the model: `promises`, `proposals` and `acks` keep, for each     *)
(* ballot, whatever was sent in it, and any of that may arrive at any later time, again, or      *)
(* never. Prepare is left out: it says nothing but the ballot, so an acceptor may promise any    *)
(* ballot to anybody at any time.                                                                *)
(*                                                                                               *)
(* Left out: changes of members; snapshots; reads and leases; damaged and lost disks; and all    *)
(* that is there for speed only.                                                                 *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Node,                               \* everybody is proposer, acceptor and learner
  AcceptQuorum,                       \* so many decide a slot
  MaxBallot, MaxSlot, MaxRestarts,    \* bounds
  LeftOut                             \* rules of paxos.md that are not kept, by their names

VARIABLES
  promised,     \* of each acceptor: it accepts nothing below this ballot
  accepted,     \* of each acceptor and slot: the entry that it accepted last, and in which ballot
  leads,        \* of each proposer: the ballot that it leads; 0 if none
  promises,     \* of each ballot: Promise
  proposals,    \* of each ballot: Accept, as <<proposer, entry>>
  acks,         \* of each ballot and slot: Accepted, as who sent it
  told,         \* of each ballot: up to where its leader calls all decided, in Alive and Accept
  decided,      \* entries that a leader ever called decided, with all before them
  restarts

acceptors == <<promised, accepted, leads>>
messages == <<promises, proposals, acks, told>>
vars == <<acceptors, messages, decided, restarts>>

Ballot == 1..MaxBallot
Slot == 1..MaxSlot
Keeps(rule) == rule \notin LeftOut
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Prefix(e, n) == SubSeq(e, 1, n)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = Prefix(b, Len(a))

None == [in |-> 0, entry |-> <<>>]

(* Any two quorums of the two phases meet, and so do two of phase 1. *)
PromiseQuorum ==
  IF Keeps("Let quorums of both phases meet")
  THEN Max({Cardinality(Node) \div 2 + 1, Cardinality(Node) - AcceptQuorum + 1})
  ELSE Cardinality(Node) \div 2

Init ==
  /\ promised = [n \in Node |-> 0] /\ leads = [n \in Node |-> 0]
  /\ accepted = [n \in Node |-> [s \in Slot |-> None]]
  /\ promises = [b \in Ballot |-> {}] /\ proposals = [b \in Ballot |-> {}]
  /\ acks = [b \in Ballot |-> [s \in Slot |-> {}]] /\ told = [b \in Ballot |-> 0]
  /\ decided = {} /\ restarts = 0

-----------------------------------------------------------------------------
(* Phase 1 *)

Promise(n, proposer, b) ==
  /\ n # proposer
  /\ b > promised[n] \/ (b = promised[n] /\ ~Keeps("One proposer a ballot"))
  /\ promised' = [promised EXCEPT ![n] = b] /\ leads' = [leads EXCEPT ![n] = 0]
  /\ promises' = [promises EXCEPT ![b] = @ \cup {[by |-> n, to |-> proposer, votes |-> accepted[n]]}]
  /\ UNCHANGED <<accepted, proposals, acks, told, decided, restarts>>

Answers(n, b) == {p \in promises[b] : p.to = n}

(* What the proposer knows to have been accepted for a slot, by itself and by those who promised. *)
Votes(n, b, s) ==
  {vote \in {accepted[n][s]} \cup {p.votes[s] : p \in Answers(n, b)} : vote.in > 0}

(* The log that it proposes up to a slot. A slot gets a no-op if it has no votes, or if
   the entry that was accepted last does not link to the slot before. *)
RECURSIVE Choice(_, _, _)
Choice(n, b, s) ==
  IF s = 0 THEN <<>> ELSE
  LET before == Choice(n, b, s - 1)
      votes == Votes(n, b, s)
      ballots == {vote.in : vote \in votes}
      wanted == IF Keeps("Propose what was accepted last") THEN Max(ballots) ELSE Min(ballots)
      found == (CHOOSE vote \in votes : vote.in = wanted).entry
  IN IF votes # {} /\ IsPrefix(before, found) THEN found ELSE Append(before, <<b, n>>)

(* Enough have promised: the proposer promises itself the ballot, and accepts what it proposes. *)
Take(n, b) ==
  LET last == Max({0} \cup {s \in Slot : Votes(n, b, s) # {}})
      log == Choice(n, b, last)
  IN
  /\ b > promised[n] \/ (b = promised[n] /\ leads[n] # b /\ ~Keeps("One proposer a ballot"))
  /\ Cardinality({n} \cup {p.by : p \in Answers(n, b)}) >= PromiseQuorum
  /\ promised' = [promised EXCEPT ![n] = b] /\ leads' = [leads EXCEPT ![n] = b]
  /\ accepted' = [accepted EXCEPT ![n] =
       [s \in Slot |-> IF s <= last THEN [in |-> b, entry |-> Prefix(log, s)] ELSE None]]
  /\ proposals' = [proposals EXCEPT ![b] = @ \cup {<<n, Prefix(log, s)>> : s \in 1..last}]
  /\ acks' = [acks EXCEPT ![b] = [s \in Slot |-> IF s <= last THEN @[s] \cup {n} ELSE @[s]]]
  /\ UNCHANGED <<promises, told, decided, restarts>>

-----------------------------------------------------------------------------
(* Phase 2 *)

OwnLog(n) ==
  LET own == {p \in proposals[leads[n]] : p[1] = n}
  IN IF own = {} THEN <<>> ELSE (CHOOSE p \in own : \A q \in own : Len(q[2]) <= Len(p[2]))[2]

OnSubmitted(n) ==
  /\ leads[n] > 0 /\ Len(OwnLog(n)) < MaxSlot
  /\ proposals' = [proposals EXCEPT ![leads[n]] =
       @ \cup {<<n, Append(OwnLog(n), <<leads[n], n>>)>>}]
  /\ UNCHANGED <<acceptors, promises, acks, told, decided, restarts>>

(* An entry that links to the log is accepted with all before it, and what does not go with it gives
   way. One beyond a gap is accepted by itself. A leader accepts its own like everybody else. *)
Accept(n, b) ==
  \E p \in proposals[b] :
    LET entry == p[2]
        slot == Len(entry)
        links == slot = 1 \/ accepted[n][slot - 1].entry = Prefix(entry, slot - 1)
        taken == IF links THEN 1..slot ELSE {slot}
        goes(s) == s > slot /\ links /\ accepted[n][s].in > 0 /\ ~IsPrefix(entry, accepted[n][s].entry)
    IN
    /\ b >= promised[n] \/ ~Keeps("Accept nothing below the promise")
    /\ promised' = [promised EXCEPT ![n] = Max({@, b})]
    /\ leads' = [leads EXCEPT ![n] = IF b > promised[n] THEN 0 ELSE @]
    /\ accepted' = [accepted EXCEPT ![n] = [s \in Slot |->
         IF s \in taken THEN [in |-> b, entry |-> Prefix(entry, s)] ELSE IF goes(s) THEN None ELSE @[s]]]
    /\ acks' = [acks EXCEPT ![b] = [s \in Slot |-> IF s \in taken THEN @[s] \cup {n} ELSE @[s]]]
    /\ UNCHANGED <<promises, proposals, told, decided, restarts>>

(* A leader counts who has accepted its proposals: each slot by itself, and all up to the last. *)
Count(n, slot) ==
  LET b == leads[n]
      counted(s) == IF Keeps("Count one ballot alone") THEN acks[b][s]
                                                       ELSE UNION {acks[c][s] : c \in 1..b}
  IN
  /\ b > 0 /\ slot <= Len(OwnLog(n)) /\ slot > told[b]
  /\ \A s \in 1..slot :
       Cardinality(counted(s)) >= AcceptQuorum \/ (s < slot /\ ~Keeps("Apply in order"))
  /\ decided' = decided \cup {Prefix(OwnLog(n), slot)}
  /\ told' = [told EXCEPT ![b] = slot]
  /\ UNCHANGED <<acceptors, promises, proposals, acks, restarts>>

(* Power is cut. Only what was not durable is gone, and nobody has been told of that. *)
Restart(n) ==
  /\ restarts < MaxRestarts /\ restarts' = restarts + 1
  /\ leads' = [leads EXCEPT ![n] = 0]
  /\ IF Keeps("Promise only what is durable") THEN UNCHANGED <<promised, accepted>>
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
(* What holds *)

OneHistory == \A a, b \in decided : IsPrefix(a, b) \/ IsPrefix(b, a)

OneProposerABallot == \A b \in Ballot : Cardinality({p[1] : p \in proposals[b]}) <= 1

(* What a learner applies: its leader calls the slot decided, and it has accepted something there. *)
Learns(n, s) ==
  /\ promised[n] > 0 /\ s <= told[promised[n]] /\ accepted[n][s].in > 0
  /\ accepted[n][s].in = promised[n] \/ ~Keeps("Learn only what was accepted in the leader's ballot")

LearnedIsDecided ==
  \A n \in Node, s \in Slot : Learns(n, s) => \E e \in decided : IsPrefix(accepted[n][s].entry, e)
=============================================================================
