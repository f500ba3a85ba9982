/* SPDX-License-Identifier: Apache-2.0
 *
 * A Spin model of the replicated WAL: its owner, the nodes that can hold its replicas, and the brokers that take it over.
 * ReplicatedWalSpinTest runs it; see tests/design/testing.md.
 *
 * The placement is the set of marked nodes, at most three. A node's state is relative to the mark that the quorum has recorded for it.
 * Incarnations never repeat, so they need no numbers, and restarts and placement changes are unbounded. Any step can be delayed forever,
 * which covers lost messages and failed processes. It also covers every rule for the third copy: a slot can go to any two replicas, and
 * to the third one later or never. The owner never learns that it is fenced.
 *
 * The model assumes that:
 *  - a replica orders puts and fences, so it confirms no put that an earlier fence response omitted;
 *  - a fence lasts as long as the incarnation;
 *  - the quorum never applies a placement change after a later one, or after the owner counts that store again;
 *  - a LOST store that restarts stays LOST, or else counts as rolled back. It is never VERIFIED again;
 *  - no admission of a leaving node is still in flight when it finds that it has no mark. Otherwise it counts as a bad disk.
 */

#ifndef SLOTS
#define SLOTS 2      /* 1 or 2; all can be in flight */
#endif
#ifndef NODES
#define NODES 3      /* 3 or 4 */
#endif
#ifndef BROKERS
#define BROKERS 1    /* recovering brokers */
#endif
#ifndef BAD_DISKS
#define BAD_DISKS 1  /* nodes that can lose data, besides those that leave; nodes are symmetric, so these are the first ones */
#endif
#ifndef ROLLBACK
#define ROLLBACK 1   /* whether they can lose it unnoticed */
#endif
#ifndef EXCUSE
#define EXCUSE 1     /* accept the loss of a slot that no recorded stamp covered, if the takeover relied on stamps */
#endif
#ifndef LATE_ADMISSION
#define LATE_ADMISSION 0 /* 1 drops the last assumption */
#endif
#ifndef MIXED_RULES
#define MIXED_RULES 0 /* 1 raises freshet.version to 7 during the takeover */
#endif
#ifndef BUG
#define BUG NO_BUG
#endif

mtype:bug = {
  NO_BUG,
  ONE_COPY,               /* the owner acknowledges with one store */
  UNCHECKED_PUT,          /* a replica accepts a put for another incarnation */
  STALE_RESPONSE,         /* a delayed response of the previous store counts for its successor */
  STALE_CONFIRMATION,     /* the owner stops counting a store, but not for the slots in flight */
  EARLY_ADMISSION,        /* an admission does not wait for the trim */
  EARLY_WITHDRAWAL,       /* a withdrawal does not wait for the trim */
  EARLY_REPLACEMENT,      /* a replacement by another node does not wait for the trim */
  LEAVE_UNCOUNTED,        /* a node leaves as soon as the owner stops counting it */
  LEAVE_SEALED,           /* a node leaves although a sealed WAL has its mark */
  FENCED_CHANGE,          /* the quorum accepts a placement from a fenced owner */
  CHECK_ONE_STORE,        /* one store suffices for a fence check */
  CHECK_RESTARTED,        /* a fence check accepts the response of another incarnation */
  CHECK_WITHDRAWN,        /* a fence check accepts the response of a store without a mark */
  NO_FENCE,               /* a store reports its slots without fencing the WAL */
  TRUST_RESTARTED,        /* RESTARTED counts as CURRENT */
  NO_STAMP,               /* a store is VERIFIED without comparing its stamp with the quorum's */
  FORGET_LOST,            /* a LOST store is VERIFIED after its next start */
  ONE_VERIFIED,           /* one VERIFIED store suffices */
  TRUST_LOST,             /* LOST counts as RESTARTED */
  UNREACHABLE_IS_LOST,    /* a store that does not respond counts as LOST */
  IGNORE_SPARE,           /* a takeover assumes that the third store has confirmed nothing */
  ONLY_SEEN_TWICE,        /* a takeover assumes that two of the stores that respond have each acknowledged slot */
  ONLY_CURRENT,           /* only a CURRENT store refutes a pair */
  NO_BUCKET_COPY,         /* no slot is copied to the bucket */
  NO_REPLICA_COPY,        /* a copy to a replica counts although it was not stored */
  DUPLICATE_PUT,          /* a replica confirms a slot that it holds before it checks the fence */
  NOTE_REPLACES_SEAL,     /* a broker on the earlier rule uses the end in the bucket although the WAL is sealed */
  NOTE_SENT,              /* a slot records how far the owner had sent, instead of acknowledged */
  NOTE_COVERS_ITSELF,     /* the slot that records an acknowledgment is not copied either */
  OWN_END                 /* a broker ignores an earlier seal */
};

