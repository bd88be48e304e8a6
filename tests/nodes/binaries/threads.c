// Threads that share a counter, a file and a connection to the other node. argv[1] is that node.
#include <assert.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kWorkers = 3 };
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static char order[kWorkers + 1];
static int locks = 1;

static void* Work(void* name) {
  if (locks) pthread_mutex_lock(&mutex);
  const size_t place = strlen(order);
  close(open("log", O_WRONLY | O_CREAT, 0600));
  order[place] = *(char*)name;
  if (locks) pthread_mutex_unlock(&mutex);
  return NULL;
}

static int SocketAt(const char* host, int (*join)(int, const struct sockaddr*, socklen_t)) {
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
  if (getaddrinfo(host, "7000", &hints, &found) != 0) return -1;
  const int number = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(number, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  const int result = join(number, found->ai_addr, found->ai_addrlen);
  freeaddrinfo(found);
  if (result != 0) close(number);
  return result == 0 ? number : -1;
}

static void* Listen(void* unused) {
  const int listener = SocketAt("0.0.0.0", bind);
  for (listen(listener, 8);; usleep(1000)) {
    char heard[8] = "";
    const int peer = accept(listener, NULL, NULL);
    if (read(peer, heard, kWorkers) > 0) printf("heard %s\n", heard);
    close(peer);
  }
  return unused;
}

int main(int argc, char** argv) {
  locks = argc < 3;
  setvbuf(stdout, NULL, _IOLBF, 0);
  pthread_t listener, workers[kWorkers];
  for (pthread_create(&listener, NULL, Listen, NULL);; usleep(200000)) {
    memset(order, 0, sizeof(order));
    for (int i = 0; i < kWorkers; ++i) pthread_create(&workers[i], NULL, Work, &"abc"[i]);
    for (int i = 0; i < kWorkers; ++i) pthread_join(workers[i], NULL);
    assert(strlen(order) == kWorkers);
    const int peer = SocketAt(argv[1], connect);
    send(peer, order, kWorkers, MSG_NOSIGNAL);
    close(peer);
  }
}
