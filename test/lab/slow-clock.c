/*
 * As a library that is preloaded into qemu: its monotonic clock runs SLOW times slower, and with it all timers of the
 * emulated machine, also its watchdog. Programs in the machine find a processor that is SLOW times faster.
 * As a program (without SLOW): prints the frequency of the time stamp counter in kHz, which qemu passes through.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>

#define BILLION 1000000000L

static long nanoseconds(const struct timespec *time) { return time->tv_sec * BILLION + time->tv_nsec; }

#ifdef SLOW

#define NEXT(name) \
  static __typeof__(name) *next; \
  if (next == NULL) next = dlsym(RTLD_NEXT, #name)

static struct timespec span(long ns) { return (struct timespec){ns / BILLION, ns % BILLION}; }

int clock_gettime(clockid_t clock, struct timespec *time) {
  NEXT(clock_gettime);
  int result = next(clock, time);
  if (result == 0 && clock == CLOCK_MONOTONIC) *time = span(nanoseconds(time) / SLOW);
  return result;
}

int ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout, const sigset_t *mask) {
  NEXT(ppoll);
  if (timeout == NULL) return next(files, count, NULL, mask);
  struct timespec real = span(nanoseconds(timeout) * SLOW);
  return next(files, count, &real, mask);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
  NEXT(pthread_cond_timedwait);
  /* The condition does not reveal its clock, but only the wall clock has counted a billion seconds. */
  struct timespec real = end->tv_sec < BILLION ? span(nanoseconds(end) * SLOW) : *end;
  return next(condition, mutex, &real);
}

#else

/* Reads counter and clock at one moment, also on a busy machine. */
static void sample(unsigned long long *ticks, long *ns) {
  struct timespec time;
  do {
    *ticks = __builtin_ia32_rdtsc();
    clock_gettime(CLOCK_MONOTONIC, &time);
  } while (__builtin_ia32_rdtsc() - *ticks > 20000);
  *ns = nanoseconds(&time);
}

int main(void) {
  unsigned long long first, last;
  long began, ended;
  sample(&first, &began);
  nanosleep(&(struct timespec){0, BILLION / 5}, NULL);
  sample(&last, &ended);
  printf("%.0f\n", (last - first) * 1e6 / (ended - began));
  return 0;
}

#endif
