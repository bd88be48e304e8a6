// An echo node that starts fast. The bug: it answers its twelfth message with another text.
#include <stdio.h>
#include <string.h>

static void Field(const char* line, const char* key, const char* format, void* value) {
  const char* at = strstr(line, key);
  if (at != NULL) sscanf(at + strlen(key), format, value);
}

int main(void) {
  int messages = 0;
  for (char line[1024]; fgets(line, sizeof line, stdin) != NULL; fflush(stdout)) {
    char from[64] = "", to[64] = "", type[64] = "", text[256] = "";
    long id = 0;
    Field(line, "\"src\":", " \"%63[^\"]", from);
    Field(line, "\"dest\":", " \"%63[^\"]", to);
    Field(line, "\"type\":", " \"%63[^\"]", type);
    Field(line, "\"echo\":", " \"%255[^\"]", text);
    Field(line, "\"msg_id\":", "%ld", &id);
    printf("{\"src\":\"%s\",\"dest\":\"%s\",", to, from);
    printf("\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%ld,", type, id);
    printf("\"echo\":\"%s\"}}\n", ++messages == 12 ? "wrong" : text);
  }
}
