// Preloaded into the simulator. At each turn that it gives to a guest, and at each read of the real
// clock, this writes to the file $OBSERVED whether rdtsc would fault. Tests define the macros
// AT_START and AT_TURN.
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier): glibc asks for it
#include <cpuid.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifndef AT_START
#define AT_START
#define AT_TURN
#endif

static int observed = -1;
static sigset_t only_segv;

static int Tell(const char* what) {
  int mode = 0;
  prctl(PR_GET_TSC, &mode);
  dprintf(observed, "%s-%s\n", what, mode == PR_TSC_SIGSEGV ? "set" : "clear");
  return mode == PR_TSC_SIGSEGV;
}

static void* Idle(void* unused) {
  return unused;
}

void StartThread(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, Idle, NULL);
}

__attribute__((constructor)) static void Start(void) {
  const char* const path = getenv("OBSERVED");
  if (path == NULL) abort();
  observed = open(path, O_WRONLY | O_APPEND | O_CREAT, 0600);
  sigaddset(&only_segv, SIGSEGV);
  AT_START;
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  int (*real)(clockid_t, struct timespec*) = dlsym(RTLD_NEXT, "clock_gettime");
  if (clock == CLOCK_MONOTONIC) Tell("clock");
  return real(clock, time);
}

long syscall(long number, ...) {
  long (*real)(long, ...) = dlsym(RTLD_NEXT, "syscall");
  long a[6];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 6; ++i) a[i] = va_arg(list, long);
  va_end(list);
  if (number == SYS_futex && (int)a[1] == FUTEX_WAKE) {
    __attribute__((unused)) const int is_set = Tell("turn");
    AT_TURN;
  }
  return real(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}
