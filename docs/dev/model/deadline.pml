/*
 * K5 on one node (tickets.md): the deadline of a ticket, while agent and heart crash, restart and hang at any moment.
 * ticket.pml assumes what is asserted here: the resource does not run later than KILL after the last deadline that a
 * leader has given. OLD=1: the heart is older than its agent, and keeps no deadlines; it does not restart, because its
 * successor would be of the installed version.
 *
 * Time is relative: every timer counts down, apart from those that measure how late something is.
 */
#ifndef OLD
#define OLD 0
#endif
#ifndef OFF
#define OFF 0
#endif
#ifndef GOAL
#define GOAL 0
#endif
#define AGENT_KILLS 1
#define NO_ACK 2
#define HEART_FORGETS 3
#define AGENT_FORGETS 4
#define GREETS_FIRST 5

#define D 2     /* from an answer of the leader to the deadline */
#define HUNG 1  /* the heart notices an agent that hangs */
#define GRACE 2 /* agent-grace */
#define BACK 1  /* a heart is back within this time; otherwise its lease ends (R10) */
#define KILL (OLD -> HUNG + GRACE : BACK)
#define NONE 255

bit runs, retired;
byte given, late;       /* the truth: time until the last deadline, and since then */

mtype = { gone, works, hangs };
mtype agent = works;
byte known = NONE;      /* the deadline as the agent knows it */
byte file = NONE;       /* the agent's copy, for an older heart */
byte sent = NONE;       /* in the channel */
byte silent;

bit heart = 1, restarted;
byte kept = NONE;       /* in the memory of the heart, which the next heart reads */
byte idle, away;

#define down(timer) timer = (timer != NONE && timer > 0 -> timer - 1 : timer)
#define HEART_KEEPS (!OLD && OFF != AGENT_KILLS)
#define HEART_KILLS (runs && heart && (kept == 0 || idle >= GRACE))
#define AGENT_KILL (runs && !HEART_KEEPS && agent == works && known == 0)
#define kill runs = 0; retired = 1
#define end_agent agent = gone; known = NONE; silent = 0

active proctype node() {
  do
  /* Time passes only when no process that works has something to do. */
  :: d_step { !HEART_KILLS && !AGENT_KILL && !(heart && sent != NONE) && silent < HUNG && away < BACK ->
       late = (runs && given == 0 -> late + 1 : 0);
       down(given); down(known); down(file); down(sent); down(kept);
       silent = (agent == hangs -> silent + 1 : 0);
       idle = (heart && agent == gone && idle < GRACE -> idle + 1 : idle);
       away = (heart -> 0 : away + 1);
       assert(late <= KILL) }
  :: d_step { HEART_KILLS -> kill; printf("the heart kills\n"); assert(!(GOAL == 1 && kept == 0 && restarted)) }
  :: d_step { AGENT_KILL -> kill; printf("the agent has it killed\n") }

  :: d_step { agent == works && !retired ->
       given = D; late = 0; known = D; file = D; sent = (HEART_KEEPS -> D : NONE); printf("the leader answers\n") }
  :: d_step { heart && sent != NONE -> kept = sent; sent = NONE }
  :: d_step { agent == works && !runs && !retired && given > 0 && known == given &&
              (!HEART_KEEPS || kept != NONE || OFF == NO_ACK) -> runs = 1; printf("the resource starts\n") }

  :: d_step { agent == works -> agent = hangs; printf("the agent hangs\n") }
  :: d_step { agent != gone -> end_agent; printf("the agent ends\n") }
  /* The first message of an agent ends the grace. If the file's deadline has passed, the demand to kill comes with it. */
  :: d_step { heart && agent == gone && sent == NONE ->
       agent = works; idle = 0; printf("an agent greets\n");
       known = (kept != NONE -> kept : file);
       if
       :: OFF == AGENT_FORGETS && runs -> known = D; file = D; sent = (HEART_KEEPS -> D : NONE)
       :: OFF != AGENT_FORGETS && OFF != GREETS_FIRST && runs && file == 0 -> kill; assert(GOAL != 2)
       :: else
       fi }

  :: d_step { heart && !OLD -> heart = 0; restarted = 1; sent = NONE; end_agent; printf("the heart ends\n") }
  :: d_step { !heart -> heart = 1; away = 0; idle = 0; kept = (OFF == HEART_FORGETS -> NONE : kept);
       if :: runs && kept == 0 -> kill; assert(GOAL != 1) :: else fi }
  od
}
