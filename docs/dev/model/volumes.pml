/* volumes.pml: V0 to V8 (volumes.md) for two nodes with DRBD 8.4.
 * The model follows one write, which may begin at any time. It has no scheduler and no lease: each node may want the volume at any time.
 * The log drops what a keeper with an old view proposes. So a keeper asks with the present record, but may disconnect, demote and leave
 * without a reason. Faults have no limit.
 * DELAYS: entries are on their way for a while. By V0 no other entry comes in between, so that adds states and no new behaviour.
 * ERRORS: disks fail.
 * GOAL: 1 a takeover from a frozen primary  2 a primary after both copies have restarted and met  3 a primary after a yield
 *       4 a write that only the peer of a primary has */
#define NO_INDEX 1
#define NO_CONSENT 2
#define NO_DISCONNECT 3
#define NO_FLUSH 4
#define ANY_DISK 5
#define NO_NEW_UUID 6
#define TAKES_ALONE 7
#define STAYS_CURRENT 8
#define NEVER_BROKEN 9
#define NO_LINK 10
#define LINKS_EARLY 11
#define EARLY_OUTDATE 12
#define BLANK_LINKS 13
#define PRIMARY_LINKS 14
#define PAIRS_BROKEN 15
#define PAIRS_EARLY 16
#define ANY_YIELD 17
#define YIELDS_TO_OLD 18
#define NO_KILL 19
#define NO_DETACH 20
#define NO_SUSPEND 21
#define PARTIAL_RESYNC 22
#define BOTH_DISKS 23
#define DISK_AND_POWER 24
#define DISK_AND_LINK 25
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#ifndef ERRORS
#define ERRORS 1
#endif
#ifndef DELAYS
#define DELAYS 0
#endif
#define NEITHER 2
#define I _pid
#define O (1 - _pid)

/* The log. */
#define CUT 0
#define OPEN 1
#define BROKEN 2
byte current = 3, holder, outdated = NEITHER, link = OPEN;
#define IN(n) (current >> (n) & 1)

/* The keepers. OPENS is the grant of a `link` that has found the link cut. */
mtype = { ALONE, TAKE, DETACHED, LINK, PAIR, YIELD, OPENS };
mtype entry[2], grant[2];
bool waits[2];
bool late[2];        /* without V0: an `alone` that outlives other entries */
bool isNewer[2];     /* this run of the agent has finished V1, and has not connected or attached since */

/* DRBD. The states of a disk are in DRBD's order. */
#define DISKLESS 0
#define INCONSISTENT 1
#define OUTDATED 2
#define UNKNOWN 3
#define CONSISTENT 4
#define UPTODATE 5
#define STANDALONE 0
#define CONNECTING 1
#define CONNECTED 2
byte disk[2] = UPTODATE, peerDisk[2] = UPTODATE, conn[2] = CONNECTED;
bool wire = 1;       /* the connection works; each side notices its end later */
bool primary[2], frozen[2];
/* The metadata. ahead: the copy has a UUID of its own since the last resync. marked: its bitmap or activity log has the write. */
byte stored[2];      /* the state with which a detached disk returns */
bool ahead[2], crashed[2], marked[2];

/* The write. */
#define CACHED 1
#define DURABLE 2
byte has[2];
byte sender = NEITHER;  /* the primary whose transfer log has it */
bool pending, confirmed;

/* For the limits. failed: a disk error since the last resync. dropped: a power cut has taken the confirmed write. */
bool failed[2], dropped[2];
bool noted;