/* Standings. A report without a standing is a response that has not arrived. MISVERIFIED is VERIFIED, but has lost a slot that no
   recorded stamp covered. Only the properties distinguish the two. */
mtype = { CURRENT, VERIFIED, MISVERIFIED, RESTARTED, LOST };

/* The rules distinguish RESTARTED from LOST only beside a second LOST store. Merging the two otherwise saves states. */
#define UNVERIFIED (BAD_DISKS > 1 || LATE_ADMISSION || BUG != NO_BUG -> RESTARTED : LOST)

/* Sets of slots are bit masks. */
#define SLOT(n)         (1 << (n))
#define BELOW(n)        (SLOT(n) - 1)
#define RANGE(from, to) (BELOW(to) & ~BELOW(from))
#define IN_ANY(set)     (set(0) | set(1) | set(2) | set(3))
#define IN_TWO(set)     ((set(0) | set(1)) & (set(2) | set(3)) | set(0) & set(1) | set(2) & set(3))
#define COUNT(test)     (test(0) + test(1) + test(2) + test(3))
#define NONE            255

/* The quorum */
bool ownerFenced;
byte start;                  /* slots below it are uploaded and trimmed */
bool marked[4];
byte walEnd = NONE;          /* the seal */

/* The replicas */
mtype standing[4] = CURRENT;
byte held[4];                /* slots on disk under the recorded mark */
bool fenced[4];              /* in memory only */
byte responses[4];           /* put responses that were sent; each can arrive at any time, and more than once */
byte leaver = NONE;          /* a node that has finished waiting, and is about to be destroyed */

/* The owner */
bool counted[4];
byte confirmed[4];
byte acked;                  /* slots below it are acknowledged */
byte note = NONE;            /* the value of acked that slot 1 records, once it is sent */

/* The bucket */
byte copied;
byte notedEnd = NONE;

/* History, for the properties only */
bool didEndNeedStamps, didNoteNeedStamps;

hidden byte i;               /* used within one step only */

#define MARKED(s)    marked[s]
#define HELD(s)      held[s]
#define CONFIRMED(s) confirmed[s]

/* ---- Properties ---- */

/* Spin reports a violated assertion by its text, so each property is assigned to a variable with its name. */
hidden byte acknowledgedBelowEnd, readableBelowEnd, oneEnd, noNeedlessWait;
#define CHECK(property, condition) property = (condition); assert(property)

/* The stores whose responses would count for a fence check of the owner. After the end, no store joins them, so the property also holds
   for responses from different times: a check that begins after the end fails. */
#define VOUCHES(s) (s < NODES && (marked[s] || counted[s] || BUG == CHECK_WITHDRAWN) && !fenced[s] \
                    && (standing[s] == CURRENT || BUG == CHECK_RESTARTED))
#define FENCE_CHECKS (BUG == NO_BUG || BUG == CHECK_ONE_STORE || BUG == CHECK_RESTARTED || BUG == CHECK_WITHDRAWN)
hidden byte noCheckAfterEnd;

/* Any disk can be the bad one, before or after the takeover. So the sealed WAL is readable after the loss of any one disk in total. */
inline checkEnd() {
  CHECK(acknowledgedBelowEnd, acked <= walEnd || EXCUSE && didEndNeedStamps);
  CHECK(noCheckAfterEnd, !FENCE_CHECKS || walEnd == NONE || COUNT(VOUCHES) < (BUG == CHECK_ONE_STORE -> 1 : 2));
  CHECK(readableBelowEnd, walEnd == NONE || BAD_DISKS > 1 || !(RANGE(start, walEnd) & ~(IN_ANY(HELD) | copied)))
}

