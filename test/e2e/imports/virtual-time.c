/*
 * Preloaded into Debian's cron, so that a day takes a moment and has the same result on a busy machine. The clock runs
 * from FROM_S to UNTIL_S and moves only when cron sleeps. Each job prints the time and cron's log line instead of running.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* cron pauses this long between the minutes that it catches up with, to spread the load. */
#define PAUSE_S 10

static time_t passed;
static int is_job;

time_t time(time_t *result) {
  time_t now = atol(getenv("FROM_S")) + passed;
  if (result != NULL) *result = now;
  return now;
}

unsigned int sleep(unsigned int seconds) {
  if (seconds > PAUSE_S) passed += seconds;
  if (time(NULL) >= atol(getenv("UNTIL_S"))) _exit(0);
  return 0;
}

/* One job after the other, and one process for each instead of two. */
pid_t fork(void) {
  if (is_job) return 0;
  signal(SIGCHLD, SIG_DFL);
  pid_t pid = ((pid_t(*)(void))dlsym(RTLD_NEXT, "fork"))();
  if (pid == 0) is_job = 1;
  if (pid > 0) waitpid(pid, NULL, 0);
  if (pid < 0) abort();
  return pid;
}

void __syslog_chk(int priority, int flag, const char *format, ...) {
  char line[1000];
  va_list values;
  va_start(values, format);
  vsnprintf(line, sizeof line, format, values);
  va_end(values);
  dprintf(STDOUT_FILENO, "%ld %s\n", (long)time(NULL), line);
  if (is_job) _exit(0);
}

/* No job gets as far as a session or an output. */
FILE *tmpfile(void) { return stderr; }
int pam_start(void) { return 0; }
int pam_set_item(void) { return 0; }
int pam_acct_mgmt(void) { return 0; }
int pam_setcred(void) { return 0; }
int pam_open_session(void) { return 0; }