#define GOOD(n)     (disk[n] >= CONSISTENT)
#define IDLE        (!waits[I] && !grant[I])
#define SYNCS(s, t) (wire && disk[s] == UPTODATE && disk[t] == INCONSISTENT)
#define THROUGH(n)  (wire && disk[1 - n] == UPTODATE)
#define CONFIRMS(n) (primary[n] && !frozen[n] && (conn[n] == CONNECTED -> wire && (disk[n] == UPTODATE || THROUGH(n)) : disk[n] == UPTODATE))
#define READS(n)    (disk[n] == UPTODATE -> has[n] : has[1 - n])
#define UNSAFE      (CONFIRMS(0) && CONFIRMS(1) || confirmed && (CONFIRMS(0) && !READS(0) || CONFIRMS(1) && !READS(1)))
/* The limits of volumes.md. UNTOLD: only this secondary has the write, and it has not learnt that the disk of the primary has failed. */
#define UNTOLD(n)   (confirmed && has[n] && !has[1 - n] && failed[1 - n] && crashed[1 - n] && !ahead[n] && !wire && (!IN(n) || !disk[n]) && link != CUT)
#define EXEMPT      (OFF != BOTH_DISKS && failed[0] && failed[1] || \
                     OFF != DISK_AND_POWER && (failed[0] && dropped[1] || failed[1] && dropped[0]) || \
                     OFF != DISK_AND_LINK && (UNTOLD(0) || UNTOLD(1)))
/* A write that ends without a confirmation is as good as none, so no step ends a pending one. */
#define MAY_END     (!pending || sender != I)

inline confirm() { pending = 0; confirmed = 1; printf("  the write is confirmed\n") }
inline flush(n) { if :: has[n] -> has[n] = DURABLE :: else fi }
/* tl_clear(): the transfer log goes to the bitmap, and a write that the local disk has taken succeeds. */
inline clearLog(n) {
  if :: sender == n -> sender = NEITHER; marked[n] = marked[n] || disk[n];
        if :: pending && has[n] -> confirm() :: else -> pending = 0 fi
     :: else fi }
inline thaw(n) { frozen[n] = 0; ahead[n] = ahead[n] || disk[n] == UPTODATE; clearLog(n) }
/* This node notices that the connection has ended. */
inline lose(next) {
  if :: conn[I] == CONNECTED ->
        wire = 0;
        if :: peerDisk[I] != INCONSISTENT -> peerDisk[I] = UNKNOWN :: else fi;
        if :: primary[I] && (disk[I] -> peerDisk[I] == UNKNOWN : OFF != NO_SUSPEND) -> frozen[I] = 1
           :: else -> if :: !frozen[I] -> clearLog(I) :: else fi fi
     :: else fi;
  conn[I] = next }
/* The metadata stay as they were. The activity log covers the transfer log. */
inline detach() {
  if :: disk[I] ->
        stored[I] = (GOOD(I) -> CONSISTENT : disk[I]);
        crashed[I] = crashed[I] || primary[I] || conn[I] == CONNECTED && !peerDisk[I] && primary[O];
        marked[I] = marked[I] || sender == I; disk[I] = DISKLESS
     :: else fi }
inline down() {
  detach(); if :: conn[I] == CONNECTED -> wire = 0 :: else fi; if :: sender == I -> sender = NEITHER :: else fi;
  conn[I] = STANDALONE; peerDisk[I] = UNKNOWN; primary[I] = 0; frozen[I] = 0; isNewer[I] = 0 }
/* A secondary gets a new UUID when it serves a primary without a disk, and a primary when its peer has none. */
inline seeDisk(n) {
  peerDisk[n] = disk[1 - n];
  ahead[n] = ahead[n] || !disk[1 - n] && disk[n] == UPTODATE && (primary[0] || primary[1]) }
inline inStep() { crashed[0] = 0; crashed[1] = 0; failed[0] = 0; failed[1] = 0 }
inline cut(n) { current = 1 << n; holder = n; outdated = 1 - n; link = CUT; dropped[1 - n] = 0 }

/* drbd_sync_handshake(): the node that must be the source of a resync. The state Outdated plays no part in it.
 * In a split brain either node may win here, so safety does not rest on --discard-my-data. */
