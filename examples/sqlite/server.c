// `server FILE JOURNAL_MODE SYNCHRONOUS`: a store of keys in SQLite, on port 7000.
// It answers "put KEY VALUE" with "ok" after the commit, and "get KEY" with the value.
#include <netinet/in.h>
#include <poll.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { kMostClients = 32, kLongestLine = 128, kFailed = 1, kCorrupt = 2 };

static sqlite3* database;
static char answer[kLongestLine];

static int KeepAnswer(void* unused, int count, char** columns, char** names) {
  (void)unused, (void)count, (void)names;
  snprintf(answer, sizeof(answer) - 1, "%s", columns[0]);
  return 0;
}

// Returns the first column of the last row. Frees `sql`.
static char* Run(char* sql) {
  answer[0] = '\0';
  const int result = sqlite3_exec(database, sql, KeepAnswer, NULL, NULL);
  sqlite3_free(sql);
  if (result == SQLITE_OK) return answer;
  fprintf(stderr, "%s\n", sqlite3_errmsg(database));
  _exit(result == SQLITE_IOERR || result == SQLITE_FULL ? kFailed : kCorrupt);
}

// A put writes to two tables, on pages of their own. They differ after half a transaction.
static void Open(const char* file, const char* journal_mode, const char* synchronous) {
  if (sqlite3_open(file, &database) != SQLITE_OK) _exit(kFailed);
  // With an exclusive lock the index of a WAL is in the heap, and needs no mmap.
  if (strcmp(journal_mode, "wal") == 0) Run(sqlite3_mprintf("PRAGMA locking_mode = exclusive"));
  Run(sqlite3_mprintf(
      "PRAGMA page_size = 1024; PRAGMA synchronous = %Q; PRAGMA journal_mode = %Q;"
      "PRAGMA wal_autocheckpoint = 8; BEGIN;"
      "CREATE TABLE IF NOT EXISTS one (key PRIMARY KEY, value, ballast) WITHOUT ROWID;"
      "CREATE TABLE IF NOT EXISTS two (key PRIMARY KEY, value, ballast) WITHOUT ROWID; COMMIT",
      synchronous, journal_mode));
  if (strcmp(Run(sqlite3_mprintf("PRAGMA integrity_check")), "ok") != 0 ||
      *Run(sqlite3_mprintf("SELECT 'half a transaction' FROM one FULL JOIN two USING (key) "
                           "WHERE one.value IS NOT two.value")) != '\0') {
    fprintf(stderr, "%s\n", answer);
    _exit(kCorrupt);
  }
}

// The ballast makes the file grow and shrink.
static char* Answer(const char* line) {
  char key[32];
  char value[32];
  if (sscanf(line, "put %31s %31s", key, value) == 2) {
    return Run(sqlite3_mprintf(
        "BEGIN; REPLACE INTO one VALUES (%Q, %Q, zeroblob(%d)); REPLACE INTO two SELECT * FROM one;"
        "COMMIT; SELECT 'ok'",
        key, value, value[strlen(value) - 1] % 3 * 700));
  }
  if (sscanf(line, "get %31s", key) != 1) return strcpy(answer, "what?");
  return Run(sqlite3_mprintf("SELECT value FROM one WHERE key = %Q", key));
}

// Returns 0 if the connection is over. `line` holds what has come of the next request.
static int Serve(int client, char* line) {
  const size_t had = strlen(line);
  const ssize_t size = read(client, line + had, kLongestLine - 1 - had);
  if (size <= 0) return 0;
  line[had + (size_t)size] = '\0';
  for (char* end; (end = strchr(line, '\n')) != NULL; memmove(line, end + 1, strlen(end + 1) + 1)) {
    *end = '\0';
    const char* const reply = strcat(Answer(line), "\n");
    if (send(client, reply, strlen(reply), MSG_NOSIGNAL) < 0) return 0;
  }
  return 1;
}

int main(int argc, char** argv) {
  if (argc < 4) return kFailed;
  Open(argv[1], argv[2], argv[3]);
  // A killed process may have left a commit that can be read and is not durable.
  sync();

  struct pollfd sockets[kMostClients + 1];
  static char lines[kMostClients + 1][kLongestLine];
  for (int i = 0; i <= kMostClients; ++i) sockets[i] = (struct pollfd){-1, POLLIN, 0};
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  sockets[0].fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  setsockopt(sockets[0].fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(sockets[0].fd, (const struct sockaddr*)&address, sizeof(address)) != 0 ||
      listen(sockets[0].fd, kMostClients) != 0)
    return kFailed;
  for (int next = 0; poll(sockets, kMostClients + 1, -1) > 0;) {
    for (int i = 1; i <= kMostClients; ++i) {
      if (sockets[i].revents == 0 || Serve(sockets[i].fd, lines[i])) continue;
      close(sockets[i].fd);
      sockets[i].fd = -1;
    }
    if (sockets[0].revents == 0) continue;
    next = next % kMostClients + 1;  // the oldest connection makes room
    close(sockets[next].fd);
    sockets[next].fd = accept(sockets[0].fd, NULL, NULL);
    lines[next][0] = '\0';
  }
  return kFailed;
}
