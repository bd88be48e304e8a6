// A server that starts fast and uses files, sockets and threads, so that every fault can hit it.
// It counts the calls of its peer. The bug: it retries a failed sync, and then trusts its counter.
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

static int Connect(const char* host, int listens) {
  struct addrinfo wanted = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *address;
  if (getaddrinfo(host, "7000", &wanted, &address) != 0) return -1;
  int end = socket(AF_INET, SOCK_STREAM, 0);
  struct timeval patience = {.tv_usec = 100000};
  setsockopt(end, SOL_SOCKET, SO_REUSEADDR, &listens, sizeof listens);
  setsockopt(end, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  setsockopt(end, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  if (!listens && connect(end, address->ai_addr, address->ai_addrlen) != 0) perror("connect");
  if (listens && bind(end, address->ai_addr, address->ai_addrlen) == 0) listen(end, 8);
  freeaddrinfo(address);
  return end;
}

static void* Call(void* host) {
  for (char reply[16];; usleep(150000)) {
    int peer = Connect(host, 0);
    if (write(peer, "count this call", 15) > 0 && read(peer, reply, sizeof reply) < 0) usleep(1000);
    close(peer);
  }
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  // A page for each call, and a file whose size is the number of pages that were synced.
  int pages = open("pages", O_CREAT | O_RDWR, 0600), size = open("size", O_CREAT | O_RDWR, 0600);
  if (pages < 0 || size < 0 || fsync(open(".", O_RDONLY)) != 0 || fsync(pages) != 0) return 1;
  off_t count = lseek(size, 0, SEEK_END);
  for (off_t page = 0; page < count; ++page) {
    char mark = 0;
    if (pread(pages, &mark, 1, page * 4096) < 0) return 1;
    if (mark == 0) abort();
  }
  pthread_t caller;
  pthread_create(&caller, NULL, Call, "node-0");
  for (int listener = Connect("0.0.0.0", 1);;) {
    char request[16];
    int peer = accept(listener, NULL, NULL);
    if (read(peer, request, sizeof request) > 0) {
      if (pwrite(pages, "x", 1, count * 4096) != 1) return 1;
      while (fsync(pages) != 0) usleep(1000);
      if (ftruncate(size, ++count) != 0 || fsync(size) != 0) return 1;
      if (write(peer, "counted", 7) < 0) usleep(1000);
    }
    close(peer);
  }
}