#define BY_UUID(n) (ahead[0] || ahead[1] -> ahead[n] : (crashed[0] || crashed[1]) && (primary[0] || primary[1] -> primary[n] : crashed[n]))
#define SOURCE(n)  (disk[0] && disk[1] && disk[n] > INCONSISTENT && (disk[1 - n] == INCONSISTENT || BY_UUID(n)))
#define MEETS      (conn[0] == CONNECTING && conn[1] == CONNECTING && !(primary[0] && primary[1]))
#define EQUAL      (disk[0] > INCONSISTENT && disk[1] > INCONSISTENT && !ahead[0] && !ahead[1] && !crashed[0] && !crashed[1])
#define REBOOTED   (frozen[I] && disk[O] == CONSISTENT)
/* A connection thaws, and its write of the metadata flushes. DRBD sends a pending write again, but forgets one that the peer had acknowledged. */
inline connect() {
  wire = 1; conn[0] = CONNECTED; conn[1] = CONNECTED; frozen[0] = 0; frozen[1] = 0;
  if :: disk[0] > INCONSISTENT -> disk[0] = UPTODATE :: else fi; if :: disk[1] > INCONSISTENT -> disk[1] = UPTODATE :: else fi;
  flush(0); flush(1); seeDisk(0); seeDisk(1); if :: !pending -> sender = NEITHER :: else fi }

#define MAY_LINK (link == OPEN || link == CUT && outdated == I || OFF == NO_LINK)
#define GRANTED(what) (what == ALONE && IN(I) || what == TAKE && current == 3 || what == DETACHED || what == LINK && MAY_LINK || \
                       what == PAIR && holder == I && (link == OPEN || OFF == PAIRS_BROKEN) || \
                       what == YIELD && !current && (outdated != O || OFF == YIELDS_TO_OLD))
inline apply() {
  printf("the log grants %e to n%d\n", entry[I], I);
  grant[I] = (waits[I] && entry[I] != PAIR && entry[I] != YIELD -> entry[I] : 0);
  if :: entry[I] == ALONE -> noted = noted || GOAL == 1 && frozen[O] && confirmed; cut(I)
     :: entry[I] == TAKE -> holder = I
     :: entry[I] == DETACHED && link != CUT ->
        if :: OFF != STAYS_CURRENT -> current = current & ~(1 << I) :: else fi;
        link = (IN(O) && OFF != NEVER_BROKEN -> BROKEN : OPEN)
     :: entry[I] == LINK ->
        if :: grant[I] && outdated == I && link == CUT -> grant[I] = OPENS :: else fi;
        if :: OFF != NO_LINK -> link = OPEN :: else fi
     :: entry[I] == PAIR -> noted = noted || GOAL == 2 && !current && confirmed;
        current = 3; outdated = NEITHER; link = OPEN
     :: entry[I] == YIELD -> noted = noted || GOAL == 3 && confirmed; cut(O)
     :: else fi;
  entry[0] = 0; entry[1] = 0; waits[0] = 0; waits[1] = 0 }
inline ask(what) { entry[I] = what; waits[I] = 1; if :: DELAYS -> printf("n%d asks for %e\n", I, what) :: else -> apply() fi }
/* Of two entries with the same index only one counts, so the model has only that one. */
#define MAY_ASK(what) (IDLE && !entry[0] && !entry[1] && GRANTED(what))
#define STEP(guard) :: d_step { !EXEMPT && (guard) ->

active [2] proctype node() { do
/* The keeper asks. */
STEP(MAY_ASK(ALONE) && (conn[I] == STANDALONE || OFF == NO_DISCONNECT) && (GOOD(I) || OFF == ANY_DISK))
  if :: OFF != NO_FLUSH -> flush(I) :: else fi; ask(ALONE) }
STEP(MAY_ASK(TAKE) && !primary[I] && conn[I] == CONNECTED && disk[I] == UPTODATE && peerDisk[I] == UPTODATE && !(wire && primary[O])) ask(TAKE) }
STEP(MAY_ASK(DETACHED) && !disk[I]) ask(DETACHED) }
STEP(MAY_ASK(LINK) && conn[I] == STANDALONE && disk[I] && (!IN(I) || isNewer[I] || OFF == LINKS_EARLY) &&
     (outdated == I -> !primary[I] || OFF == PRIMARY_LINKS : GOOD(I) || OFF == BLANK_LINKS)) ask(LINK) }
STEP(MAY_ASK(PAIR) && current != 3 && conn[I] == CONNECTED && !frozen[I] && disk[I] == UPTODATE &&
     (peerDisk[I] == UPTODATE || OFF == PAIRS_EARLY)) ask(PAIR) }
