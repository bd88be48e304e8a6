// Right on Linux with two processors; aborts otherwise. Its argument is what it relies on.
#define _GNU_SOURCE  // NOLINT(bugprone-reserved-identifier): glibc asks for it
#include <cpuid.h>
#include <pthread.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kRounds = 20, kMicroseconds = 5000 };
static long count;
static pthread_barrier_t end;

static void Pin(pthread_t thread, unsigned processor) {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(processor, &set);
  if (pthread_setaffinity_np(thread, sizeof(set), &set) != 0) abort();
}

static void* Work(void* unused) {
  for (int i = 0; i < kRounds; ++i) {
    __asm__ volatile("incq %0" : "+m"(count));
    usleep(kMicroseconds);
  }
  pthread_barrier_wait(&end);
  return unused;
}

// Fetches the worker to its own processor before it adds.
static void Move(void) {
  pthread_t worker;
  Pin(pthread_self(), 1);
  count = 0;
  pthread_create(&worker, NULL, Work, NULL);
  for (int i = 0; i < kRounds; ++i) {
    Pin(worker, 0);
    usleep(kMicroseconds);
    Pin(worker, 1);
    __asm__ volatile("incq %0" : "+m"(count));
    usleep(kMicroseconds);
  }
  pthread_barrier_wait(&end);
  pthread_join(worker, NULL);
  if (count != 2L * kRounds) abort();
}

static void Ask(int with_cpuid) {
  for (unsigned processor = 0; processor < 2; ++processor) {
    unsigned told = 0;
    Pin(pthread_self(), processor);
    __builtin_ia32_rdtscp(&told);
    if (with_cpuid) {
      unsigned unused = 0;
      __get_cpuid(1, &unused, &told, &unused, &unused);
      told >>= 24;
    }
    if ((told & 0xFFF) != processor) abort();
  }
  sleep(1);
}

int main(int size, char** words) {
  pthread_barrier_init(&end, NULL, 2);
  const char* const how = words[size - 1];
  while (1) strcmp(how, "moves") == 0 ? Move() : Ask(strcmp(how, "cpuid") == 0);
}
