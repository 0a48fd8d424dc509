/* Two nodes of which one votes (V); the other one (X) continues alone with what may overlap, as docs/guides/two-nodes.md says.
 * E may run only once, O may overlap. The lease of X and the wait before a takeover are those of base.pml, so here they
 * are facts: V says "lost" only when the lease has ended, and starts E only when X has stopped it or has no power.
 * V may also be gray: it is heard, and writes nothing to the log. It then makes way (R21).
 * Errors: E on two nodes; O on two nodes although they have heard each other and nothing is left to do; V stops E to make way.
 */
#define V 0
#define X 1
#define NONE 2
#ifndef OFF
#define OFF 0
#endif
#define ALL_ALONE     1  /* X starts everything when it is alone */
#define KEEPS_COPY    2  /* X keeps its copy although V has been running all the time */
#define JOINS_EARLY   3  /* X joins with its copy, and V does not probe it */
#define KEEPS_RUNNING 4  /* V makes way and keeps its own copy */
#define ASKS_NOTHING  5  /* after the repair V continues by its log */
#define STOPS_ALL     6  /* V makes way although it runs E, which X must not start */
#ifndef GOAL
#define GOAL 0
#endif

bool on[2] = 1, net = 1, e[2], o[2];
byte ownE = V, ownO = V;        /* by the log, which only V writes */
bool known = 1;                 /* V knows whether O runs on X */
bool member = 1, lost;          /* X is a member by the log; V has said that it is lost */
bool joined = 1, lease = 1;     /* X believes in its membership; its lease is valid */
bool alone;                     /* X continues by an assumed state, in which V is off */
bool booted;                    /* V has booted since X was alone: it cannot know what X runs */
bool gray, way;                 /* V cannot write; it has given up its incarnation for that reason */
bool both, apart, taken;        /* goals */

#define UP     (on[V] && on[X] && net)
#define QUIET  (UP && member && joined && lease && !alone && known && !booted && !way)
#define WRITES (on[V] && !gray && !way)
#define CHECK  assert(!(e[V] && e[X])); assert(!((QUIET || way) && o[V] && o[X]))
inline stopX() { e[X] = 0; o[X] = 0 }

active proctype voter() { do
/* starts and stops by the log */
:: d_step { WRITES && ownE == V && !e[V] -> e[V] = 1; CHECK }
:: d_step { WRITES && ownO == V && known && !o[V] -> o[V] = 1; CHECK }
/* a loss: R6 and R7. O needs no wait */
:: d_step { WRITES && !UP && member && !lease && !lost -> lost = 1; if :: ownO == X -> ownO = V :: else fi; known = 1 }
:: d_step { WRITES && lost && member && !e[X] -> member = 0; if :: ownE == X -> ownE = V :: else fi }
/* a move between members: O and E are stopped first (R13) */
:: d_step { WRITES && QUIET && ownE == V -> e[V] = 0; ownE = X }
:: d_step { WRITES && QUIET && ownO == V -> o[V] = 0; ownO = X }
/* R21. After the repair V joins again, as after a boot */
:: d_step { UP && gray && !way && member && !lost && (!e[V] || OFF == STOPS_ALL) -> assert(!e[V]); way = 1;
     if :: OFF != KEEPS_RUNNING -> o[V] = 0 :: else fi }
:: d_step { on[V] && !gray && way -> way = 0; if :: OFF != ASKS_NOTHING -> booted = 1; known = 0 :: else -> alone = 0 fi }
/* after a boot V asks X what runs there */
:: d_step { UP && WRITES && booted && member && joined -> booted = 0; known = 1; if :: o[X] -> ownO = X :: !o[X] && ownO == X -> ownO = V :: else fi; alone = 0; CHECK }
od }

active proctype other() { do
/* by the log, with a lease */
:: d_step { on[X] && joined && lease && member && !lost && ownE == X && !e[X] && !alone -> e[X] = 1; CHECK }
:: d_step { on[X] && joined && lease && member && !lost && ownO == X && !o[X] && !alone -> o[X] = 1; CHECK }
/* the lease ends: R10 */
:: d_step { on[X] && lease && !UP -> lease = 0 }
:: d_step { on[X] && !lease && e[X] && OFF != ALL_ALONE -> e[X] = 0 }
:: d_step { UP && joined && !lease && member && !lost -> lease = 1 }
/* no path to V, or V has made way */
:: d_step { on[X] && (!UP || way) && !alone -> alone = 1 }
:: d_step { on[X] && alone && (!UP || way) && !o[X] -> o[X] = 1; apart = 1; if :: o[V] && on[V] -> both = 1 :: else fi; CHECK }
:: d_step { on[X] && alone && !UP && !e[X] && OFF == ALL_ALONE -> e[X] = 1; CHECK }
/* V is heard again. It has declared X lost, or it has been running all the time, or it has booted (above) */
:: d_step { UP && joined && (lost || !member) -> stopX(); joined = 0; lease = 0; alone = 0 }
:: d_step { UP && joined && member && !lost && alone && !booted && !way -> alone = 0; if :: ownO != X && OFF != KEEPS_COPY -> o[X] = 0 :: else fi; CHECK }
/* X joins with O, and without E: R12. The probe makes it the owner, unless V runs O */
:: d_step { UP && WRITES && joined && member && !lost && !known && !booted -> known = 1;
     if :: o[X] && !o[V] -> ownO = X; taken = 1 :: else -> o[X] = 0 fi; CHECK }
:: d_step { UP && WRITES && !joined -> joined = 1; lease = 1; member = 1; lost = 0; alone = 0; booted = 0; known = (OFF == JOINS_EARLY);
     if :: ownE == X -> ownE = V :: else fi; if :: ownO == X -> ownO = V :: else fi; CHECK }
od }

/* A node without power runs nothing. V forgets nothing that the log says, and starts what it owns again */
active proctype world() { do
:: d_step { net = !net }
:: d_step { gray = !gray }
:: d_step { on[V] -> on[V] = 0; e[V] = 0; o[V] = 0; way = 0 }
:: d_step { !on[V] -> on[V] = 1; if :: member && !lost -> booted = 1; known = 0 :: else fi }
:: d_step { on[X] -> on[X] = 0; stopX(); lease = 0; alone = 0; joined = 0 }
:: d_step { !on[X] -> on[X] = 1 }
od }

#if GOAL == 1
active proctype goal() { assert(!both) }
#elif GOAL == 2
active proctype goal() { assert(!(apart && !joined && o[X] && !on[V])) }
#elif GOAL == 3
active proctype goal() { assert(!(apart && QUIET && ownO == X && o[X] && !o[V])) }
#elif GOAL == 4
active proctype goal() { assert(!(way && UP && lease && o[X] && ownO == V)) }
#elif GOAL == 5
active proctype goal() { assert(!(taken && QUIET && o[X])) }
#endif