inline seal(slot, needsStamps) {
  CHECK(oneEnd, walEnd == NONE || walEnd == slot);
  walEnd = slot;
  didEndNeedStamps = needsStamps;
  checkEnd()
}

/* ---- Stores ---- */

#define IS_DUPLICATE(n) (BUG == DUPLICATE_PUT && (held[s] & SLOT(n)))
#define ACCEPTS(n) ((n == 0 || note != NONE) && marked[s] && (!fenced[s] || IS_DUPLICATE(n)) && (standing[s] == CURRENT || BUG == UNCHECKED_PUT) \
                    && (RANGE(start, SLOTS) & ~responses[s] & SLOT(n)))
#define AWAITS(n)  (counted[s] && n >= acked && (responses[s] & ~confirmed[s] & SLOT(n)))
#define IS_BAD     (marked[s] && s < BAD_DISKS)
#define MAY_LOSE(n) (IS_BAD && ROLLBACK && (held[s] & SLOT(n)))
#define MAY_CHANGE (!counted[s] && (!ownerFenced || BUG == FENCED_CHANGE))
#define IS_TRIMMED (!(confirmed[s] & RANGE(start, acked)))
#define MAY_LEAVE  (!marked[s] || BUG == LEAVE_UNCOUNTED && !counted[s] || BUG == LEAVE_SEALED && walEnd != NONE)
#define STAYS(t)   (t != leaver || LATE_ADMISSION)
#define MAY_MOVE_TO(t) (t < NODES && MAY_CHANGE && marked[s] && (IS_TRIMMED || BUG == EARLY_REPLACEMENT) && !marked[t] && STAYS(t))

inline put(n) {
  held[s] = held[s] | SLOT(n);
  responses[s] = responses[s] | SLOT(n)
}

inline restart(newStanding, keptSlots) {
  standing[s] = newStanding;
  held[s] = held[s] & keptSlots;
  fenced[s] = false;
  checkEnd()
}

inline rollBack(n, isStamped) {
  i = (isStamped -> (BUG == NO_STAMP -> VERIFIED : UNVERIFIED) : MISVERIFIED);
  i = (standing[s] == RESTARTED || standing[s] == LOST -> UNVERIFIED : i);
  restart(i, ~SLOT(n))
}

/* The quorum records another mark, or none. Reads no longer find the slots of the previous one, and the owner ignores its responses. */
inline record(t, hasMark) {
  marked[t] = hasMark;
  standing[t] = CURRENT;
  held[t] = 0;
  fenced[t] = false;
  responses[t] = (BUG == STALE_RESPONSE -> responses[t] : 0)
}

inline moveTo(t) {
  record(s, false);
  record(t, true)
}

