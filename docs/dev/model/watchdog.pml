/* The watchdog of X as Linux implements it (watchdog.md). "Permission" stands for the lease, or for D2 with a fence disk:
 * it ends for good at some moment, and Y then waits. The heart may hang, be killed, be stopped and start again at any moment. */
#define W 2          /* the timeout that the device reports */
#define LONG 20      /* RebootWatchdogSec */
#define TRUSTS_TIMEOUT 1
#define CLOSE_IS_FREE 2
#define ANY_DRIVER 3
#define OPENS_AT_START 4
#define SETS_AT_START 5
#define EXTENDS 6
#define STOP_LEAVES_IT 7
#define KILL_LEAVES_IT 8
#define KEEPS_MEASUREMENT 9
#define ANY_TRIAL 10
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#define RESET_TIME (measured > 0 -> measured : (OFF == TRUSTS_TIMEOUT -> W : 2 * W))       /* W1, W6 */
#define WAIT (OFF == CLOSE_IS_FREE -> RESET_TIME : 2 * RESET_TIME)                         /* W2 */

byte real;                /* the device: ticks from a feed to the reset */
bit magic, nowayout;      /* its driver */
bit counts, open;
byte dog;                 /* ticks that are left */
byte measured;
bit up = 1, permitted = 1;
bit heart = 1, ended;     /* ended: the unit is stopped, and no heart follows */
byte waited;

#define FEED counts = 1; dog = real
/* watchdog_release(): the letter V, or a driver without magic close, stops the device; any other close feeds it. */
#define CLOSE(v) if :: open && !nowayout && (v || !magic) -> counts = 0 :: open && (nowayout || !v && magic) -> FEED :: else fi; open = 0
/* wdctl --settimeout: open, V, the ioctl, close. */
#define WDCTL FEED; open = 1; CLOSE(1)

active proctype host() {
  atomic {
    select (real : W .. 2 * W);
    /* W6: a trial gives an upper bound, or no result. */
    if :: skip :: measured = real :: OFF == ANY_TRIAL -> measured = W fi;
    if :: skip :: select (real : W .. 2 * W); measured = (OFF == KEEPS_MEASUREMENT -> measured : 0) fi;   /* another device */
    if :: magic = 1 :: nowayout = 1 :: magic = 1; nowayout = 1 :: OFF == ANY_DRIVER fi;                   /* W3 */
    open = 1; FEED
  }
  do
  :: d_step { waited <= WAIT ->
       if :: !permitted -> waited++ :: else fi;
       /* A feed may come at the end of its tick: the host lives for the rest of it, and for `real` whole ones. */
       if :: counts && dog == 0 -> up = 0 :: counts && dog > 0 -> dog-- :: else fi }
  :: d_step { permitted -> permitted = 0 }
  :: d_step { up && heart && permitted -> open = 1; FEED }
  /* Killed, or the first half of a restart. */
  :: d_step { up && heart -> heart = 0; CLOSE(0) }
  :: d_step { up && heart && permitted && OFF == EXTENDS -> CLOSE(1); WDCTL }                              /* W4 */
  :: d_step { up && !heart && !ended -> heart = 1;
       if :: OFF == OPENS_AT_START -> open = 1                                                             /* W4 */
          :: OFF == SETS_AT_START && permitted -> WDCTL
          :: else fi }
  /* W5: the unit stops. The heart resets the host, or the unit does if the heart was killed. */
  :: d_step { up && heart -> heart = 0; ended = 1; CLOSE(0); up = (OFF == STOP_LEAVES_IT) }
  :: d_step { up && !heart && !ended -> ended = 1; up = (OFF == KILL_LEAVES_IT) }
  /* At the end of a reboot systemd takes a free device. Then the reboot hangs. */
  :: d_step { up && ended && !open -> open = 1; counts = 1; dog = LONG }
  :: d_step { waited > WAIT -> assert(!up); assert(GOAL != 1) }
  :: d_step { GOAL == 2 && up && waited == 4 * W -> assert(false) }
  od
}
