/* repair.pml: R17 for Raft. One of five voters loses its log, its term and its vote, while its votes and acknowledgements
 * from before still count for their receivers. Voter 0 leads term 1 and has one entry; voters 1 and 2 may campaign in term 2.
 * RULE: 0 the damaged voter continues with its empty log
 *       1 it copies the log of the leader, when a majority of the voters, not counting itself, reports the leader's term
 *       2 R17: it waits until the leader has committed a new entry without it, and then gets the log
 * GOAL: 1 the repaired voter helps to elect a leader */
#ifndef RULE
#define RULE 2
#endif
#ifndef GOAL
#define GOAL 0
#endif
#define N 5
#define VICTIM 4
#define BIT(m, v)    ((m) >> (v) & 1)
#define MAJORITY(m)  (BIT(m, 0) + BIT(m, 1) + BIT(m, 2) + BIT(m, 3) + BIT(m, 4) >= 3)

bool later[N];       /* the voter is in term 2 */
byte voted[N];       /* its candidate in term 2; 0: none */
byte length[N];      /* entries in its log: 1 is a confirmed change, 2 the entry of the repair */
byte acks[3];        /* by index: the voters that have acknowledged it to voter 0 */
byte votes[3];       /* by candidate: the voters that have voted for it */
byte reports;        /* RULE 1: the voters that have reported term 1 since the damage */
bool hit, damaged;

#define COMMITTED(x) MAJORITY(acks[x])
#define WON(c)       MAJORITY(votes[c])
#define COMPLETE(c)  (!WON(c) || ((!COMMITTED(1) || length[c] >= 1) && (!COMMITTED(2) || length[c] >= 2)))
#define SAFE         assert(!(WON(1) && WON(2)) && COMPLETE(1) && COMPLETE(2))
#define WORKS(v)     ((v) != VICTIM || !damaged)
#define MAY_VOTE(v, c) (voted[c] == c && WORKS(v) && voted[v] == 0 && length[v] <= length[c])
#define VOTE(v, c)   later[v] = 1; voted[v] = c; votes[c] = votes[c] | 1 << v; printf("v%d votes for v%d\n", v, c); SAFE

proctype voter(byte v) { do
:: d_step { WORKS(v) && !later[v] && length[v] < length[0] -> length[v]++; acks[length[v]] = acks[length[v]] | 1 << v;
     printf("v%d acknowledges entry %d\n", v, length[v]); SAFE }
:: d_step { (v == 1 || v == 2) && voted[v] == 0 -> VOTE(v, v) }
:: d_step { MAY_VOTE(v, 1) -> VOTE(v, 1); assert(GOAL != 1 || v != VICTIM || !hit || !WON(1)) }
:: d_step { MAY_VOTE(v, 2) -> VOTE(v, 2) }
:: d_step { RULE == 1 && damaged && v != VICTIM && !later[v] -> reports = reports | 1 << v; printf("v%d reports term 1\n", v) }
od }

proctype repair() { do
:: d_step { !hit -> hit = 1; damaged = (RULE != 0); later[VICTIM] = 0; voted[VICTIM] = 0; length[VICTIM] = 0; printf("v4 loses its disk\n") }
:: d_step { RULE == 2 && damaged && !later[0] && length[0] == 1 -> length[0] = 2; acks[2] = 1; printf("v0 appends entry 2\n") }
:: d_step { damaged && (RULE == 1 && BIT(reports, 0) && MAJORITY(reports) || RULE == 2 && COMMITTED(2)) ->
     damaged = 0; length[VICTIM] = length[0]; printf("v4 is repaired\n") }
od }

init { atomic { length[0] = 1; acks[1] = 1;
  run voter(0); run voter(1); run voter(2); run voter(3); run voter(4); run repair() } }