proctype store(byte s) {
  do
  /* The replica syncs a slot and responds. The owner receives the response later. */
  :: d_step { ACCEPTS(0) -> put(0) }
  :: d_step { ACCEPTS(1) -> put(1) }
  :: d_step { AWAITS(0) -> confirmed[s] = confirmed[s] | SLOT(0) }
  :: d_step { AWAITS(1) -> confirmed[s] = confirmed[s] | SLOT(1) }

  /* The replica restarts with its disk intact or emptied. It compares its stamp at once, because it only proves less until then. */
  :: d_step { marked[s] && standing[s] == CURRENT -> restart(VERIFIED, BELOW(SLOTS)) }
  :: d_step { IS_BAD && standing[s] != LOST -> restart(LOST, 0) }
  :: d_step { IS_BAD && ROLLBACK && standing[s] == LOST -> i = (BUG == FORGET_LOST -> VERIFIED : UNVERIFIED); restart(i, 0) }

  /* A recorded stamp covers the slot that a rollback loses, or none does yet. Without a quorum, the latter can hold for any slot. */
  :: d_step { MAY_LOSE(0) -> rollBack(0, true) }
  :: d_step { MAY_LOSE(1) -> rollBack(1, true) }
  :: d_step { MAY_LOSE(0) -> rollBack(0, false) }
  :: d_step { MAY_LOSE(1) -> rollBack(1, false) }

  /* The owner stops counting the store, for any reason. If no change can follow, this equals losing the store's responses. */
  :: d_step { counted[s] && (!ownerFenced || BUG == FENCED_CHANGE) ->
       counted[s] = false;
       confirmed[s] = confirmed[s] & BELOW((BUG == STALE_CONFIRMATION -> SLOTS : acked)) }

  /* Withdrawal */
  :: d_step { MAY_CHANGE && marked[s] && (IS_TRIMMED || BUG == EARLY_WITHDRAWAL) -> record(s, false) }

  /* Admission of a new incarnation, or of a node to a withdrawn position: neither has slots under its mark. An incarnation that returns
     after a withdrawal, with its slots and delayed responses, is this step followed by puts. An outdated mark is this step and a restart. */
  :: d_step { MAY_CHANGE && (marked[s] || COUNT(MARKED) < 3) && STAYS(s) && (IS_TRIMMED || BUG == EARLY_ADMISSION) -> record(s, true) }

  /* Replacement by the node that is not in the placement */
  :: d_step { MAY_MOVE_TO(0) -> moveTo(0) }
  :: d_step { MAY_MOVE_TO(1) -> moveTo(1) }
  :: d_step { MAY_MOVE_TO(2) -> moveTo(2) }
  :: d_step { MAY_MOVE_TO(3) -> moveTo(3) }

  /* Any node can leave, in addition to the bad disks. It waits until it has no mark, and is destroyed. A new node takes its number. */
  :: d_step { NODES > 3 && leaver == NONE && MAY_LEAVE -> leaver = s }
  :: d_step { leaver == s -> leaver = NONE; restart((marked[s] -> LOST : CURRENT), 0) }

  /* The owner learns that the quorum has recorded the store, possibly after it was fenced. */
  :: d_step { marked[s] && !counted[s] -> counted[s] = true }
  od
}

/* ---- The owner and the quorum ---- */

proctype owner() {
  do
  :: d_step { SLOTS > 1 && note == NONE -> note = (BUG == NOTE_SENT -> 1 : acked) }
  :: d_step { (BUG == ONE_COPY -> IN_ANY(CONFIRMED) : IN_TWO(CONFIRMED)) & SLOT(acked) -> acked++; checkEnd() }

  /* A trim. Replicas delete the slot at the earliest possible time. */
  :: d_step { !ownerFenced && start < acked ->
       for (i : 0 .. 3) {
         held[i] = held[i] & ~SLOT(start);
         responses[i] = responses[i] & ~SLOT(start);
         confirmed[i] = confirmed[i] & ~SLOT(start)
       }
       note = 1; /* It no longer matters. */
       start++ }

  :: d_step { !ownerFenced -> ownerFenced = true }

  /* A broker on the earlier rule seals the WAL with the end in the bucket. */
  :: d_step { notedEnd != NONE && (walEnd == NONE || BUG == NOTE_REPLACES_SEAL) -> seal(notedEnd, didNoteNeedStamps) }
  od
}

/* ---- Takeover ---- */

#define SEEN(s)       seen[s]
#define KNOWN         (BELOW(start) | (BUG == ONLY_SEEN_TWICE -> IN_TWO(SEEN) : IN_ANY(SEEN)))
#define FIRST_GAP     (KNOWN & SLOT(0) -> (KNOWN & SLOT(1) -> 2 : 1) : 0)
#define IS_PENDING(s) (marked[s] && !report[s])

/* A slot whose acknowledgment a later slot records was synced by two disks, even if only one of them has responded. */
#define NOTED         (IN_ANY(SEEN) & SLOT(1) -> (BUG == NOTE_COVERS_ITSELF && note > 0 -> 2 : note) : 0)
#define TO_COPY       (RANGE(start, FIRST_GAP) & ~IN_TWO(SEEN) & ~BELOW(NOTED))

/* Every store that has responded lacks the first gap. A pair is refuted if the owner can never have both confirmations of it. */
#define IS_CURRENT(s) (report[s] == CURRENT || BUG == TRUST_RESTARTED && report[s] == RESTARTED)
#define IS_LOST(s)    (report[s] == LOST && BUG != TRUST_LOST)
#define REFUTED(a, b) (!marked[a] || !marked[b] || IS_CURRENT(a) || IS_CURRENT(b) || BUG == IGNORE_SPARE && b == 2 \
                       || report[a] && report[b] && !(IS_LOST(a) && IS_LOST(b)) && BUG != ONLY_CURRENT)
