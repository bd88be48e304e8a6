// A threaded server of unique ids, and its client, for bench.py. Macros whose names begin with BUG_
// and EDIT_ stand for versions of this source.
#include <netdb.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#ifdef EDIT_renamed_function
#define Allocate TakeId
#endif

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static volatile long issued;

__attribute__((noinline)) static long Allocate(void) {
#ifdef EDIT_log_line
  fprintf(stderr, "%ld ids so far\n", issued);
#endif
#ifdef BUG_no_lock
  const long id = issued;
  issued = id + 1;
  return id;
#endif
  pthread_mutex_lock(&mutex);
  long own = issued = issued + 1;
  pthread_mutex_unlock(&mutex);
#ifdef BUG_late_read
  own = issued;
#endif
  return own;
}

static void* Answer(void* connection) {
  const int peer = (int)(intptr_t)connection;
  const long id = Allocate();
  send(peer, &id, sizeof id, MSG_NOSIGNAL);
  close(peer);
  return NULL;
}

static int Serve(const struct addrinfo* address) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, address->ai_addr, address->ai_addrlen) || listen(listener, 16)) return 1;
  for (pthread_t thread;; pthread_detach(thread)) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    pthread_create(&thread, NULL, Answer, (void*)(intptr_t)accept(listener, NULL, NULL));
  }
}

static int Ask(const struct addrinfo* address) {
  const struct timeval timeout = {.tv_sec = 3};
  for (char request[1000]; fgets(request, sizeof request, stdin); fflush(stdout)) {
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    setsockopt(server, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    long id = 0;
    if (connect(server, address->ai_addr, address->ai_addrlen) == 0 &&
        recv(server, &id, sizeof id, MSG_WAITALL) == sizeof id) {
      printf("{\"value\": %ld}\n", id);
    } else {
      puts("{\"error\": \"timeout\"}");
    }
    close(server);
  }
  return 0;
}

int main(int argc, char** argv) {
  (void)argv;
  const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
  struct addrinfo* address = NULL;
  if (getaddrinfo("server", "7000", &hints, &address) != 0) return 1;
  return argc > 1 ? Ask(address) : Serve(address);
}
