---------------------------------- MODULE S3 ----------------------------------
(* The protocol of docs/protocol/s3.md. The object `root` is updated by compare-and-set. The       *)
(* objects `slots[<<epoch, slot>>]` are created if absent, and can be created again after a        *)
(* delete.                                                                                         *)
(*                                                                                                 *)
(* Requests stay in `sent` forever: each may be executed late, repeatedly or never. Responses may  *)
(* be lost. Each replacement of the root has a unique version, which models its nonce and ETag.    *)
(* Actions are named after the methods that implement them; "Execute..." actions are the bucket's. *)
(*                                                                                                 *)
(* Not modeled: leases, pushes and follower reads (S3ModelTest covers these), leadership transfer, *)
(* and the sweeper.                                                                                *)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Node, Founder,                                       \* Founder is the node that created the root
  Window,                                              \* the maximum number of slots in flight
  MaxEpoch, MaxSlot, MaxCommands, MaxSnapshots,        \* bounds
  LeftOut                                              \* names of the disabled rules of s3.md

VARIABLES root, slots, sent, replica, log, acknowledged, denied, staleRead, versions, commands, snapshots

vars == <<root, slots, sent, replica, log, acknowledged, denied, staleRead, versions, commands, snapshots>>
ghosts == <<acknowledged, denied, staleRead>>
budgets == <<versions, commands, snapshots>>

Keeps(rule) == rule \notin LeftOut
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Smaller(a, b) == IF a < b THEN a ELSE b

ABSENT == 0
MARKER == MaxCommands + 1
IsEntry(object) == object \in 1..MaxCommands
OPEN == 0

-----------------------------------------------------------------------------
(* The root. Its segments map epochs to slots, and `ends` records where each earlier epoch ended. *)

Has(segment, slot) == segment.start <= slot /\ (segment.end = OPEN \/ slot < segment.end)
Covering(r, slot) == {i \in 1..Len(r.segments) : Has(r.segments[i], slot)}
EpochOf(r, slot) == IF Covering(r, slot) = {} THEN 0 ELSE r.segments[Max(Covering(r, slot))].epoch
Open(r) == r.segments[Len(r.segments)]

TakenOver(r, version, end) ==
  LET ending == Open(r)
      closed == IF end > ending.start
                THEN <<[epoch |-> ending.epoch, start |-> ending.start, end |-> end]>> ELSE <<>>
  IN [r EXCEPT !.version = version, !.epoch = @ + 1, !.ends = Append(@, end),
               !.segments = SubSeq(@, 1, Len(@) - 1) \o closed
                            \o <<[epoch |-> r.epoch + 1, start |-> end, end |-> OPEN]>>]

Published(r, version, slot) ==
  LET Kept(segment) == segment.end = OPEN \/ segment.end > slot + 1
  IN [r EXCEPT !.version = version, !.snapshot = slot, !.watermark = slot + 1,
               !.segments = SelectSeq(@, Kept)]

(* The commit rule: an entry is committed once all earlier entries in the segments are. *)
RECURSIVE Committed(_, _, _)
Committed(l, r, objects) ==
  LET next == Len(l) + 1  epoch == EpochOf(r, next) IN
  IF next > MaxSlot \/ epoch = 0 THEN l
  ELSE IF IsEntry(objects[<<epoch, next>>])
       THEN Committed(Append(l, objects[<<epoch, next>>]), r, objects) ELSE l

-----------------------------------------------------------------------------
Follower(applied, view) ==
  [role |-> "following", applied |-> applied, view |-> view, epoch |-> 0, next |-> 0,
   mine |-> <<>>, durable |-> {}, fenced |-> 0, replacement |-> 0, reads |-> -1]
Leader(r, applied) ==
  [Follower(applied, <<r>>) EXCEPT !.role = "leading", !.epoch = r.epoch, !.next = Len(applied) + 1]

Init ==
  /\ root = [version |-> 1, epoch |-> 1, snapshot |-> 0, watermark |-> 1, ends |-> <<>>,
             segments |-> <<[epoch |-> 1, start |-> 1, end |-> OPEN]>>]
  /\ slots = [key \in (1..MaxEpoch) \X (1..MaxSlot) |-> ABSENT]
  /\ sent = {} /\ log = <<>> /\ acknowledged = {} /\ denied = {} /\ staleRead = FALSE
  /\ versions = 1 /\ commands = 0 /\ snapshots = 0
  /\ replica = [n \in Node |-> IF n = Founder THEN Leader(root, <<>>) ELSE Follower(<<>>, <<>>)]

Send(request) == sent' = sent \cup {request}
Applied(n) == Len(replica[n].applied)
View(n) == replica[n].view[1]
Leads(n) == replica[n].role = "leading"

(* Commands in flight, by slot. *)
UnderWay(n) == Applied(n) + 1 .. replica[n].next - 1
Mine(n, slot) == replica[n].mine[slot - Applied(n)]

-----------------------------------------------------------------------------
(* LeaderState, AppendPipeline *)

OnSubmitted(n) ==
  /\ Leads(n) /\ commands < MaxCommands
  /\ replica[n].next <= Smaller(MaxSlot, Applied(n) + Window)
  /\ commands' = commands + 1
  /\ Send([kind |-> "create", from |-> n, epoch |-> replica[n].epoch, slot |-> replica[n].next,
           object |-> commands + 1])
  /\ replica' = [replica EXCEPT ![n].next = @ + 1, ![n].mine = Append(@, commands + 1)]
  /\ UNCHANGED <<root, slots, log, ghosts, versions, snapshots>>

Awaits(n, request) == Leads(n) /\ replica[n].epoch = request.epoch /\ request.slot \in UnderWay(n)

(* Creates an entry or a fence marker if the key is absent. The response may be lost. *)
ExecuteCreate(request) ==
  LET key == <<request.epoch, request.slot>>  n == request.from IN
  /\ request.kind = "create" /\ slots[key] = ABSENT
  /\ slots' = [slots EXCEPT ![key] = request.object]
  /\ log' = Committed(log, root, slots')
  /\ \/ UNCHANGED replica
     \/ /\ request.object # MARKER /\ Awaits(n, request)
        /\ replica' = [replica EXCEPT ![n].durable = @ \cup {request.slot}]
  /\ UNCHANGED <<root, sent, ghosts, budgets>>

