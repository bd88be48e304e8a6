// Functions of the C library that it builds from its own inner calls, which no override reaches.
// These do the same through the public ones, inside a program and outside.
#include <algorithm>
#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <dlfcn.h>
#include <sys/time.h>
#include <sys/timeb.h>
#include <unistd.h>

#include "stampede/posix/internal/linked_process.h"

namespace stampede::posix::internal {
namespace {

void Complain(int error, const char* format, va_list values) {
  if (format != nullptr) std::vfprintf(stderr, format, values);
  // NOLINTNEXTLINE(concurrency-mt-unsafe)
  if (error != 0) std::fprintf(stderr, ": %s", std::strerror(error));
  std::fputc('\n', stderr);
}

// The line goes straight into the story: in a daemon, descriptor 2 may be a file of data.
void LogToSystem(const char* format, va_list values) {
  if (current_arena == nullptr) return Complain(0, format, values);
  char* line = nullptr;
  if (vasprintf(&line, format, values) < 0) return;
  const Outside outside;
  LinkedProcess::Running().Print(std::string(line) + "\n");
  std::free(line);
}

// AddressSanitizer remembers a stream of memory until it is closed, and a crash closes none. It
// would stop at the next stream with the same address, so it does not learn of them.
template <class Function>
Function* PastSanitizers(const char* name) {
  const Outside outside;
  return reinterpret_cast<Function*>(dlsym(dlopen("libc.so.6", RTLD_LAZY | RTLD_NOLOAD), name));
}

}  // namespace

// LinkedProcess refers to it, so that the linker takes this file wherever it takes that one.
void LinkComposedCalls() {}

// The labels give them their names, whatever the headers declare under those.
// NOLINTBEGIN(concurrency-mt-unsafe,cert-dcl50-cpp,clang-analyzer-valist.*)
void Verr(int status, const char* format, va_list values) asm("verr");
void Verrx(int status, const char* format, va_list values) asm("verrx");
void Err(int status, const char* format, ...) asm("err");
void Errx(int status, const char* format, ...) asm("errx");
void Error(int status, int error, const char* format, ...) asm("error");
void ErrorAtLine(int status, int error, const char* file, unsigned line, const char* format,
                 ...) asm("error_at_line");
void VsyslogChecked(int, int, const char* format, va_list values) asm("__vsyslog_chk");
int VdprintfChecked(int number, int, const char* format, va_list values) asm("__vdprintf_chk");
std::FILE* OpenCookie(void* cookie, const char* mode,
                      cookie_io_functions_t functions) asm("fopencookie");
void Vsyslog(int, const char* format, va_list values) asm("vsyslog");
void Syslog(int, const char* format, ...) asm("syslog");
void SyslogChecked(int, int, const char* format, ...) asm("__syslog_chk");
int Vdprintf(int number, const char* format, va_list values) asm("vdprintf");
int Dprintf(int number, const char* format, ...) asm("dprintf");
int DprintfChecked(int number, int, const char* format, ...) asm("__dprintf_chk");
int Scandir(const char* path, dirent*** list, int (*takes)(const dirent*),
            int (*compare)(const dirent**, const dirent**)) asm("scandir");
std::FILE* OpenMemoryStream(char** bytes, std::size_t* size) asm("open_memstream");
std::FILE* OpenWideMemoryStream(wchar_t** letters, std::size_t* size) asm("open_wmemstream");
char* CurrentFolderName() asm("get_current_dir_name");
int Ftime(timeb* time) asm("ftime");

#define STAMPEDE_WITH_VALUES(statement) \
  va_list values;                       \
  va_start(values, format);             \
  statement;                            \
  va_end(values)

void Verr(int status, const char* format, va_list values) {
  Complain(errno, format, values);
  std::exit(status);
}
void Verrx(int status, const char* format, va_list values) {
  Complain(0, format, values);
  std::exit(status);
}
void Err(int status, const char* format, ...) {
  STAMPEDE_WITH_VALUES(Verr(status, format, values));
}
void Errx(int status, const char* format, ...) {
  STAMPEDE_WITH_VALUES(Verrx(status, format, values));
}
void Error(int status, int error, const char* format, ...) {
  STAMPEDE_WITH_VALUES(Complain(error, format, values));
  if (status != 0) std::exit(status);
}
void ErrorAtLine(int status, int error, const char* file, unsigned line, const char* format, ...) {
  if (file != nullptr) std::fprintf(stderr, "%s:%u: ", file, line);
  STAMPEDE_WITH_VALUES(Complain(error, format, values));
  if (status != 0) std::exit(status);
}

void VsyslogChecked(int, int, const char* format, va_list values) {
  LogToSystem(format, values);
}
void Vsyslog(int, const char* format, va_list values) {
  LogToSystem(format, values);
}
void Syslog(int, const char* format, ...) {
  STAMPEDE_WITH_VALUES(LogToSystem(format, values));
}
void SyslogChecked(int, int, const char* format, ...) {
  STAMPEDE_WITH_VALUES(LogToSystem(format, values));
}

int Vdprintf(int number, const char* format, va_list values) {
  char* text = nullptr;
  const int size = vasprintf(&text, format, values);
  if (size < 0) return -1;
  ssize_t done = 0;
  for (ssize_t more = 1; done < size && more > 0; done += std::max<ssize_t>(more, 0))
    more = write(number, text + done, static_cast<std::size_t>(size - done));
  std::free(text);
  return done == size ? size : -1;
}
int VdprintfChecked(int number, int, const char* format, va_list values) {
  return Vdprintf(number, format, values);
}
int Dprintf(int number, const char* format, ...) {
  STAMPEDE_WITH_VALUES(const int result = Vdprintf(number, format, values));
  return result;
}
int DprintfChecked(int number, int, const char* format, ...) {
  STAMPEDE_WITH_VALUES(const int result = Vdprintf(number, format, values));
  return result;
}
#undef STAMPEDE_WITH_VALUES

std::FILE* OpenMemoryStream(char** bytes, std::size_t* size) {
  static const auto real = PastSanitizers<decltype(OpenMemoryStream)>("open_memstream");
  return real(bytes, size);
}
std::FILE* OpenWideMemoryStream(wchar_t** letters, std::size_t* size) {
  static const auto real = PastSanitizers<decltype(OpenWideMemoryStream)>("open_wmemstream");
  return real(letters, size);
}

// It takes a struct, which the overrides cannot pass on.
std::FILE* OpenCookie(void* cookie, const char* mode, cookie_io_functions_t functions) {
  static const auto real = reinterpret_cast<decltype(&OpenCookie)>(dlsym(RTLD_NEXT, "fopencookie"));
  std::FILE* const file = real(cookie, mode, functions);
  if (file == nullptr || current_arena == nullptr) return file;
  const Outside outside;
  KeepOwnFile(LinkedProcess::Running(), file);
  return file;
}

int Scandir(const char* path, dirent*** list, int (*takes)(const dirent*),
            int (*compare)(const dirent**, const dirent**)) {
  DIR* const folder = opendir(path);
  if (folder == nullptr) return -1;
  std::size_t count = 0;
  *list = nullptr;
  while (const dirent* const entry = readdir(folder)) {
    if (takes != nullptr && takes(entry) == 0) continue;
    // NOLINTNEXTLINE(bugprone-sizeof-expression)
    void* const longer = std::realloc(*list, (count + 1) * sizeof(dirent*));
    void* const copy = std::malloc(entry->d_reclen);
    if (longer == nullptr || copy == nullptr) std::abort();
    *list = static_cast<dirent**>(longer);
    (*list)[count++] = static_cast<dirent*>(std::memcpy(copy, entry, entry->d_reclen));
  }
  closedir(folder);
  if (compare != nullptr)
    std::stable_sort(*list, *list + count,
                     [compare](const dirent* a, const dirent* b) { return compare(&a, &b) < 0; });
  return static_cast<int>(count);
}
asm(STAMPEDE_OVERRIDE(".globl", scandir64, scandir));

char* CurrentFolderName() {
  return getcwd(nullptr, 0);
}

int Ftime(timeb* time) {
  timeval now{};
  gettimeofday(&now, nullptr);
  *time = {now.tv_sec, static_cast<std::uint16_t>(now.tv_usec / 1'000), 0, 0};
  return 0;
}
// NOLINTEND(concurrency-mt-unsafe,cert-dcl50-cpp,clang-analyzer-valist.*)

}  // namespace stampede::posix::internal
