--------------------------------- MODULE Vsr ---------------------------------
(* Viewstamped Replication as described in docs/protocol/vsr.md. Each action is named after the    *)
(* method that implements it. A log is the sequence of the views in which its ops originated. Two  *)
(* logs with the same view at an op are equal up to that op, which the model also checks.          *)
(*                                                                                                 *)
(* `offers`, `ledger` and `acked` keep everything sent in each view, and any message may arrive    *)
(* late, repeatedly or never. StartViewChange is omitted because safety does not depend on it: any *)
(* replica may enter a later view at any time. A backup's ops count once they are durable. A       *)
(* primary sends ops before it has persisted them.                                                 *)
(*                                                                                                 *)
(* Not modeled: checkpoints, membership changes, lost disks, and optimizations.                    *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  Replicas,                                  \* the number of replicas
  MaxView, MaxLog, MaxRestarts, MaxDamage,   \* bounds
  LeftOut                                    \* names of the disabled rules of vsr.md

VARIABLES
  view, lastNormal, status,   \* per replica
  log,                        \* the log of the last normal view
  here,                       \* the number of ops stored locally; of the others, only the view is known
  damaged,                    \* the stored ops that are corrupt
  durable,                    \* the number of durable ops; only a primary has ops that are not durable
  commit,
  offers,                     \* per view: DoViewChange messages
  ledger, announcedCommits,               \* per view: the log and commit-number sent in StartView, Prepare and Commit
  acked,                      \* per view: the highest op in each replica's PrepareOk
  decided,                    \* the committed log
  restarts, damages

own == <<view, lastNormal, status, log, here, damaged, durable, commit>>
messages == <<offers, ledger, announcedCommits, acked>>
ghosts == <<decided, restarts, damages>>
vars == <<own, messages, ghosts>>

Node == 1..Replicas
Primary(v) == (v % Replicas) + 1
Quorum == (Replicas \div 2) + 1
Keeps(rule) == rule \notin LeftOut
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Smaller(a, b) == IF a < b THEN a ELSE b
Prefix(l, n) == SubSeq(l, 1, n)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = Prefix(b, Len(a))

(* The length of the common prefix of two logs. *)
Agreement(a, b) == Max({k \in 0..Smaller(Len(a), Len(b)) : k = 0 \/ a[k] = b[k]})

(* A replica acknowledges only the ops before its first corrupt op not known to be committed. *)
Sound(have, bad, committed) ==
  Max({k \in 0..have : \A op \in bad : op <= k => op <= committed})

Init ==
  /\ view = [n \in Node |-> 0] /\ lastNormal = [n \in Node |-> 0]
  /\ status = [n \in Node |-> "backup"]
  /\ log = [n \in Node |-> <<>>] /\ here = [n \in Node |-> 0] /\ damaged = [n \in Node |-> {}]
  /\ durable = [n \in Node |-> 0] /\ commit = [n \in Node |-> 0]
  /\ offers = [v \in 1..MaxView |-> {}] /\ ledger = [v \in 1..MaxView |-> <<>>]
  /\ announcedCommits = [v \in 1..MaxView |-> 0] /\ acked = [v \in 1..MaxView |-> [n \in Node |-> 0]]
  /\ decided = <<>> /\ restarts = 0 /\ damages = 0

-----------------------------------------------------------------------------
(* View changes *)

(* A replica enters the next view and sends its log to that view's primary. Skipping views is *)
(* equivalent to losing the DoViewChange messages for them.                                   *)
Enter(n) ==
  LET v == view[n] + 1 IN
  /\ v <= MaxView
  /\ view' = [view EXCEPT ![n] = v] /\ status' = [status EXCEPT ![n] = "view-change"]
  /\ durable' = [durable EXCEPT ![n] = here[n]]
  /\ offers' = [offers EXCEPT ![v] = @ \cup
       {[from |-> n, lastNormal |-> lastNormal[n], commit |-> commit[n],
         log |-> log[n], here |-> here[n], damaged |-> damaged[n]]}]
  /\ UNCHANGED <<lastNormal, log, here, damaged, commit, ledger, announcedCommits, acked, ghosts>>

Holds(offer, op, v) == op <= offer.here /\ offer.log[op] = v /\ op \notin offer.damaged
Denies(offer, op, v) ==
  /\ ~Holds(offer, op, v)
  /\ ~(op <= offer.here /\ offer.log[op] = v) \/ ~Keeps("Never nack a damaged op")

(* LogSelector.choose: longest log of the latest normal view, without the suffix that is   *)
(* provably uncommitted.                                                                   *)
Longest(given) ==
  LET latest == Max({o.lastNormal : o \in given})
      canon == IF Keeps("Compare logs by last normal view before length")
               THEN {o \in given : o.lastNormal = latest} ELSE given
  IN (CHOOSE o \in canon : \A other \in canon : Len(other.log) <= Len(o.log)).log
Unheld(given, l) == {op \in 1..Len(l) : \A o \in given : ~Holds(o, op, l[op])}
FirstUnheld(given, l) == CHOOSE op \in Unheld(given, l) : \A other \in Unheld(given, l) : op <= other
MayCut(given, l, op) ==
  \/ Cardinality({o \in given : Denies(o, op, l[op])}) >= Replicas - Quorum + 1
  \/ ~Keeps("Truncate only ops that a quorum has nacked")

(* The new primary adopts the chosen log. It may still have to fetch some of the ops. *)
Choose(n, given) ==
  LET v == view[n]
      longest == Longest(given)
      whole == Unheld(given, longest) = {}
      chosen == IF whole THEN longest ELSE Prefix(longest, FirstUnheld(given, longest) - 1)
      agreed == Agreement(Prefix(log[n], here[n]), chosen)
  IN
  /\ Primary(v) = n /\ status[n] = "view-change" /\ lastNormal[n] < v
  /\ \E o \in given : o.from = n
  /\ Cardinality(given) >= Quorum
  /\ IF whole THEN TRUE ELSE MayCut(given, longest, FirstUnheld(given, longest))
  /\ lastNormal' = [lastNormal EXCEPT ![n] = v] /\ status' = [status EXCEPT ![n] = "completing"]
  /\ log' = [log EXCEPT ![n] = chosen] /\ here' = [here EXCEPT ![n] = agreed]
  /\ damaged' = [damaged EXCEPT ![n] = {op \in @ : op <= agreed}]
  /\ durable' = [durable EXCEPT ![n] = agreed]
  /\ UNCHANGED <<view, commit, messages, ghosts>>

(* Fetches a missing op from any replica that has it. *)
HasOp(other, op, v) == op <= here[other] /\ log[other][op] = v /\ op \notin damaged[other]

Fetch(n) ==
  LET op == here[n] + 1 IN
  /\ status[n] = "completing" /\ op <= Len(log[n])
  /\ \E other \in Node : HasOp(other, op, log[n][op])
  /\ here' = [here EXCEPT ![n] = op] /\ durable' = [durable EXCEPT ![n] = op]
  /\ UNCHANGED <<view, lastNormal, status, log, damaged, commit, messages, ghosts>>

Lead(n) ==
  /\ status[n] = "completing"
  /\ here[n] = Len(log[n]) \/ ~Keeps("Fetch missing ops before starting a view")
  /\ \A op \in damaged[n] : op <= commit[n]
  /\ status' = [status EXCEPT ![n] = "primary"]
  /\ ledger' = [ledger EXCEPT ![view[n]] = log[n]]
  /\ acked' = [acked EXCEPT ![view[n]][n] = here[n]]
  /\ UNCHANGED <<view, lastNormal, log, here, damaged, durable, commit, offers, announcedCommits, ghosts>>

Started(v) == \E n \in Node : acked[v][n] > 0 \/ (view[n] = v /\ status[n] = "primary")

(* A backup adopts the description of the view's log, and acknowledges the ops that it has. *)
OnStartView(n, v) ==
  LET agreed == Agreement(Prefix(log[n], here[n]), ledger[v])
      bad == {op \in damaged[n] : op <= agreed}
  IN
  /\ Primary(v) # n /\ v >= view[n] /\ lastNormal[n] < v /\ Started(v)
  /\ view' = [view EXCEPT ![n] = v] /\ lastNormal' = [lastNormal EXCEPT ![n] = v]
  /\ status' = [status EXCEPT ![n] = "backup"] /\ log' = [log EXCEPT ![n] = ledger[v]]
  /\ here' = [here EXCEPT ![n] = agreed] /\ durable' = [durable EXCEPT ![n] = agreed]
  /\ damaged' = [damaged EXCEPT ![n] = bad]
  /\ acked' = [acked EXCEPT ![v][n] = Sound(agreed, bad, commit[n])]
  /\ UNCHANGED <<commit, offers, ledger, announcedCommits, ghosts>>

-----------------------------------------------------------------------------
(* Normal operation *)

OnSubmitted(n) ==
  /\ status[n] = "primary" /\ Len(log[n]) < MaxLog
  /\ log' = [log EXCEPT ![n] = Append(@, view[n])] /\ here' = [here EXCEPT ![n] = @ + 1]
  /\ ledger' = [ledger EXCEPT ![view[n]] = log'[n]]
  /\ acked' = IF Keeps("Persist before responding") THEN acked
              ELSE [acked EXCEPT ![view[n]][n] = here'[n]]
  /\ UNCHANGED <<view, lastNormal, status, damaged, durable, commit, offers, announcedCommits, ghosts>>

(* A backup receives the next op of the view, whether or not its log already describes that op. *)
OnPrepare(n) ==
  LET v == view[n]  op == here[n] + 1 IN
  /\ status[n] = "backup" /\ v > 0 /\ lastNormal[n] = v /\ op <= Len(ledger[v])
  /\ log' = [log EXCEPT ![n] = IF op <= Len(@) THEN @ ELSE Append(@, ledger[v][op])]
  /\ here' = [here EXCEPT ![n] = op] /\ durable' = [durable EXCEPT ![n] = op]
  /\ acked' = [acked EXCEPT ![v][n] = Sound(op, damaged[n], commit[n])]
  /\ UNCHANGED <<view, lastNormal, status, damaged, commit, offers, ledger, announcedCommits, ghosts>>

(* A commit-number from an earlier view is still valid, because this view's log has those ops. *)
OnCommit(n) ==
  LET known == Smaller(Max({0} \cup {announcedCommits[v] : v \in 1..view[n]}), here[n]) IN
  /\ status[n] = "backup" /\ view[n] > 0 /\ known > commit[n]
  /\ commit' = [commit EXCEPT ![n] = known]
  /\ UNCHANGED <<view, lastNormal, status, log, here, damaged, durable, messages, ghosts>>

OnPersisted(n) ==
  /\ status[n] = "primary" /\ durable[n] < here[n]
  /\ durable' = [durable EXCEPT ![n] = here[n]]
  /\ acked' = [acked EXCEPT ![view[n]][n] = here[n]]
  /\ UNCHANGED <<view, lastNormal, status, log, here, damaged, commit, offers, ledger, announcedCommits, ghosts>>

(* Ops of earlier views are committed in the same way as those of the current view. *)
AdvanceCommit(n, op) ==
  /\ status[n] = "primary" /\ op \in commit[n] + 1 .. Len(log[n])
  /\ Cardinality({other \in Node : \E v \in 1..view[n] :
       /\ acked[v][other] >= op
       /\ v = view[n] \/ ~Keeps("Count only acknowledgements from the current view")}) >= Quorum
  /\ commit' = [commit EXCEPT ![n] = op] /\ announcedCommits' = [announcedCommits EXCEPT ![view[n]] = op]
  /\ decided' = IF op > Len(decided) THEN Prefix(log[n], op) ELSE decided
  /\ UNCHANGED <<view, lastNormal, status, log, here, damaged, durable, offers, ledger, acked, restarts, damages>>

-----------------------------------------------------------------------------
(* Faults *)

(* A restarted primary may have lost ops that backups have, so it must not reuse their numbers. *)
Restart(n) ==
  LET kept == IF status[n] = "primary" THEN Prefix(log[n], durable[n]) ELSE log[n]
      resumes == status[n] = "primary" /\ ~Keeps("Never resume as primary in the same view after a restart")
  IN
  /\ restarts < MaxRestarts /\ restarts' = restarts + 1
  /\ log' = [log EXCEPT ![n] = kept] /\ here' = [here EXCEPT ![n] = durable[n]]
  /\ status' = [status EXCEPT ![n] =
       IF resumes THEN "primary"
       ELSE IF lastNormal[n] = view[n] /\ (view[n] = 0 \/ Primary(view[n]) # n)
       THEN "backup" ELSE "view-change"]
  /\ commit' = [commit EXCEPT ![n] = 0]
  /\ UNCHANGED <<view, lastNormal, damaged, durable, messages, decided, damages>>

Damage(n, op) ==
  /\ damages < MaxDamage /\ damages' = damages + 1
  /\ op <= durable[n] /\ op \notin damaged[n] /\ status[n] # "primary"
  /\ damaged' = [damaged EXCEPT ![n] = @ \cup {op}]
  /\ UNCHANGED <<view, lastNormal, status, log, here, durable, commit, messages, decided, restarts>>

Repair(n) ==
  \E op \in damaged[n], other \in Node \ {n} :
    /\ HasOp(other, op, log[n][op])
    /\ damaged' = [damaged EXCEPT ![n] = @ \ {op}]
    /\ acked' = IF status[n] = "backup" /\ view[n] > 0
                THEN [acked EXCEPT ![view[n]][n] = Sound(here[n], damaged'[n], commit[n])] ELSE acked
    /\ UNCHANGED <<view, lastNormal, status, log, here, durable, commit, offers, ledger, announcedCommits, ghosts>>

Next ==
  \E n \in Node :
    \/ Fetch(n) \/ Lead(n) \/ OnSubmitted(n) \/ OnPrepare(n) \/ OnCommit(n) \/ OnPersisted(n)
    \/ Enter(n) \/ Restart(n) \/ Repair(n)
    \/ \E v \in 1..MaxView : OnStartView(n, v)
    \/ view[n] > 0 /\ \E given \in SUBSET offers[view[n]] : Choose(n, given)
    \/ \E op \in 1..MaxLog : AdvanceCommit(n, op) \/ Damage(n, op)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Invariants *)

(* The same view of origin at an op means the same log up to there. *)
ViewsNameLogs ==
  \A a, b \in Node : \A op \in 1..Smaller(Len(log[a]), Len(log[b])) :
    log[a][op] = log[b][op] => Prefix(log[a], op) = Prefix(log[b], op)

CommittedIsDecided ==
  \A n \in Node : commit[n] <= here[n] /\ IsPrefix(Prefix(log[n], commit[n]), decided)

(* The log of a view contains every op that was committed before the view began. *)
PrimariesAreComplete ==
  \A n \in Node :
    status[n] = "primary" /\ (\A other \in Node : view[other] <= view[n]) => IsPrefix(decided, log[n])

(* Every quorum contains a replica that has persisted each committed op. *)
DecidedIsDurable ==
  Cardinality({n \in Node : IsPrefix(decided, Prefix(log[n], durable[n]))}) >= Quorum
=============================================================================