(* After HTTP 412 or a lost response, the leader reads the key. Rule: Read back a write with an unknown outcome. *)
ReadBack(n, slot) ==
  LET found == slots[<<replica[n].epoch, slot>>] IN
  /\ Leads(n) /\ slot \in UnderWay(n) /\ found # ABSENT
  /\ replica' = IF found = MARKER
       THEN [replica EXCEPT ![n].fenced = IF @ = 0 THEN slot ELSE Smaller(@, slot)]
       ELSE [replica EXCEPT ![n].durable = @ \cup {slot}]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

(* Rule: Acknowledge a slot only after all earlier slots are durable. *)
OnStored(n) ==
  LET slot == Applied(n) + 1 IN
  /\ Leads(n) /\ slot \in replica[n].durable
  /\ acknowledged' = acknowledged \cup {<<slot, Mine(n, slot)>>}
  /\ replica' = [replica EXCEPT ![n].applied = Append(@, Mine(n, slot)), ![n].mine = Tail(@),
                                ![n].durable = @ \ {slot}]
  /\ UNCHANGED <<root, slots, sent, log, denied, staleRead, budgets>>

(* The root determines which of the leader's commands are committed and which never will be. Rule: *)
(* Reread the root object after finding a fence marker or a log gap.        *)
Resolve(n) ==
  LET over == root.epoch > replica[n].epoch
      fenced == replica[n].fenced # 0 /\ replica[n].fenced = Applied(n) + 1
      end == IF fenced /\ (~over \/ ~Keeps("Reread the root object after finding a fence marker or a log gap"))
             THEN replica[n].fenced ELSE root.ends[replica[n].epoch]
  IN
  /\ Leads(n) /\ (over \/ fenced)
  /\ acknowledged' = acknowledged \cup {<<slot, Mine(n, slot)>> : slot \in {s \in UnderWay(n) : s < end}}
  /\ denied' = denied \cup {Mine(n, slot) : slot \in {s \in UnderWay(n) : s >= end}}
  /\ replica' = [replica EXCEPT ![n] = Follower(@.applied, <<root>>)]
  /\ UNCHANGED <<root, slots, sent, log, staleRead, budgets>>

OnRead(n) ==
  /\ Leads(n) /\ replica[n].reads = -1
  /\ replica' = [replica EXCEPT ![n].reads = Max({0} \cup {a[1] : a \in acknowledged})]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

(* Rule: Check the root after a read arrives. *)
ServeRead(n) ==
  /\ Leads(n) /\ replica[n].reads # -1
  /\ root.epoch = replica[n].epoch \/ ~Keeps("Check the root after a read arrives")
  /\ staleRead' = (staleRead \/ Applied(n) < replica[n].reads)
  /\ replica' = [replica EXCEPT ![n].reads = -1]
  /\ UNCHANGED <<root, slots, sent, log, acknowledged, denied, budgets>>

-----------------------------------------------------------------------------
(* SnapshotPublisher, DeletionQueue *)

Deletes(r, from, to) ==
  {[kind |-> "delete", epoch |-> EpochOf(r, slot), slot |-> slot] : slot \in from..to}

Publish(n) ==
  /\ Leads(n) /\ snapshots < MaxSnapshots /\ replica[n].replacement = 0
  /\ Applied(n) > View(n).snapshot
  /\ versions' = versions + 1 /\ snapshots' = snapshots + 1
  /\ sent' = sent \cup {[kind |-> "publish", ifMatch |-> View(n).version, version |-> versions + 1,
                         slot |-> Applied(n)]}
       \cup IF Keeps("Raise the watermark before deleting") THEN {}
            ELSE Deletes(View(n), View(n).watermark, Applied(n))
  /\ replica' = [replica EXCEPT ![n].replacement = versions + 1]
  /\ UNCHANGED <<root, slots, log, ghosts, commands>>

