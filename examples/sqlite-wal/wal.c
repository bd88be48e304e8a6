// Two equal processes write to one SQLite database in WAL mode, checkpoint it, and check their
// rows.
#include <fcntl.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

static const char kIntact[] = "committed rows stay intact";
static sqlite3* db;

// Reports a failed assertion, as docs/drivers.md describes.
static void Require(int holds, const char* claim) {
  if (holds) return;
  const char* path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  dprintf(path ? open(path, O_WRONLY) : STDERR_FILENO,
          "{\"antithesis_assert\": {\"condition\": false, \"message\": \"%s\"}}\n", claim);
  pause();
}

static int KeepNumber(void* number, int count, char** columns, char** names) {
  *(long*)number = count > 0 && names && columns[0] ? atol(columns[0]) : 0;
  return 0;
}

// Returns the first column of the last row, or -1 after an error. %d is the process's id.
static long Execute(const char* format) {
  char sql[200];
  long number = 0;
  snprintf(sql, sizeof sql, format, getpid());
  const int code = sqlite3_exec(db, sql, KeepNumber, &number, NULL);
  Require(code != SQLITE_CORRUPT, kIntact);
  return code == SQLITE_OK ? number : -1;
}

static void Open(void) {
  Require(sqlite3_open("db", &db) == SQLITE_OK, "the database opens");
  sqlite3_busy_timeout(db, 2000);
  Execute("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
}

int main(void) {
  Open();
  Require(Execute("CREATE TABLE t(writer, body)") == 0, "the table is created");
  sqlite3_close(db);  // a connection must not cross a fork
  const int is_parent = fork() != 0;
  Open();
  unsigned seed;
  if (getrandom(&seed, sizeof seed, 0) > 0) srandom(seed);
  if (is_parent) dprintf(STDOUT_FILENO, "ready\n");

  long committed = 0;
  for (int i = 0; i < 200; ++i, usleep(random() % 10000)) {
    const long pick = random() % 20;
    if (pick < 14) {
      committed += Execute("INSERT INTO t VALUES(%d, randomblob(64 + abs(random()) %% 4000))") == 0;
    } else if (pick < 18) {
      Execute(pick < 17 ? "PRAGMA wal_checkpoint(PASSIVE)" : "PRAGMA wal_checkpoint(TRUNCATE)");
    } else {
      const long rows = Execute("SELECT count(*) FROM t WHERE writer = %d");
      Require(rows < 0 || rows >= committed, kIntact);
      Require(Execute("SELECT count(*) FROM pragma_quick_check WHERE quick_check != 'ok'") <= 0,
              kIntact);
    }
  }
  for (;;) pause();
}
