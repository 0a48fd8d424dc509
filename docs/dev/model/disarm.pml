/* A cluster is disarmed and armed again while X, which runs R, may be cut off and behind. Error: R runs on X and on Y.
 * Leases are abstract: base.pml shows that the gate of X is empty when its loss counts. So a loss stops R on X only if R is in the
 * gate. The log is a sequence of phases; X applies it in order, at any later time, and a new agent applies it again.
 */
#ifndef OFF
#define OFF 0
#endif
#define BY_REPORT      1  /* A1: X counts as unarmed only after it has reported its release */
#define ACTS_DISARMED  2  /* A2: the leader starts R while the cluster is disarmed */
#define STALE_RELEASE  3  /* A2: a new agent releases by a part of the log that it applies again */
#define OWN_CLOCK      4  /* A3: the planned time arms the leader, without the reports */
#define OLD_PROBE      5  /* A3: X reports a probe from before the phase */
#define LEASE_IS_PROOF 6  /* A4: the end of the lease of an unarmed node counts */
#define LOST_ADOPTING  7  /* A5: the loss of X before its report of the adoption counts */
#ifndef GOAL
#define GOAL 0
#endif
#define LAST 4             /* entries that begin a phase: odd ones disarm, even ones arm */
#define ON(i) ((i) % 2 == 1)

mtype = { none, inside, outside };

byte log, applied;                /* the newest phase in the log, and on X */
bool frozen, unarmed, lost;       /* the log: it is disarmed; X is unarmed; X is lost */
mtype known = inside;             /* R on X, by the log */
mtype real = inside, probed = inside;
bool current = 1, y, adopted, foreign;

#define ISMEMBER (!lost && applied == log)

active proctype leader() { do
:: d_step { log < LAST && !ON(log) -> log++; frozen = 1;
     if :: !lost && OFF != BY_REPORT -> unarmed = 1 :: else fi }
:: d_step { ON(log) -> log++; if :: OFF == OWN_CLOCK -> unarmed = 0 :: else fi }
:: d_step { frozen && !ON(log) && !unarmed -> frozen = 0 }
:: d_step { !lost -> lost = 1;
     if :: real == inside -> real = none :: else fi;
     if :: known == outside && OFF != LOST_ADOPTING -> frozen = 1; unarmed = 1 :: else fi }
/* A4: a device or a person proves that X is off */
:: d_step { lost && unarmed && !ON(log) -> unarmed = 0; known = none;
     if :: OFF != LEASE_IS_PROOF -> real = none; current = 0 :: else fi }
:: d_step { !y && (!frozen || OFF == ACTS_DISARMED) && (lost || known == none) -> y = 1 }
od }

active proctype x() { do
:: d_step { applied < log -> applied++ }
:: d_step { applied = 0; current = 0 }  /* a new agent */
:: d_step { !current && ISMEMBER -> current = 1 }
:: d_step { ON(applied) && (current || OFF == STALE_RELEASE) && real == inside -> real = outside }
:: d_step { ON(log) && ISMEMBER && current -> unarmed = 1; probed = real }
:: d_step { !ON(log) && ISMEMBER && unarmed -> unarmed = 0;
     known = (OFF == OLD_PROBE -> probed : real) }
:: d_step { !frozen && ISMEMBER && known == outside && real == outside -> real = inside }
:: d_step { !frozen && ISMEMBER && known == outside && real == inside -> known = inside; adopted = 1 }
/* X joins with an empty gate, and all is probed */
:: d_step { lost && applied == log -> lost = 0; known = real; if :: ON(log) -> unarmed = 1 :: else fi }
od }

/* A person or another manager, while the cluster is disarmed */
active proctype other() { do
:: d_step { ON(log) && real == outside -> real = none }
:: d_step { ON(log) && unarmed && real == none && !y -> real = outside; foreign = 1 }
od }

active proctype one_owner() { assert(!(y && real != none)) }

#if GOAL == 1
active proctype goal() { assert(!(adopted && foreign && y)) }
#elif GOAL == 2
active proctype goal() { assert(!(lost && real == outside && log == LAST)) }
#endif
