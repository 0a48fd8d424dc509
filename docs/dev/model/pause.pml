/*
 * The pause (pause.md): one process of R on X, while the lease ends and returns, X is lost and joins again, hearts end and start,
 * and other programs thaw its unit. base.pml shows what is assumed here: X is lost only after its lease has ended, and a lost
 * incarnation gets no lease.
 *
 * Asserted: the process never runs once R has been given to another node or site, and it is not frozen for longer than LIMIT.
 * WATCHDOG=1: the heart may also hang, and the others wait for the watchdog. Every timer counts down, apart from the two ages.
 */
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#ifndef WATCHDOG
#define WATCHDOG 0
#endif
#ifndef TICKET
#define TICKET 0
#endif
#define UNCONFIRMED 1
#define UNIT_ONLY 2
#define THAW_ON_CONTACT 3
#define GENTLE_END 4
#define GUARD_SPARES 5
#define STALE_MEMORY 6
#define THAW_AT_START 7
#define ANY_JOIN 8
#define FREE_NOW 9
#define TICKET_SPARES 10
#define NO_FEED 11

#define D 2
#define S 2      /* the kill comes after half of it */
#define W 3
#define LIMIT 7
#define WAIT (WATCHDOG -> S + W : S)

/* The host. */
bit exists = 1, unitFrozen, held;
bit stuck;               /* in a call that may still write: it can be killed, and no freeze is confirmed */
byte frozenFor;
#define RUNS (exists && (stuck || (!unitFrozen && !held)))

/* The heart of X. `saved`: its memory says that the pause is confirmed. */
mtype = { open, pausing, paused, shut, works, gone, hangs };
mtype gate = open, heart = works;
byte lease = D, age, fed = W, deadline = (TICKET -> 4 : 0);
bit saved, retired, joining, joined, ended, restarted;

/* The log. `given`: another node or site has run R. */
bit lost, resumable, resumed, given, otherRuns, poweredOff;
byte wait;

#define down(timer) timer = (timer > 0 -> timer - 1 : 0)
#define thaw unitFrozen = 0; held = 0; frozenFor = 0
#define kill exists = 0; gate = shut; saved = 0; age = 0; frozenFor = 0
#define SAFE assert(!(RUNS && given))

#define PAUSES (heart == works && gate == open && lease == 0)
#define CONFIRMS (heart == works && gate == pausing && (!stuck || OFF == UNCONFIRMED))
#define GIVES_UP (heart == works && ((gate == pausing && stuck && OFF != UNCONFIRMED && age >= S / 2) || (gate == paused && age >= LIMIT)))
#define GUARD_KILLS (heart == gone && gate != shut && (saved -> age >= LIMIT && OFF != GUARD_SPARES : lease == 0))
#define TICKET_ENDS (TICKET && deadline == 0 && heart != hangs && gate != shut && !(OFF == TICKET_SPARES && gate == paused))
#define RESETS (WATCHDOG && fed == 0 && exists)
#define FEEDS (heart == works && (lease > 0 || gate == shut || (gate == paused && OFF != NO_FEED)))

active proctype cluster() {
  do
  /* Time passes only when no process that works has something to do. */
  :: d_step { !PAUSES && !CONFIRMS && !GIVES_UP && !GUARD_KILLS && !TICKET_ENDS && !RESETS ->
       fed = (FEEDS || !WATCHDOG -> W : (fed > 0 -> fed - 1 : 0));
       age = ((gate == pausing || gate == paused) && age < LIMIT -> age + 1 : age);
       frozenFor = (exists && gate == paused && heart != hangs -> frozenFor + 1 : frozenFor);
       down(lease); down(wait); down(deadline);
       assert(frozenFor <= LIMIT) }
  :: d_step { heart == works && !lost && !retired -> lease = D }

  :: d_step { PAUSES -> gate = pausing; age = 0; unitFrozen = 1; held = (OFF != UNIT_ONLY); printf("X freezes R\n") }
  :: d_step { CONFIRMS -> gate = paused; saved = 1 }
  :: d_step { GIVES_UP || GUARD_KILLS || TICKET_ENDS -> kill; printf("X kills R\n") }
  :: d_step { RESETS -> assert(heart == hangs || ended); kill; printf("the watchdog resets X\n") }
  :: d_step { heart == works && gate == paused && !TICKET_ENDS && !retired && (lease > 0 || OFF == THAW_ON_CONTACT) ->
       gate = open; saved = (OFF == STALE_MEMORY); age = 0; thaw; printf("X thaws R\n"); SAFE;
       assert(!(GOAL == 1 && restarted) && !(GOAL == 2 && joined)) }

  /* Other programs, and the kernel. */
  :: d_step { exists && unitFrozen -> unitFrozen = 0; printf("systemd thaws the unit\n"); SAFE }
  :: d_step { RUNS -> stuck = !stuck }
  :: d_step { heart == works && gate != shut -> printf("X shuts down\n");
       if :: OFF == GENTLE_END -> thaw; SAFE :: else fi; kill }

  /* A heart of an older version does not know `saved`. */
  :: d_step { heart == works -> heart = gone; ended = 1; printf("the heart ends\n") }
  :: d_step { WATCHDOG && heart == works -> heart = hangs; printf("the heart hangs\n") }
  :: d_step { heart == gone && gate != shut -> heart = works; restarted = saved; printf("a heart starts\n");
       if :: OFF == THAW_AT_START -> thaw; SAFE :: else fi;
       if :: saved && !retired -> gate = pausing; unitFrozen = 1; held = (OFF != UNIT_ONLY)
          :: !saved && !retired && lease > 0 -> gate = open; age = 0; thaw; SAFE
          :: else -> kill
       fi }
  :: d_step { heart == gone && lease == 0 -> heart = works; kill; printf("an older heart starts\n") }

  /* The others. */
  :: d_step { !lost && lease == 0 && !joining && (resumed || !joined) ->
       lost = 1; wait = WAIT; resumable = !TICKET; printf("X is lost\n") }
  :: d_step { lost && !poweredOff -> poweredOff = 1; kill; printf("a device switches X off\n") }
  :: d_step { !otherRuns && ((lost && (wait == 0 || poweredOff)) || (joined && !resumed)) && !RESETS ->
       otherRuns = 1; given = 1; resumable = 0; printf("Y starts R\n"); SAFE;
       assert(!(GOAL == 3 && exists)) }
  :: d_step { otherRuns -> otherRuns = 0; resumable = (OFF == FREE_NOW); printf("Y stops R\n") }
  :: d_step { TICKET && deadline > 0 && lease > 0 -> deadline = 4 }
  :: d_step { TICKET && deadline == 0 && !TICKET_ENDS && !given -> given = 1; printf("another site starts R\n"); SAFE }

  /* X learns of its loss, and joins again. */
  :: d_step { heart == works && lost && gate == paused -> retired = 1 }
  :: d_step { lost && retired && !joining -> lost = 0; wait = 0; joining = 1; joined = 1;
       resumed = resumable; printf("X joins\n") }
  :: d_step { heart == works && joining -> joining = 0; retired = 0;
       if :: !resumed && OFF != ANY_JOIN -> kill :: else fi }
  od
}
