// Stores into a mapped file in the way that its argument names.
#define _GNU_SOURCE
#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { kPage = 4096, kFar = 70 << 20 };

// Counts in three places, one after the other. No kill may leave a later one ahead.
static void Count(volatile int* first, volatile int* second) {
  const int other = open("other", O_RDWR | O_CREAT, 0600);
  int third = 0;
  if (read(other, &third, sizeof(third)) > 0) assert(*first >= *second && *second >= third);
  do {
    usleep(20000);
    third = *second = ++*first;
  } while (pwrite(other, &third, sizeof(third), 0) > 0);
}

// Maps another file, and `file` on the page after it. Returns that page.
static char* MapAsSecond(int file) {
  const int other = open("other", O_RDWR | O_CREAT, 0600);
  char* const first = mmap(NULL, 2 * kPage, PROT_READ, MAP_SHARED, other, 0);
  return mmap(first + kPage, kPage, PROT_WRITE, MAP_SHARED | MAP_FIXED, file, 0);
}

int main(int argc, char** argv) {
  const char* const way = argv[argc - 1];
  const int file = open("mapped", O_RDWR | O_CREAT, 0600);
  if (ftruncate(file, kFar) != 0 || fsync(file) != 0) return 1;
  const int protects = strcmp(way, "mprotect") == 0;
  char* bytes = mmap(NULL, kFar, PROT_READ | (protects ? 0 : PROT_WRITE), MAP_SHARED, file, 0);
  dprintf(STDOUT_FILENO, "%d\n", bytes[1]);
  if (protects) mprotect(bytes, kPage, PROT_READ | PROT_WRITE);
  if (strcmp(way, "mremap") == 0) bytes = mremap(bytes, kFar, 2 * kFar, MREMAP_MAYMOVE);
  if (strcmp(way, "count") == 0) Count((int*)(bytes + kPage), (int*)bytes);
  bytes[strcmp(way, "far") == 0 ? kFar - 1 : 1] = 1;
  if (strcmp(way, "syncfs") == 0) {
    syncfs(file);
  } else if (strcmp(way, "second") == 0) {
    msync(MapAsSecond(file) - kPage, 2 * kPage, MS_SYNC);
  } else {
    msync(bytes + (strcmp(way, "unaligned") == 0), kPage, MS_SYNC);
  }
  return pause();
}