ExecutePublish(request) ==
  /\ request.kind = "publish" /\ root.version = request.ifMatch
  /\ root' = Published(root, request.version, request.slot)
  /\ UNCHANGED <<slots, sent, replica, log, ghosts, budgets>>

OnPublished(n) ==
  /\ Leads(n) /\ root.epoch = replica[n].epoch /\ root.version # View(n).version
  /\ sent' = sent \cup Deletes(View(n), View(n).watermark, root.watermark - 1)
       \cup IF Keeps("Keep the fence marker that ends an epoch") THEN {}
            ELSE {[kind |-> "delete", epoch |-> e, slot |-> root.ends[e]] :
                    e \in {x \in 1..Len(root.ends) : root.ends[x] < root.watermark}}
  /\ replica' = [replica EXCEPT ![n].view = <<root>>, ![n].replacement = 0]
  /\ UNCHANGED <<root, slots, log, ghosts, budgets>>

ExecuteDelete(request) ==
  /\ request.kind = "delete" /\ slots[<<request.epoch, request.slot>>] # ABSENT
  /\ slots' = [slots EXCEPT ![<<request.epoch, request.slot>>] = ABSENT]
  /\ UNCHANGED <<root, sent, replica, log, ghosts, budgets>>

-----------------------------------------------------------------------------
(* FollowerState, LogFetcher, SnapshotDownload *)

ReadRoot(n) ==
  /\ replica[n].role = "following" /\ replica[n].view # <<root>>
  /\ replica' = [replica EXCEPT ![n].view = <<root>>]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

LoadSnapshot(n) ==
  /\ replica[n].role = "following" /\ replica[n].view # <<>> /\ View(n).watermark > Applied(n) + 1
  /\ replica' = [replica EXCEPT ![n].applied = SubSeq(log, 1, View(n).snapshot)]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

(* Followers and candidates both apply entries that extend their hash chain. *)
TakeEntry(n) ==
  LET slot == Applied(n) + 1 IN
  /\ replica[n].role \in {"following", "fencing"} /\ replica[n].view # <<>>
  /\ slot <= MaxSlot /\ slot >= View(n).watermark /\ EpochOf(View(n), slot) # 0
  /\ LET found == slots[<<EpochOf(View(n), slot), slot>>] IN
       IsEntry(found) /\ replica' = [replica EXCEPT ![n].applied = Append(@, found)]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

