// Hands out ids, with a thread for each connection. Its arguments are how it takes the next id, and
// its address. With "client" as the first, it is the client of the server at that address.
#include <arpa/inet.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static const char* how;
static volatile long latest;
static pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t second = PTHREAD_MUTEX_INITIALIZER;
static sem_t left;
static sem_t right;
static int taken;
static long rounds;

static long Unlocked(void) {
  const long next = latest + 1;
  latest = next;  // the store
  return next;
}

static long OneInstruction(void) {
  long before = 1;
  __asm__ volatile("xaddq %0, %1" : "+r"(before), "+m"(latest));
  return before + 1;
}

static long TwoSections(void) {
  pthread_mutex_lock(&first);
  const long next = latest + 1;
  pthread_mutex_unlock(&first);
  pthread_mutex_lock(&first);
  latest = next;
  pthread_mutex_unlock(&first);
  return next;
}

static long Mutexes(pthread_mutex_t* outer, pthread_mutex_t* inner) {
  pthread_mutex_lock(outer);
  pthread_mutex_lock(inner);
  const long next = Unlocked();
  pthread_mutex_unlock(inner);
  pthread_mutex_unlock(outer);
  return next;
}

static long Semaphores(sem_t* outer, sem_t* inner) {
  sem_wait(outer);
  sem_wait(inner);
  const long next = Unlocked();
  sem_post(inner);
  sem_post(outer);
  return next;
}

static long Spinning(int pauses) {
  while (__atomic_exchange_n(&taken, 1, __ATOMIC_ACQUIRE)) {
    __atomic_fetch_add(&rounds, 1, __ATOMIC_RELAXED);
    if (pauses) __builtin_ia32_pause();
  }
  const long next = Unlocked();
  __atomic_store_n(&taken, 0, __ATOMIC_RELEASE);
  return next;
}

static long Next(int is_odd) {
  if (strcmp(how, "unlocked") == 0) return Unlocked();
  if (strncmp(how, "one-instruction", 15) == 0) return OneInstruction();
  if (strcmp(how, "atomic") == 0) return __atomic_add_fetch(&latest, 1, __ATOMIC_RELAXED);
  if (strcmp(how, "two-sections") == 0) return TwoSections();
  if (strncmp(how, "two-orders", 10) == 0 && is_odd) return Mutexes(&second, &first);
  if (strcmp(how, "semaphores") == 0)
    return is_odd ? Semaphores(&left, &right) : Semaphores(&right, &left);
  if (strncmp(how, "spins", 5) == 0) return Spinning(strcmp(how, "spins-on-pause") == 0);
  return Mutexes(&first, &second);
}

static void* Serve(void* link) {
  const int number = *(int*)link;
  char request = 0;
  for (int i = number; read(number, &request, 1) == 1; ++i) dprintf(number, "%ld\n", Next(i % 2));
  close(number);
  free(link);
  return NULL;
}

static int Ask(const struct sockaddr_in* server) {
  char line[256];
  for (FILE* link = NULL; fgets(line, sizeof(line), stdin) != NULL; fflush(stdout)) {
    if (link == NULL) {
      link = fdopen(socket(AF_INET, SOCK_STREAM, 0), "r");
      (void)connect(fileno(link), (const struct sockaddr*)server, sizeof(*server));
    }
    if (write(fileno(link), "?", 1) == 1 && fgets(line, sizeof(line), link) && strchr(line, '\n')) {
      printf("{\"value\": %ld}\n", strtol(line, NULL, 10));
    } else {
      puts("{\"error\": \"timeout\"}");
      fclose(link);
      link = NULL;
    }
  }
  return 0;
}

static void* Pin(void* unused) {
  const unsigned long first_processor = 1;
  syscall(SYS_sched_setaffinity, 0, 8, &first_processor);
  return unused;
}

int main(int count, char** words) {
  signal(SIGPIPE, SIG_IGN);
  const struct sockaddr_in server = {AF_INET, htons(7000), {inet_addr(words[count - 1])}, {0}};
  how = words[1];
  if (strcmp(how, "client") == 0) return Ask(&server);
  if (strstr(how, "robust") != NULL) {
    pthread_mutexattr_t robust;
    pthread_mutexattr_init(&robust);
    pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
    pthread_mutex_init(&first, &robust);
    pthread_mutex_init(&second, &robust);
  }
  if (strstr(how, "pinned") != NULL) Pin(NULL);
  pthread_t idle;
  if (strstr(how, "beside-a-pin") != NULL) pthread_create(&idle, NULL, Pin, NULL);
  sem_init(&left, 0, 1);
  sem_init(&right, 0, 1);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (const struct sockaddr*)&server, sizeof(server)) || listen(listener, 16))
    return 1;
  while (1) {
    int* const link = malloc(sizeof(int));
    pthread_t thread;
    *link = accept(listener, NULL, NULL);
    if (*link < 0 || pthread_create(&thread, NULL, Serve, link) != 0) free(link);
  }
}