STEP(MAY_ASK(YIELD) && (disk[I] == INCONSISTENT || disk[I] == OUTDATED || OFF == ANY_YIELD)) ask(YIELD) }
STEP(entry[I]) apply() }
STEP(OFF == NO_INDEX && MAY_ASK(ALONE) && conn[I] == STANDALONE && GOOD(I)) flush(I); late[I] = 1; printf("n%d asks for ALONE\n", I) }
STEP(late[I] && IN(I)) late[I] = 0; cut(I); printf("the log grants the old ALONE to n%d\n", I) }
/* The keeper uses its grant. Only after `alone` does the fence-peer handler allow a promotion without the peer. */
STEP(grant[I] == ALONE || OFF == NO_CONSENT && IDLE && frozen[I] && conn[I] == STANDALONE)
  grant[I] = 0;
  if :: GOOD(I) && conn[I] != CONNECTED && (primary[I] || OFF != NO_NEW_UUID) ->
        if :: !primary[I] && peerDisk[I] == UNKNOWN -> peerDisk[I] = OUTDATED :: else fi;
        disk[I] = UPTODATE; primary[I] = 1; isNewer[I] = 1; printf("n%d is primary alone\n", I); thaw(I)
     :: else -> isNewer[I] = (OFF == NO_NEW_UUID) fi }
STEP(grant[I] == TAKE)
  grant[I] = 0;
  if :: wire && !primary[O] && (disk[I] == UPTODATE || THROUGH(I)) -> primary[I] = 1; seeDisk(0); seeDisk(1); printf("n%d is primary\n", I)
     :: conn[I] != CONNECTED && disk[I] == UPTODATE && (peerDisk[I] < UNKNOWN || OFF == TAKES_ALONE) ->
        primary[I] = 1; ahead[I] = 1; printf("n%d is primary without its peer\n", I)
     :: else fi }
STEP(grant[I] == DETACHED)
  grant[I] = 0;
  if :: !primary[I] && conn[I] == STANDALONE ->
        disk[I] = stored[I]; stored[I] = 0; flush(I); printf("n%d attaches, disk state %d\n", I, disk[I]);
        marked[I] = marked[I] || disk[I] == INCONSISTENT && OFF != PARTIAL_RESYNC
     :: else fi }
STEP(grant[I] == LINK || grant[I] == OPENS)
  if :: grant[I] == OPENS && GOOD(I) && !primary[I] -> disk[I] = OUTDATED :: else fi;
  conn[I] = CONNECTING; grant[I] = 0; isNewer[I] = 0; printf("n%d connects\n", I) }

/* What a keeper does without the log. */
STEP(!IDLE || isNewer[I]) waits[I] = 0; grant[I] = 0; isNewer[I] = 0; printf("the agent of n%d restarts\n", I) }
STEP(IDLE && conn[I] != STANDALONE) printf("n%d disconnects by force\n", I); lose(STANDALONE) }
/* A plain disconnect, also the one within `down`, outdates the secondary of a primary and freezes nothing. */
STEP(IDLE && wire && (!primary[0] || disk[0] == UPTODATE) && (!primary[1] || disk[1] == UPTODATE))
  printf("n%d disconnects in agreement\n", I); wire = 0; conn[I] = STANDALONE; conn[O] = CONNECTING;
  peerDisk[0] = (disk[1] == INCONSISTENT -> INCONSISTENT : (primary[0] -> OUTDATED : UNKNOWN));
  peerDisk[1] = (disk[0] == INCONSISTENT -> INCONSISTENT : (primary[1] -> OUTDATED : UNKNOWN));
  if :: primary[0] -> disk[1] = (GOOD(1) -> OUTDATED : disk[1]); thaw(0)
     :: primary[1] -> disk[0] = (GOOD(0) -> OUTDATED : disk[0]); thaw(1)
     :: else fi }
/* The unmount writes, and those writes wait for the peer's flush of all earlier ones, and bring the news of its disk error. */
STEP(IDLE && primary[I] && !frozen[I] && sender != I && (ahead[I] || !marked[I] || !disk[I])) primary[I] = 0; printf("n%d is secondary\n", I) }
STEP(IDLE && (disk[I] || primary[I] || conn[I]) && (MAY_END || OFF == NO_KILL && has[I]))
  printf("n%d leaves\n", I); if :: !MAY_END -> confirm() :: else fi; flush(I); down() }
