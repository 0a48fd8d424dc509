/* Preloaded into holdfast on a lab host. Files in the host's /run make system calls fail or wait. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int is_on(const char *fault) { return access(fault, F_OK) == 0; }

ssize_t pwrite64(int fd, const void *data, size_t size, off64_t at) {
  char link[40], path[200] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  int is_log = readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/var/lib/holdfast/log/");
  if (is_log && is_on("/run/write-errors")) {
    errno = EIO;
    return -1;
  }
  if (is_log && is_on("/run/slow-writes")) sleep(2);
  return ((ssize_t (*)(int, const void *, size_t, off64_t))dlsym(RTLD_NEXT, "pwrite64"))(fd, data, size, at);
}

pid_t fork(void) {
  if (is_on("/run/fork-errors")) {
    errno = EAGAIN;
    return -1;
  }
  return ((pid_t (*)(void))dlsym(RTLD_NEXT, "fork"))();
}