#define IS_CERTAIN    (REFUTED(0, 1) && REFUTED(0, 2) && REFUTED(1, 2) && REFUTED(0, 3) && REFUTED(1, 3) && REFUTED(2, 3))

/* After a wait, which the model can skip or prolong, a VERIFIED store refutes a pair too. */
#define IS_DOUBTFUL(s) (marked[s] && report[s] != CURRENT && report[s] != VERIFIED && report[s] != MISVERIFIED)
#define MAY_END       (IS_CERTAIN || COUNT(IS_DOUBTFUL) < 2 && BUG != ONLY_CURRENT || BUG == ONE_VERIFIED && REPORTS(VERIFIED) > 0)
#define NEEDS_STAMPS  (REPORTS(MISVERIFIED) > 0 && !IS_CERTAIN)

/* Two CURRENT or VERIFIED stores must suffice, and so must all marked stores unless two are LOST. */
#define REPORTS(kind) ((report[0] == kind) + (report[1] == kind) + (report[2] == kind) + (report[3] == kind))
#define MUST_END      (REPORTS(CURRENT) + REPORTS(VERIFIED) >= 2 || !IN_ANY(IS_PENDING) && REPORTS(LOST) < 2)

/* A fence in another incarnation than the recorded one is omitted, because the next restart would forget it. */
inline fence(s) {
  fenced[s] = (standing[s] == CURRENT && BUG != NO_FENCE);
  report[s] = standing[s];
  seen[s] = seen[s] | held[s];
  CHECK(noNeedlessWait, MAY_END || !MUST_END)
}

/* A marked replica stores a copy in any incarnation, fenced or not. The owner gets no response from that. */
#define MAY_COPY(s) (ownerFenced && MAY_END && marked[s] && (TO_COPY & IN_ANY(HELD) & ~seen[s]))

inline copy(s) {
  i = TO_COPY & IN_ANY(HELD) & ~seen[s];
  held[s] = held[s] | (BUG == NO_REPLICA_COPY -> 0 : i);
  seen[s] = seen[s] | i
}

/* One attempt. It starts after the owner is fenced, when the placement and the start no longer change. */
proctype broker(bool usesNote) {
  mtype report[4];
  byte seen[4];
  do
  :: d_step { ownerFenced && IS_PENDING(0) -> fence(0) }
  :: d_step { ownerFenced && IS_PENDING(1) -> fence(1) }
  :: d_step { ownerFenced && IS_PENDING(2) -> fence(2) }
  :: d_step { ownerFenced && IS_PENDING(3) -> fence(3) }
  :: d_step { ownerFenced && IS_PENDING(1) && BUG == UNREACHABLE_IS_LOST -> report[1] = LOST }

  :: d_step { MAY_COPY(0) -> copy(0) }
  :: d_step { MAY_COPY(1) -> copy(1) }
  :: d_step { MAY_COPY(2) -> copy(2) }
  :: d_step { MAY_COPY(3) -> copy(3) }

  /* Slots that may still have only one copy, which must exist, go to the bucket. The first seal is the end. Below
     freshet.version 7, a broker first proposes its end to the bucket with put-if-absent. */
  :: d_step { ownerFenced && MAY_END && !(TO_COPY & ~IN_ANY(HELD)) ->
       copied = copied | (BUG == NO_BUCKET_COPY -> 0 : TO_COPY);
       if
       :: usesNote -> notedEnd = FIRST_GAP; didNoteNeedStamps = NEEDS_STAMPS
       :: !usesNote && (walEnd == NONE || BUG == OWN_END) -> i = FIRST_GAP; seal(i, NEEDS_STAMPS)
       :: else
       fi;
       for (i : 0 .. 3) { report[i] = 0; seen[i] = 0 } }
     break
  od;
  false /* A process that exits would only add states. */
}

init {
  atomic {
    d_step { for (i : 0 .. 2) { marked[i] = true; counted[i] = true } }
    run store(0); run store(1); run store(2); run owner(); run broker(MIXED_RULES);
    if
    :: NODES == 4 -> run store(3)
    :: else
    fi;
    if
    :: BROKERS == 2 -> run broker(false)
    :: else
    fi
  }
}
