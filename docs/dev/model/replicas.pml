/* replicas.pml: D2 to D8 (replicas.md) for three copies. Records are numbered in the order of their creation, and the data of a
 * copy is the set of its records. As numbers, these sets are ordered as tips are, because a primary stops before the next term.
 * It may continue during the election, so only the seals protect that.
 * RECORDS, WIPES: how many there are. Elections have no limit, nor have changes of the members unless REGROUPS is 0.
 * GOAL: 1 a commit on a copy that was wiped  2 a commit of a primary that was no member earlier */
#define NO_SEAL 1
#define NO_COMPARISON 2
#define BY_POSITION 3
#define FEWER_SEALS 4
#define LATE_LIST 5
#define NO_REWIND 6
#define LATE_MEMBER 7
#define EARLY_MEMBER 8
#define LATE_ALONE 9
#define NO_RELOAD 10
#define NO_POSITION 11
#define UNPROVEN_VOTE 12
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#ifndef RECORDS
#define RECORDS 2
#endif
#ifndef REGROUPS
#define REGROUPS 1
#endif
#ifndef WIPES
#define WIPES 1
#endif
#define BIT(m, v)  ((m) >> (v) & 1)
#define COUNT(m)   (BIT(m, 0) + BIT(m, 1) + BIT(m, 2) + BIT(m, 3))
#define HAS(a, b)  (((a) & (b)) == (b))
#define SELF       (1 << primary)

/* The log. Sets of copies are bits. */
byte primary, members = 7, wanted = 7, sealed, seal[3];
bool election;
/* The copies. */
byte data[3], proven = 7, follows = 6;
/* The primary: the wanted copies that its server has loaded, whether those are of the present version, and its data at that moment. */
byte loaded = 7, mark;
byte own;            /* the records of its term: only their clients wait */
bool runs = 1, inForce = 1;
byte written, confirmed, wipes, noted;

#define TIP(d)      (OFF == BY_POSITION -> COUNT(d) : (d))
#define VOTE(v, c)  (BIT(sealed & members, v) && (OFF == NO_COMPARISON || TIP(seal[v]) <= TIP(data[c])))
#define WINS(c)     (VOTE(primary, c) || VOTE(0, c) + VOTE(1, c) + VOTE(2, c) >= COUNT(members) - 1 - (OFF == FEWER_SEALS))
#define COUNTS(v)   (BIT(proven, v) || OFF == UNPROVEN_VOTE)
#define MAY_CHANGE  (runs && !election)
#define MISSING(v)  (data[primary] & ~data[v])
#define CONFIRM(d)  confirmed = confirmed | (d); printf("c%d confirms %d\n", primary, d); assert(!BIT(noted, primary))
/* An acknowledgement names only a position. */
#define ACKED(v)    (COUNT(data[v]) >= COUNT(data[primary]) -> data[primary] : data[v] & data[primary])
#define MAY_FETCH(v) (BIT(sealed & proven, _pid) && BIT(sealed, v) && data[v] != data[_pid] && HAS(data[v], data[_pid]))
#define FETCH(v)    data[_pid] = data[v]; printf("c%d fetches %d\n", _pid, data[_pid])
#define DROP(m, v)  m = m & ~(1 << (v))

active [3] proctype copy() { do
/* As a replica. A rewind counts as a loss of all records. */
:: d_step { runs && !election && _pid != primary && !BIT(follows, _pid) -> follows = follows | 1 << _pid;
     if :: OFF != NO_REWIND && !HAS(data[primary], data[_pid]) -> data[_pid] = 0; DROP(proven, _pid); printf("c%d is rewound\n", _pid)
        :: else -> printf("c%d follows\n", _pid) fi }
:: d_step { runs && BIT(follows, _pid) && MISSING(_pid) -> data[_pid] = data[_pid] | (MISSING(_pid) & -MISSING(_pid));
     printf("c%d has %d\n", _pid, data[_pid]) }
:: d_step { runs && BIT(follows & ~proven, _pid) && !MISSING(_pid) -> proven = proven | 1 << _pid; printf("c%d is proven\n", _pid) }
:: d_step { runs && BIT(follows & proven & loaded, _pid) && (ACKED(_pid) & own) -> CONFIRM(ACKED(_pid)) }
:: d_step { wipes < WIPES -> wipes++; data[_pid] = 0; DROP(proven, _pid); DROP(follows, _pid); runs = runs && _pid != primary;
     noted = noted | (GOAL == 1) << _pid; printf("c%d is wiped\n", _pid) }
/* The primary changes its mind about this copy, or settles by its position. */
:: d_step { REGROUPS && MAY_CHANGE && _pid != primary -> wanted = wanted ^ 1 << _pid; inForce = 0; mark = 0;
     if :: wanted == SELF && OFF != LATE_ALONE -> members = SELF
        :: wanted != SELF && OFF != LATE_MEMBER && (members != SELF || OFF == EARLY_MEMBER) -> members = members | wanted
        :: else fi;
     noted = noted | (GOAL == 2) * (7 & ~members); printf("wanted %d, members %d\n", wanted, members) }
:: d_step { MAY_CHANGE && members != wanted && BIT(wanted & follows & proven, _pid) &&
     (inForce && (OFF == NO_POSITION || HAS(data[_pid], mark)) || OFF == NO_RELOAD && !MISSING(_pid)) ->
     members = wanted; mark = 0; printf("members %d\n", members) }
/* In an election. */
:: d_step { election && BIT(members & ~sealed, _pid) && COUNTS(_pid) -> sealed = sealed | 1 << _pid; seal[_pid] = data[_pid];
     follows = follows & ~((OFF != NO_SEAL) << _pid); runs = runs && _pid != primary; printf("c%d is sealed at %d\n", _pid, data[_pid]) }
:: d_step { MAY_FETCH((_pid + 1) % 3) -> FETCH((_pid + 1) % 3) }
:: d_step { MAY_FETCH((_pid + 2) % 3) -> FETCH((_pid + 2) % 3) }
:: d_step { BIT(sealed & members, _pid) && COUNTS(_pid) && WINS(_pid) -> printf("c%d is promoted with %d\n", _pid, data[_pid]);
     assert(HAS(data[_pid], confirmed));
     primary = _pid; wanted = members; inForce = (OFF != LATE_LIST); loaded = (inForce -> wanted : SELF); own = 0; mark = 0; runs = 1;
     election = 0; follows = 0; sealed = 0; seal[0] = 0; seal[1] = 0; seal[2] = 0 }
od }

active proctype cluster() { do
:: d_step { runs && written < RECORDS -> own = own | 1 << written; written++; data[primary] = data[primary] | own;
     printf("c%d has written %d\n", primary, data[primary]) }
:: d_step { runs && loaded == SELF && own -> CONFIRM(data[primary]) }
:: d_step { runs && !inForce -> inForce = 1; loaded = wanted; mark = (members == wanted -> 0 : data[primary]); printf("the server loads %d\n", loaded) }
:: d_step { !election -> election = 1; printf("an election begins\n") }
od }
