// `store SELF REPLICAS DEFECT`: the store of the table test, as a server that knows no simulator.
//
// It greets a client on port 7000 with "store", and answers "hello CLIENT" with "welcome". Then it
// takes "NUMBER read KEY", "NUMBER write KEY VALUE" and "NUMBER cas KEY FROM TO". The replicas
// exchange datagrams on port 7001.
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { kKeys = 8, kClients = 16, kLinks = 32, kLine = 128, kQueue = 256, kResendMs = 50 };
enum { kExpiresMs = 20000, kMostResends = 110, kMostChanges = 1024 };  // for the planted bugs
typedef long long Number;

typedef struct {
  char key[16];
  bool exists;
  Number value;
} Cell;
typedef struct {
  Number number;
  bool differs;  // a cas has failed
} Latest;
typedef struct {
  Number version;
  Cell cells[kKeys];
  Latest latest[kClients];
} Stored;
typedef struct {
  int client;
  Number number;
  char key[16];
  bool compares;
  bool has_compared;
  Number from;
  Number to;
} Change;
typedef struct {
  int from;
  Number version;
  char key[16];  // empty in an acknowledgement
  Number value;
} Datagram;
typedef struct {
  int client;     // -1 before its hello
  Number awaits;  // the answer to this request
  char line[kLine];
} Link;

static int self, replicas;
static const char* defect;
static Stored stored;
static Change queue[kQueue];  // the first is under way
static int queued;
static unsigned missing;  // the backups that have yet to acknowledge it
static Number resend_at, changed_at, changed_on_wall;
static int changes, resends;
static bool has_restarted;
static Link links[kLinks];
static struct pollfd sockets[kLinks + 2];  // those of the links, the listener, the datagrams

static bool IsPlanted(const char* name) {
  return strcmp(defect, name) == 0;
}

static Number MsOn(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}
static Number NowMs(void) {
  return MsOn(CLOCK_MONOTONIC);
}

static Cell* CellOf(const char* key) {
  for (Cell* cell = stored.cells; cell < stored.cells + kKeys; ++cell) {
    if (cell->key[0] == '\0') strcpy(cell->key, key);
    if (strcmp(cell->key, key) == 0) return cell;
  }
  abort();
}