-----------------------------------------------------------------------------
(* TakeoverAttempt, EpochFencer *)

BeginClaim(n) ==
  /\ replica[n].role = "following" /\ replica[n].view # <<>> /\ root.epoch < MaxEpoch
  /\ Applied(n) + 1 >= View(n).watermark /\ Open(View(n)).start <= Applied(n) + 1
  /\ replica' = [replica EXCEPT ![n].role = "fencing", ![n].epoch = View(n).epoch]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

SendFenceMarker(n, slot) ==
  /\ replica[n].role = "fencing" /\ slot \in Applied(n) + 1 .. Smaller(MaxSlot, Applied(n) + Window)
  /\ Keeps("Fence the log before becoming leader")
  /\ Send([kind |-> "create", from |-> n, epoch |-> replica[n].epoch, slot |-> slot, object |-> MARKER])
  /\ sent' # sent
  /\ UNCHANGED <<root, slots, replica, log, ghosts, budgets>>

(* Once the end of the log is known, the root is replaced, conditional on the ETag read first. *)
OnFencedEnd(n) ==
  LET end == Applied(n) + 1
      found == slots[<<replica[n].epoch, end>>]
      basis == IF Keeps("Take over only if the root is unchanged since before the log scan") THEN View(n) ELSE root
  IN
  /\ replica[n].role = "fencing" /\ end <= MaxSlot
  /\ found = MARKER \/ (found = ABSENT /\ ~Keeps("Fence the log before becoming leader"))
  /\ basis.epoch = replica[n].epoch
  /\ versions' = versions + 1
  /\ Send([kind |-> "take over", ifMatch |-> basis.version, version |-> versions + 1, end |-> end])
  /\ replica' = [replica EXCEPT ![n].role = "replacing", ![n].replacement = versions + 1, ![n].view = <<basis>>]
  /\ UNCHANGED <<root, slots, log, ghosts, commands, snapshots>>

ExecuteTakeOver(request) ==
  /\ request.kind = "take over" /\ root.version = request.ifMatch
  /\ root' = TakenOver(root, request.version, request.end)
  /\ log' = Committed(log, root', slots)
  /\ UNCHANGED <<slots, sent, replica, ghosts, budgets>>

(* A candidate that finds its own nonce in the root has become the leader. *)
OnReplaced(n) ==
  /\ replica[n].role = "replacing" /\ root.version = replica[n].replacement
  /\ replica' = [replica EXCEPT ![n] = Leader(root, @.applied)]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

Lose(n) ==
  /\ replica[n].role \in {"fencing", "replacing"}
  /\ root.version \notin {replica[n].replacement, View(n).version}
  /\ replica' = [replica EXCEPT ![n] = Follower(@.applied, <<root>>)]
  /\ UNCHANGED <<root, slots, sent, log, ghosts, budgets>>

Next ==
  \/ \E n \in Node :
       \/ OnSubmitted(n) \/ OnStored(n) \/ Resolve(n) \/ OnRead(n) \/ ServeRead(n)
       \/ Publish(n) \/ OnPublished(n) \/ ReadRoot(n) \/ LoadSnapshot(n) \/ TakeEntry(n)
       \/ BeginClaim(n) \/ OnFencedEnd(n) \/ OnReplaced(n) \/ Lose(n)
       \/ \E slot \in 1..MaxSlot : ReadBack(n, slot) \/ SendFenceMarker(n, slot)
  \/ \E request \in sent :
       \/ ExecuteCreate(request) \/ ExecuteTakeOver(request)
       \/ ExecutePublish(request) \/ ExecuteDelete(request)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Invariants *)

AcknowledgedIsLogged == \A a \in acknowledged : a[1] <= Len(log) /\ log[a[1]] = a[2]
DeniedIsNotLogged == \A slot \in 1..Len(log) : log[slot] \notin denied
AppliedIsLogged ==
  \A n \in Node : Applied(n) <= Len(log) /\ replica[n].applied = SubSeq(log, 1, Applied(n))
EpochsBeginAtTheEnd == Open(root).start <= Len(log) + 1
ReadsAreFresh == ~staleRead
=============================================================================
