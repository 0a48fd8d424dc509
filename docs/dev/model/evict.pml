/* evict.pml: a node that lives and cannot work loses its lease (R20). Three voters, of which voter 1 leads.
 * XV=1: X is voter 0.  XV=0: X is a learner or a worker.  WITNESS=1: voter 2 runs nothing.
 * OLD: a bit for each voter whose heart ignores the entry and keeps granting.  MUTE=1: X states nothing.
 * Any node may become gray at any time: its heart works, and it writes and applies nothing.
 * LOSSY=1: any packet may be lost. The error is R on two nodes.
 * LOSSY=0: no packet is lost. It is an error too if X stops R although that does not help. */
#define LOST_AT_COMMIT  1  /* the entry counts as lost(X,e), without promises */
#define STOP_IS_PROOF   2  /* the leader waits S from its own refusal, because X stops when it is refused */
#define BY_HEARTBEATS   3  /* voters refuse by what the heartbeats of X state, without the log */
#define UNCOMMITTED     4  /* the leader's heart refuses as soon as the entry is appended */
#define NO_WORK         5  /* being behind is enough */
#define NO_HEIR         6  /* the leader does not ask whether another node can run R */
#define MUTE_IS_BEHIND  7  /* a node that states nothing counts as behind */
#ifndef OFF
#define OFF 0
#endif
#ifndef XV
#define XV 0
#endif
#ifndef WITNESS
#define WITNESS 0
#endif
#ifndef OLD
#define OLD 0
#endif
#ifndef MUTE
#define MUTE 0
#endif
#ifndef LOSSY
#define LOSSY 0
#endif
#ifndef GOAL     /* 1: takeover */
#define GOAL 0
#endif
#define D  2
#define S  2
#define LD 1
#define MIN(a,b) ((a) < (b) -> (a) : (b))
#define MAX(a,b) ((a) > (b) -> (a) : (b))
#define MED(a)   MAX(MIN(a[0],a[1]), MIN(MAX(a[0],a[1]),a[2]))
#define DEC(x)   x = ((x) > 0 -> (x) - 1 : 0)
#define IS_X(v)  (XV && v == 0)
#define GRAY(v)  (IS_X(v) -> grayX : gray[v])
#define QUORUM   (!GRAY(0) + !GRAY(1) + !GRAY(2) >= 2)
#define CAN_RUN(v) (!IS_X(v) && !gray[v] && !barred[v] && !(WITNESS && v == 2))
#define HEIR     (CAN_RUN(0) || CAN_RUN(1) || CAN_RUN(2))
#define BEHIND   (MUTE -> OFF == MUTE_IS_BEHIND : grayX)

bool grayX, gray[3], barred[3]; /* barred: standby, or a rule */
bool waits;                     /* an order or a failure has waited for X beyond the limit */
bool appended, committed, applied[3];
bool helps;                     /* when the entry was committed, all reasons for it were true */
byte got[3] = D, quiet[3] = D;  /* ticks for which X holds the grant of v / until v may promise */
bool prom[3], over;             /* over: X was refused, and asks for no lease any more */
bool lost, runX = 1, runY;
byte right = D + S, rest, i;    /* ticks until X has stopped R / that the leader still waits */

#define REFUSES(v) (!((OLD >> v) & 1) && (applied[v] || OFF == UNCOMMITTED && v == LD && appended \
                    || OFF == BY_HEARTBEATS && BEHIND && waits && HEIR))

inline heartbeat(v) {
  if :: over || IS_X(v) || prom[v] -> skip
     :: else -> if :: LOSSY -> skip
                   :: REFUSES(v) -> over = 1; right = MIN(right, S); printf("v%d refuses, X stops\n", v);
                      assert(LOSSY || helps)
                   :: !REFUSES(v) -> got[v] = D; quiet[v] = D fi fi }

active proctype clock() { do
:: atomic { true; printf("tick\n"); DEC(rest); DEC(right);
     for (i : 0 .. 2) { DEC(got[i]); DEC(quiet[i]) }
     if :: XV && !over -> got[0] = D :: else fi;
     heartbeat(0); heartbeat(1); heartbeat(2); i = 0;
     if :: !over && MED(got) > 0 -> right = MED(got) + S :: else fi;
     if :: right == 0 -> runX = 0 :: else fi }
od }

/* The faults come before the decision. One that comes later is a second fault, as during any other takeover. */
active proctype world() { do
:: d_step { !appended && !grayX -> grayX = 1; printf("X is gray\n") }
:: d_step { !appended && !waits -> waits = 1; printf("work waits for X\n") }
od }

active proctype leader() { do
:: d_step { !gray[LD] && !appended && BEHIND && (waits || OFF == NO_WORK) && (HEIR || OFF == NO_HEIR) ->
     appended = 1; printf("evict(X,e) is appended\n") }
:: d_step { appended && !committed && QUORUM -> committed = 1; helps = grayX && waits && HEIR; printf("and committed\n");
     if :: OFF == LOST_AT_COMMIT -> lost = 1; rest = D + S :: else fi }
:: d_step { OFF == STOP_IS_PROOF && applied[LD] && !lost -> lost = 1; rest = S }
:: d_step { !lost && prom[0] + prom[1] + prom[2] >= 2 -> lost = 1; rest = S; printf("lost(X,e)\n") }
:: d_step { lost && rest == 0 && HEIR && !runY -> runY = 1; printf("Y starts R\n"); assert(!runX); assert(GOAL != 1) }
od }

proctype voter(byte v) { do
:: d_step { !appended && !IS_X(v) && !gray[v] -> gray[v] = 1; printf("v%d is gray\n", v) }
:: d_step { !appended && !barred[v] -> barred[v] = 1 }
:: d_step { committed && !GRAY(v) && !applied[v] -> applied[v] = 1; printf("v%d applies it\n", v) }
:: d_step { committed && !IS_X(v) && !gray[v] && !prom[v] && quiet[v] == 0 -> prom[v] = 1; printf("v%d promises\n", v) }
od }

init { atomic { run voter(0); run voter(1); run voter(2) } }