static void Save(void) {
  Stored kept = stored;
  if (IsPlanted("forgets-clients")) memset(kept.latest, 0, sizeof(kept.latest));
  const int file = open("new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  const int folder = open(".", O_RDONLY);
  if (write(file, &kept, sizeof(kept)) != sizeof(kept) || fsync(file) != 0 ||
      rename("new", "stored") != 0 || fsync(folder) != 0)
    exit(1);
  close(file);
  close(folder);
}

// A killed process may have left a file that can be read and is not durable.
static void Load(void) {
  const int file = open("stored", O_RDONLY);
  changed_at = NowMs();
  if (file < 0) return;
  has_restarted = true;
  if (read(file, &stored, sizeof(stored)) != sizeof(stored)) exit(1);
  close(file);
  Save();
}

static void Say(int link, const char* line) {
  send(sockets[link].fd, line, strlen(line), MSG_NOSIGNAL);
}

static void Answer(int client, Latest latest) {
  for (int i = 0; i < kLinks; ++i) {
    if (sockets[i].fd < 0 || links[i].client != client || links[i].awaits != latest.number)
      continue;
    links[i].awaits = 0;
    Say(i, latest.differs ? "differs\n" : "ok\n");
  }
}

static void SendTo(int replica, const Datagram* datagram) {
  const struct sockaddr_in to = {.sin_family = AF_INET,
                                 .sin_port = htons(7001),
                                 .sin_addr = {htonl(0x0a000001u + (unsigned)replica)}};
  sendto(sockets[kLinks + 1].fd, datagram, sizeof(*datagram), 0, (const struct sockaddr*)&to,
         sizeof(to));
}

static void Forward(void) {
  Datagram forward = {.version = stored.version + 1, .value = queue[0].to};
  strcpy(forward.key, queue[0].key);
  for (int backup = 1; backup < replicas; ++backup) {
    if (missing >> backup & 1) SendTo(backup, &forward);
  }
  resend_at = NowMs() + kResendMs;
  ++resends;
}

static bool Differs(const Change* change) {
  const Cell* const cell = CellOf(change->key);
  return change->compares && !change->has_compared && !IsPlanted("cas-skips-compare") &&
         (!cell->exists || cell->value != change->from);
}

static void Apply(Number version, const char* key, Number value) {
  stored.version = version;
  CellOf(key)->exists = true;
  CellOf(key)->value = value;
}

static void Finish(bool differs) {
  const Change change = queue[0];
  memmove(queue, queue + 1, (size_t)--queued * sizeof(Change));
  const bool is_lost = (IsPlanted("wraps") && ++changes > kMostChanges) ||
                       (IsPlanted("trusts-wall-clock") && MsOn(CLOCK_REALTIME) < changed_on_wall);
  if (!differs && !is_lost) Apply(stored.version + 1, change.key, change.to);
  changed_at = NowMs();
  changed_on_wall = MsOn(CLOCK_REALTIME);
  resends = 0;
  const Latest latest = stored.latest[change.client] = (Latest){change.number, differs};
  if (IsPlanted("answers-before-sync")) Answer(change.client, latest);
  Save();
  Answer(change.client, latest);
}

// Works off the queue until a change must wait for the backups.
static void GoOn(void) {
  while (queued > 0 && missing == 0) {
    const Latest latest = stored.latest[queue[0].client];
    if (queue[0].number <= latest.number && !IsPlanted("executes-repeats")) {
      Answer(queue[0].client, latest);
      memmove(queue, queue + 1, (size_t)--queued * sizeof(Change));
    } else if (Differs(&queue[0]) || replicas == 1) {
      Finish(Differs(&queue[0]));
    } else {
      missing = (1u << replicas) - 2;
      Forward();
    }
  }
}

static void Read(int link, const char* key) {
  Cell cell = *CellOf(key);
  if (IsPlanted("reads-uncommitted") && queued > 0 && strcmp(queue[0].key, key) == 0)
    cell = (Cell){.exists = true, .value = queue[0].to};
  if ((IsPlanted("loses-zero") && cell.value == 0) ||
      (IsPlanted("expires") && NowMs() > changed_at + kExpiresMs))
    cell.exists = false;
  char line[kLine];
  snprintf(line, sizeof(line), "value %lld\n", cell.value);
  Say(link, cell.exists ? line : "missing\n");
}

static void Enqueue(Change change) {
  for (int i = 0; i < queued; ++i) {
    if (queue[i].client == change.client && queue[i].number == change.number) return;
  }
  if (queued == kQueue) return;  // the client asks again
  if (IsPlanted("cas-races") && queued > 0 && queue[0].compares)
    change.has_compared = !Differs(&change);
  queue[queued++] = change;
  GoOn();
}

// Returns false if the line is out of place.
static bool TakeLine(int link, const char* line) {
  Link* const from = &links[link];
  if (from->client < 0) {
    if (sscanf(line, "hello %d", &from->client) != 1) return false;
    Say(link, "welcome\n");
    return from->client >= 0 && from->client < kClients;
  }
  char verb[8];
  Change change = {.client = from->client};
  const int words = sscanf(line, "%lld %7s %15s %lld %lld", &change.number, verb, change.key,
                           &change.from, &change.to);
  if (words < 3) return false;
  const bool reads = strcmp(verb, "read") == 0;
  change.compares = strcmp(verb, "cas") == 0;
  if (!change.compares) change.to = change.from;
  if (self != 0 && !(reads && IsPlanted("backups-serve-reads"))) {
    Say(link, "refused\n");
  } else if (reads) {
    Read(link, change.key);
  } else if (!IsPlanted("key-stuck") || !has_restarted || strcmp(change.key, "k2") != 0) {
    from->awaits = change.number;
    Enqueue(change);
  }
  return true;
}

// Returns false if the connection is over.
static bool Serve(int link) {
  char* const line = links[link].line;
  const size_t had = strlen(line);
  const ssize_t size = read(sockets[link].fd, line + had, kLine - 1 - had);
  if (size <= 0) return false;
  line[had + (size_t)size] = '\0';
  for (char* end; (end = strchr(line, '\n')) != NULL; memmove(line, end + 1, strlen(end + 1) + 1)) {
    *end = '\0';
    if (!TakeLine(link, line)) return false;
  }
  return true;
}

static void TakeDatagram(void) {
  Datagram got;
  if (recv(sockets[kLinks + 1].fd, &got, sizeof(got), 0) != sizeof(got)) return;
  if (self != 0) {
    if (got.version > stored.version ||
        (got.version == stored.version && CellOf(got.key)->value != got.value)) {
      Apply(got.version, got.key, got.value);
      Save();
    }
    SendTo(0, &(Datagram){.from = self, .version = got.version});
  } else if (missing != 0 && got.version == stored.version + 1) {
    missing &= ~(1u << got.from);
    if (missing == 0) Finish(false);
    GoOn();
  }
}

// The oldest connection makes room.
static void Accept(void) {
  static int next;
  const int accepted = accept(sockets[kLinks].fd, NULL, NULL);
  if (accepted < 0) return;
  next = (next + 1) % kLinks;
  close(sockets[next].fd);
  sockets[next].fd = accepted;
  links[next] = (Link){.client = -1};
  Say(next, "store\n");
}

static int Bound(int type, unsigned short port) {
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
  const int bound = socket(AF_INET, type | SOCK_NONBLOCK, 0);
  setsockopt(bound, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(bound, (const struct sockaddr*)&address, sizeof(address)) != 0) exit(1);
  return bound;
}

int main(int argc, char** argv) {
  if (argc != 4) return 1;
  self = atoi(argv[1]);
  replicas = atoi(argv[2]);
  defect = argv[3];
  Load();
  for (int i = 0; i < kLinks + 2; ++i) sockets[i] = (struct pollfd){-1, POLLIN, 0};
  sockets[kLinks].fd = Bound(SOCK_STREAM, 7000);
  sockets[kLinks + 1].fd = Bound(SOCK_DGRAM, 7001);
  if (listen(sockets[kLinks].fd, kLinks) != 0) return 1;
  for (;;) {
    const bool waits = missing != 0 && !IsPlanted("never-resends") &&
                       !(IsPlanted("gives-up") && resends > kMostResends);
    if (waits && NowMs() >= resend_at) Forward();
    if (poll(sockets, kLinks + 2, waits ? kResendMs : -1) < 0) return 1;
    for (int i = 0; i < kLinks; ++i) {
      if (sockets[i].revents == 0 || Serve(i)) continue;
      close(sockets[i].fd);
      sockets[i].fd = -1;
    }
    if (sockets[kLinks + 1].revents != 0) TakeDatagram();
    if (sockets[kLinks].revents != 0) Accept();
  }
}