STEP(OFF == NO_DETACH && IDLE && frozen[I] && conn[I] == STANDALONE && MAY_END) printf("n%d thaws in order to leave\n", I); thaw(I) }
STEP(OFF == EARLY_OUTDATE && IDLE && GOOD(I) && !primary[I] && conn[I] == STANDALONE) disk[I] = OUTDATED; printf("n%d outdates its disk\n", I) }

/* The write is durable on the primary, and only in the cache of the secondary until the barrier. */
STEP(primary[I] && !frozen[I] && !pending && !confirmed && (disk[I] == UPTODATE || conn[I] == CONNECTED))
  printf("n%d writes\n", I); pending = 1; sender = I; has[I] = (disk[I] -> DURABLE : 0);
  if :: conn[I] != CONNECTED || !peerDisk[I] -> clearLog(I) :: else fi }
STEP(pending && sender == I && wire && !frozen[I] && (has[I] || THROUGH(I)))
  if :: disk[O] -> has[O] = CACHED; marked[O] = marked[O] || !peerDisk[O]; marked[I] = marked[I] || !has[I] && peerDisk[O]; confirm()
     :: else -> clearLog(I) fi;
  assert(!(GOAL == 4 && !has[I])) }
STEP(confirmed && sender == I && wire) flush(O); sender = NEITHER; printf("n%d flushes\n", O) }

/* DRBD by itself. */
STEP(conn[I] == CONNECTED) printf("n%d loses the connection\n", I); lose(CONNECTING) }
STEP(wire && !disk[O] && peerDisk[I]) seeDisk(I); printf("n%d learns of the disk error\n", I) }
STEP(MEETS && SOURCE(I) && !(primary[O] && GOOD(O)))
  disk[O] = INCONSISTENT; ahead[I] = 1; ahead[O] = 0; connect(); printf("n%d is the source of a resync\n", I) }
STEP(MEETS && EQUAL && REBOOTED) printf("n%d aborts the handshake\n", I); thaw(I); frozen[I] = 1 }
STEP(MEETS && EQUAL && !REBOOTED && !frozen[O]) connect(); inStep(); printf("the copies connect as equals\n") }
STEP(MEETS && !disk[I] && (!primary[I] || disk[O] > INCONSISTENT && !ahead[I]) && (!primary[O] || disk[O])) connect(); printf("n%d connects without a disk\n", I) }
STEP(SYNCS(I, O) && (marked[0] || marked[1])) has[O] = (has[I] -> CACHED : 0); marked[0] = 0; marked[1] = 0; printf("n%d copies the block\n", I) }
STEP(SYNCS(I, O) && !marked[0] && !marked[1])
  flush(O); disk[O] = UPTODATE; peerDisk[I] = UPTODATE; ahead[I] = 0; inStep(); dropped[O] = 0; printf("the resync ends\n") }

/* Faults. A disk that has failed returns with its data, or is replaced by an empty one. */
STEP(MAY_END)
  printf("n%d loses its power\n", I);
  if :: has[I] == CACHED -> has[I] = 0; dropped[I] = confirmed && outdated != I || confirmed && disk[I] == UPTODATE :: else fi;
  down(); waits[I] = 0; grant[I] = 0 }
STEP(ERRORS && disk[I])
  printf("the disk of n%d fails\n", I); failed[I] = 1; flush(I); detach();
  frozen[I] = frozen[I] || primary[I] && peerDisk[I] != UPTODATE && OFF != NO_SUSPEND }
STEP(failed[I] && stored[I] > INCONSISTENT && IDLE && !primary[I] && conn[I] == STANDALONE)
  printf("n%d gets an empty disk\n", I); stored[I] = INCONSISTENT; has[I] = 0; marked[I] = 1; ahead[I] = 0; crashed[I] = 0 }

STEP(UNSAFE || noted && CONFIRMS(I)) assert(false) }
od }
