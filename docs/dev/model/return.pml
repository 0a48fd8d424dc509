/*
 * Sites and arbiters that return (K8 to K12 of tickets.md): after a confirmation that they are off, or with an old disk.
 * Two sites with an automatic ticket, and an arbiter. Site 0 has the ticket at the beginning.
 *
 * A ballot and its answer are one step, and each may be lost; ticket.pml has the late ones. Every timer counts down.
 */
#define D 1 /* the lease, with the time to stop: the resource runs for as long as it lasts */
#define H 1
#ifndef RESTORES
#define RESTORES 0 /* returns with an old or an empty disk */
#endif
#ifndef SEIZURES
#define SEIZURES 0 /* true confirmations */
#endif
#ifndef CLAIMS
#define CLAIMS 2
#endif
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#define ARBITER_RUNS 1
#define OFF_IS_VOTE 2
#define YOUNG_ARBITER 3
#define YOUNG_SITE 4
#define UNINFORMED 5
#define TAKES_UNBACKED 6
#define NEXT_EPOCH 7
#define KEEPS_TENURE 8

#define ARBITER 2
#define NO_SITE 2
#define LEAP 4

/* A tenure is one number, so that the later one is the greater one: epoch, site, state. */
#define UNBACKED 0
#define OPEN 1
#define ENDED 2
#define tenure(e, s, state) ((e) * 8 + (1 - (s)) * 4 + (state))
#define epochOf(t) ((t) / 8)
#define siteOf(t) (1 - (t) / 4 % 2)
#define stateOf(t) ((t) % 4)
#define FIRST tenure(1, 0, OPEN)

/* On disk. A claim is its epoch. */
byte last[3] = FIRST, vote[3], claim[2];
bit alone[2];
/* In memory. */
bit on[3] = 1, informed[3] = 1;
byte boundFor[3], youngFor[3], lease[2];

/* Is 0 between steps. */
bit granted;
byte restores, seizures, claims;
/* The newest epoch at the time of the confirmation, and the one that it began. */
byte before, seized;
bit seizer, rebuilt;

#define down(timer) timer = (timer > 0 -> timer - 1 : 0)
#define max(a, b) (a > b -> a : b)
#define isOwn(s) (siteOf(last[s]) == s && epochOf(last[s]) == claim[s] && stateOf(last[s]) != ENDED)
#define isOver(s) (last[s] > tenure(claim[s], s, OPEN))
#define isFree(v, s) (vote[v] == s || boundFor[v] == 0)

/* K9, K10. Each of them is in force only with the fault against which it protects. */
#define mayBegin(s) ((youngFor[ARBITER] == 0 || OFF == YOUNG_ARBITER) && (youngFor[s] == 0 || OFF == YOUNG_SITE) && \
                     (informed[s] || OFF == UNINFORMED) && \
                     (stateOf(last[s]) != UNBACKED || siteOf(last[s]) == s || OFF == TAKES_UNBACKED))

inline ballot(s, v) {
  last[v] = max(last[v], last[s]);
  informed[v] = informed[v] || v == ARBITER && informed[s];
  granted = claim[s] > 0 && claim[s] >= epochOf(last[v]) && (v == ARBITER || claim[v % 2] == 0) && (isFree(v, s) || alone[s]);
  if
  :: granted -> vote[v] = s; boundFor[v] = H + 1
  :: claim[s] == 0 && vote[v] == s -> vote[v] = NO_SITE; boundFor[v] = 0
  :: else
  fi
}

/* K11 */
inline seize(s) {
  seizures++; before = (RESTORES == 0 -> max(epochOf(last[0]), epochOf(last[1])) : 0);
  claim[s] = epochOf(last[s]) + (OFF == NEXT_EPOCH -> 1 : LEAP); seized = claim[s]; seizer = s;
  vote[s] = NO_SITE; boundFor[s] = 0; informed[s] = 1; lease[s] = D
}

active proctype time() {
  do
  :: d_step { down(lease[0]); down(lease[1]); down(boundFor[0]); down(boundFor[1]); down(boundFor[2]);
       down(youngFor[0]); down(youngFor[1]); down(youngFor[2]) }
  od
}

