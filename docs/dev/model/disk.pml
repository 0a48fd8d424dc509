/* Fencing over a shared disk (disks.md). X is the node that is fenced, Y writes the order. One tick is the unit of time.
 * Every access takes any time, and has its effect at any moment between its start and its end. Y is never asked to
 * wait for X, and X may hang, lose its heart or lose any disk at any moment. */
#ifndef N
#define N 1          /* disks */
#endif
#define T 1          /* from a feed of the watchdog to the reset */
#define W (2 * T)    /* the wait for the watchdog: its close is one more feed (W2) */
#define R 1          /* a read counts for this time from its start */
#define D 1          /* a lease lasts for this time */
#define FROM_END 1
#define NO_READ_TIME 2
#define IGNORES_LEASE 3
#define MINORITY 4
#define FEEDS_BLIND 5
#define NO_RECORD 6
#define NO_SECOND_READ 7
#define DISARMS 8
#define OPENS_AT_START 9
#define UNBINDS 10
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#define TO_WRITE (OFF == MINORITY -> 1 : N / 2 + 1)
#define TO_READ (N - (N / 2 + 1) + 1)
#define WAIT (OFF == NO_READ_TIME -> W : R + W)

bit record[N], order[N];  /* of this incarnation; an old one is the same as none */
bit up = 1, bound, heart = 1, armed = 1, lost, changed;
bit open = 1;             /* the heart has the watchdog open */
byte dog = T, lease = D;  /* ticks that are left */
byte reading[N];          /* X: 0 no read, 1 begun, 2 has found its record and no order */
byte young[N], clear[N];  /* ticks for which the read in progress, and the last finished one, still count */
byte written[N];          /* Y: 0 not yet, else 1 + ticks since the write */
byte quiet;               /* Y: ticks since it knows of the loss */
bit stale = 1;            /* an old write of another order is still on its way, or a withdrawal (D8) */

#define EACH(f) (f(0) + (N > 1 -> f(1 % N) : 0) + (N > 2 -> f(2 % N) : 0))
#define CLEAR(k) (clear[k] > 0)
#define COUNTS(k) (written[k] > WAIT && (order[k] || OFF == NO_SECOND_READ))
#define MAY_FEED (!bound || lease > 0 || EACH(CLEAR) >= TO_READ || OFF == FEEDS_BLIND)
#define LESS(x) x = (x > 0 -> x - 1 : 0)

active [N] proctype disk() {
  do
  :: d_step { up && heart && !changed && lease > 0 && !record[_pid] -> bound = 1; record[_pid] = 1 }   /* D1 */
  :: d_step { up && heart && reading[_pid] == 0 -> reading[_pid] = 1; young[_pid] = R }
  :: d_step { reading[_pid] == 1 && record[_pid] && !order[_pid] -> reading[_pid] = 2 }
  :: d_step { reading[_pid] == 2 ->                                                                    /* D2 */
       clear[_pid] = (OFF == FROM_END -> R : young[_pid]); reading[_pid] = 0; young[_pid] = 0 }
  :: d_step { reading[_pid] == 1 -> reading[_pid] = 0; young[_pid] = 0 }   /* it fails; X need not see the order */
  :: d_step { written[_pid] == 0 && (record[_pid] || OFF == NO_RECORD) ->
       order[_pid] = 1; written[_pid] = 1 }
  :: d_step { stale && order[_pid] -> stale = 0; order[_pid] = 0 }
  od
}

active proctype world() {
  byte k;
  do
  :: d_step { true ->
       for (k : 0 .. N - 1) {
         LESS(young[k]); LESS(clear[k]);
         if :: written[k] > 0 && written[k] <= WAIT -> written[k]++ :: else fi
       }
       k = 0; LESS(lease);
       if :: lost && quiet < W -> quiet++ :: else fi;
       /* A feed may come at the end of its tick: the host lives for the rest of it, and for T whole ones. */
       if :: armed && dog == 0 -> up = 0 :: armed && dog > 0 -> dog-- :: else fi }
  :: d_step { up && heart && !lost -> lease = D }
  :: d_step { !lost && lease == 0 -> lost = 1 }                                    /* R2 to R6 */
  :: d_step { up && heart && MAY_FEED -> armed = 1; open = 1; dog = T }
  :: d_step { up && heart -> heart = 0; armed = armed && bound && OFF != DISARMS;   /* D6 */
       dog = (open -> T : dog); open = 0 }
  :: d_step { up && !heart -> heart = 1;
       if :: MAY_FEED || OFF == OPENS_AT_START -> armed = 1; open = 1; dog = T :: else fi }
  /* D5: the device is removed. If X still has its lease, the change precedes the loss, and Y learns of it first. */
  :: d_step { up && heart && !changed && (lease > 0 || OFF == UNBINDS) -> bound = 0; changed = !lost }
  :: d_step { EACH(COUNTS) >= TO_WRITE && !changed && (quiet >= W || OFF == IGNORES_LEASE) ->   /* D3, D4 */
       assert(!up);
       assert(GOAL != 1) }
  :: d_step { GOAL == 2 && up && bound && quiet >= W && open && dog == T -> assert(false) }
  od
}
