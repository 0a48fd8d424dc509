/* Preloaded into holdfast on a lab host: writes to the segments of the log fail while /run/write-errors exists. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

ssize_t pwrite64(int fd, const void *data, size_t size, off64_t at) {
  char link[40], path[200] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  int is_log = readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/log/segments/");
  if (is_log && access("/run/write-errors", F_OK) == 0) {
    errno = EIO;
    return -1;
  }
  return ((ssize_t (*)(int, const void *, size_t, off64_t))dlsym(RTLD_NEXT, "pwrite64"))(fd, data, size, at);
}