proctype machine(byte v) {
  do
  :: d_step { on[v] -> on[v] = 0; informed[v] = (SEIZURES == 0); boundFor[v] = 0; youngFor[v] = 0;
       if :: v != ARBITER -> lease[v] = 0 :: else fi; printf("%d is off\n", v) }
  :: d_step { !on[v] -> on[v] = 1; youngFor[v] = (RESTORES > 0 -> H + 1 : 0);
       boundFor[v] = (vote[v] == NO_SITE -> 0 : H + 1); printf("%d starts\n", v) }
  /* The disk of the beginning. */
  :: d_step { !on[v] && restores < RESTORES -> restores++; last[v] = FIRST; vote[v] = (v == 0 -> NO_SITE : 0);
       if :: v != ARBITER -> claim[v] = 1 - v; alone[v] = 0 :: else fi; printf("%d is restored\n", v) }
  /* A disk without a vote or a claim. */
  :: d_step { !on[v] && restores < RESTORES -> restores++;
       rebuilt = (GOAL == 3 && v == 0 && last[0] == FIRST); last[v] = FIRST; vote[v] = NO_SITE;
       if :: v != ARBITER -> claim[v] = 0; alone[v] = 0 :: else fi;
       printf("%d is rebuilt\n", v) }
  od
}

#define round(v) \
  :: d_step { on[s] && on[v] -> ballot(s, v); granted = 0; printf("%d asks %d; the answer is lost\n", s, v) } \
  :: d_step { on[s] && on[v] -> ballot(s, v); printf("%d asks %d\n", s, v); \
       last[s] = last[v]; informed[s] = informed[s] || informed[v] || v != ARBITER; \
       if \
       :: granted && !isOver(s) && (lease[s] > 0 || alone[s] || v != ARBITER || mayBegin(s)) -> \
          lease[s] = D; alone[s] = 0; last[s] = tenure(claim[s], s, OPEN) \
       :: else \
       fi; \
       granted = 0 }

proctype site(bit s) {
  do
  round(ARBITER)
  round(1 - s)
  :: d_step { on[s] && claim[s] == 0 && boundFor[s] == 0 && claims < CLAIMS ->
       claims++; claim[s] = epochOf(last[s]) + 1; vote[s] = NO_SITE; printf("%d claims\n", s) }
  :: d_step { on[s] && claim[s] > 0 ->
       last[s] = (isOwn(s) -> tenure(claim[s], s, ENDED) : last[s]);
       claim[s] = 0; alone[s] = 0; lease[s] = 0; printf("%d gives its claim up\n", s) }
  /* K12 */
  :: d_step { on[s] && claim[s] == 0 && siteOf(last[s]) == s && stateOf(last[s]) != ENDED && OFF != KEEPS_TENURE ->
       last[s] = tenure(epochOf(last[s]), s, ENDED); printf("%d ends a tenure that it has forgotten\n", s) }
  /* A person can grant a manual ticket only if its tenure has ended. */
  :: d_step { GOAL == 3 && rebuilt && last[1] == tenure(1, 0, ENDED) && claim[0] == 0 -> assert(false) }

  /* K8: with a majority, the confirmation only frees the vote. */
  :: d_step { seizures < SEIZURES && on[s] && !on[1 - s] && claim[s] == 0 && on[ARBITER] && informed[s] &&
              last[s] >= last[ARBITER] && stateOf(last[s]) != UNBACKED ->
       seize(s); last[s] = tenure(claim[s], s, OPEN);
       if :: OFF == OFF_IS_VOTE -> alone[s] = 1 :: else -> vote[ARBITER] = s; boundFor[ARBITER] = H + 1 fi;
       printf("%d takes the ticket with the arbiter\n", s) }
  /* K8: without one, it is a vote. */
  :: d_step { seizures < SEIZURES && on[s] && !on[1 - s] && claim[s] == 0 && (!on[ARBITER] || OFF == ARBITER_RUNS) ->
       seize(s); last[s] = tenure(claim[s], s, UNBACKED); alone[s] = 1; printf("%d takes the ticket alone\n", s) }
  :: d_step { on[s] && alone[s] && isOwn(s) -> lease[s] = D }
  :: d_step { seized > 0 && s == seizer && claim[s] == seized && siteOf(last[s]) != s && RESTORES == 0 ->
       assert(epochOf(last[s]) > before) }

  :: d_step { lease[s] > 0 ->
       assert(lease[1 - s] == 0);
       assert(!(GOAL == 1 && s == 1 && restores > 0 && !on[0]));
       assert(!(GOAL == 2 && s != seizer && seized > 0 && claim[s] > seized && !on[1 - s])) }
  od
}

init {
  atomic {
    claim[0] = 1; vote[0] = NO_SITE; boundFor[1] = H + 1; boundFor[2] = H + 1;
    run machine(0); run machine(1); run machine(ARBITER); run site(0); run site(1)
  }
}
