/*
 * Tickets between sites (tickets.md): two sites and a third voter. A site votes for itself while it claims, so the vote of
 * the third one makes a majority. That voter is a cluster whose leader is replaced once; the old leader may go on for ever.
 * A restart of an arbiter is the same without the old leader.
 *
 * Time is relative: every timer counts down. Messages are lost, or late by any time.
 */
#ifndef D
#define D 2 /* the lease */
#endif
#ifndef S
#define S 1 /* from its end until the node has killed the resource */
#endif
#ifndef H
#define H (D + S)
#endif
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#define FROM_RECEIPT 1
#define NEW_LEADER_FREE 2
#define UNCONFIRMED 3
#define EARLY_ANSWER 4
#define EARLY_RELEASE 5
#define LATE_RELEASE 6
#define NO_GUARD 7
#define START_FROM_LOG 8
#define OLD_ANSWER 9

#define NO_SITE 2
/* Site 0 may claim twice, site 1 once. */
#define LAST_SERIAL(s) (3 - 2 * s)

/* The sites. An odd serial is a claim, an even one a release. */
byte serial[2];
bit runs[2];
byte lease[2], stopIn[2];

/* The ballot of each site that is on its way. */
mtype = { none, sent, confirmed, answered };
mtype stage[2] = none;
byte asked[2], age[2];
bit at[2];

/* The voter: its log, and the memory of both leaders. */
byte logged = NO_SITE, loggedSerial;
bit leader;
byte vote[2] = NO_SITE, voteSerial[2], boundFor[2];

bit ran[2];

#define claims(s) (serial[s] % 2 == 1)
#define down(timer) timer = (timer > 0 -> timer - 1 : 0)
#define drop(s) stage[s] = none; asked[s] = 0; age[s] = 0; at[s] = 0
#define write(l) logged = vote[l]; loggedSerial = voteSerial[l]

active proctype time() {
  do
  /* K5: time does not pass a deadline while the resource runs. */
  :: d_step { (OFF == NO_GUARD || !(runs[0] && stopIn[0] == 0) && !(runs[1] && stopIn[1] == 0)) ->
       down(lease[0]); down(lease[1]); down(stopIn[0]); down(stopIn[1]); down(boundFor[0]); down(boundFor[1]);
       age[0] = (stage[0] != none && age[0] < D -> age[0] + 1 : age[0]);
       age[1] = (stage[1] != none && age[1] < D -> age[1] + 1 : age[1]) }
  /* K3: the new leader has the log, and assumes that the vote was just renewed. */
  :: d_step { leader == 0 ->
       leader = 1; vote[1] = logged; voteSerial[1] = loggedSerial;
       boundFor[1] = (OFF == NEW_LEADER_FREE || logged == NO_SITE -> 0 : H + 1);
       printf("the voter has a new leader\n") }
  :: d_step { OFF == EARLY_ANSWER -> write(leader) }
  od
}

proctype site(bit s) {
  do
  :: d_step { !claims(s) && serial[s] < LAST_SERIAL(s) -> serial[s]++; printf("site %d claims\n", s) }
  /* K4 */
  :: d_step { claims(s) && (!runs[s] || OFF == EARLY_RELEASE) ->
       serial[s]++; lease[s] = 0; stopIn[s] = (runs[s] -> stopIn[s] : 0); printf("site %d releases\n", s) }
  :: d_step { claims(s) && stage[s] == none -> stage[s] = sent; asked[s] = serial[s] }
  :: d_step { stage[s] != none -> drop(s) }

  /* K3: only the present leader is confirmed. It may be replaced before it judges the ballot. */
  :: d_step { stage[s] == sent -> stage[s] = confirmed; at[s] = leader }
  :: d_step { stage[s] == sent && OFF == UNCONFIRMED -> stage[s] = confirmed; at[s] = 0 }
  /* K2: a renewal writes nothing, so a replaced leader can give it. */
  :: d_step { stage[s] == confirmed && vote[at[s]] == s && voteSerial[at[s]] == asked[s] ->
       boundFor[at[s]] = H + 1; printf("leader %d renews site %d\n", at[s], s); stage[s] = answered; at[s] = 0 }
  :: d_step { stage[s] == confirmed && at[s] == leader &&
              (vote[leader] == s -> voteSerial[leader] < asked[s] : boundFor[leader] == 0) ->
       vote[leader] = s; voteSerial[leader] = asked[s]; boundFor[leader] = H + 1;
       if :: OFF != EARLY_ANSWER -> write(leader) :: else fi;
       printf("leader %d votes for site %d\n", leader, s); stage[s] = answered; at[s] = 0 }
  /* K4: any release that the site has ever sent may arrive now. The newest one does the most. */
  :: d_step { serial[s] >= 2 && vote[leader] == s &&
              (voteSerial[leader] <= serial[s] - serial[s] % 2 || OFF == LATE_RELEASE) ->
       vote[leader] = NO_SITE; voteSerial[leader] = 0; boundFor[leader] = 0; write(leader);
       printf("the voter is released by site %d\n", s) }

  /* K1 */
  :: d_step { stage[s] == answered && claims(s) && (asked[s] == serial[s] || OFF == OLD_ANSWER) &&
              (age[s] < D || OFF == FROM_RECEIPT) ->
       lease[s] = (OFF == FROM_RECEIPT -> D : D - age[s]); stopIn[s] = lease[s] + S;
       drop(s); printf("site %d has a lease of %d\n", s, lease[s]) }
  /* K5 */
  :: d_step { !runs[s] && claims(s) && (lease[s] > 0 || OFF == START_FROM_LOG && ran[s]) ->
       runs[s] = 1; printf("site %d starts\n", s);
       assert(!runs[1 - s]);
       assert(!(GOAL == 1 && s == 1 && ran[0] && serial[0] == 1 && leader == 1));
       assert(!(GOAL == 2 && s == 0 && ran[1] && serial[0] == 3));
       ran[s] = (GOAL != 0 || OFF == START_FROM_LOG) }
  :: d_step { runs[s] -> runs[s] = 0; printf("site %d has stopped\n", s) }
  od
}

init { atomic { run site(0); run site(1) } }
