#include "stampede/posix/internal/console.h"

#include <algorithm>
#include <cwchar>
#include <iostream>
#include <stdio_ext.h>
#include <streambuf>
#include <unistd.h>
#include <utility>

#include "stampede/posix/internal/process.h"

namespace stampede::posix::internal {
namespace {

// Makes the call as the program. Another thread of the hunt may print while a program runs.
template <class Function>
ssize_t AsItsOwner(const Function& call) {
  if (!Process::AnyRuns()) return call();
  ssize_t result = -1;
  Process::Running().CallBack([&] { result = call(); });
  return result;
}

ssize_t PrintTo(int number, const char* bytes, std::size_t size) {
  std::size_t done = 0;
  for (ssize_t more = 1; done < size && more > 0;
       done += static_cast<std::size_t>(std::max<ssize_t>(more, 0)))
    more = AsItsOwner([&] { return write(number, bytes + done, size - done); });
  return static_cast<ssize_t>(done);
}

// All processes share these, so programs can neither close them nor give them a buffer.
template <int kNumber>
std::FILE* ConsoleFile() {
  static std::FILE* const file = [] {
    cookie_io_functions_t functions{};
    functions.read = [](void*, char* bytes, std::size_t size) {
      return AsItsOwner([&] { return read(kNumber, bytes, size); });
    };
    functions.write = [](void*, const char* bytes, std::size_t size) {
      return PrintTo(kNumber, bytes, size);
    };
    std::FILE* const made = fopencookie(nullptr, kNumber == STDIN_FILENO ? "r" : "w", functions);
    std::setvbuf(made, nullptr, _IONBF, 0);
    __fsetlocking(made, FSETLOCKING_BYCALLER);  // a crash may abandon a call
    std::fwide(made, -1);                       // or perror would open its descriptor a second time
    made->_fileno = kNumber;
    return made;
  }();
  return file;
}

std::array<std::FILE*, 3> ConsoleFiles() {
  return {ConsoleFile<STDIN_FILENO>(), ConsoleFile<STDOUT_FILENO>(), ConsoleFile<STDERR_FILENO>()};
}

class ConsoleBuffer final : public std::streambuf {
 public:
  explicit ConsoleBuffer(int number) : number_(number) {}

 private:
  std::streamsize xsputn(const char* bytes, std::streamsize size) override {
    return PrintTo(number_, bytes, static_cast<std::size_t>(size));
  }
  int overflow(int letter) override {
    const char byte = static_cast<char>(letter);
    return letter == EOF || xsputn(&byte, 1) == 1 ? 0 : EOF;
  }

  int number_;
};

}  // namespace

void Console::Enter() {
  if (files_[0] == nullptr) {
    static auto& output = *new ConsoleBuffer(STDOUT_FILENO);
    static auto& error = *new ConsoleBuffer(STDERR_FILENO);
    files_ = ConsoleFiles();
    streams_ = {Stream{&output}, Stream{&error}, Stream{&error}};
  }
  for (std::FILE* const file : ConsoleFiles()) clearerr_unlocked(file);
  Exchange();
}

void Console::Leave() {
  Exchange();
}

void Console::Exchange() {
  std::swap(stdin, files_[STDIN_FILENO]);
  std::swap(stdout, files_[STDOUT_FILENO]);
  std::swap(stderr, files_[STDERR_FILENO]);
  Stream* stored = streams_.data();
  for (std::ostream* const live : {&std::cout, &std::cerr, &std::clog}) {
    const std::ios::iostate state = live->rdstate();
    stored->buffer = live->rdbuf(stored->buffer);
    live->clear(std::exchange(stored->state, state));
    stored->flags = live->flags(stored->flags);
    stored->precision = live->precision(stored->precision);
    stored->fill = live->fill(stored->fill);
    ++stored;
  }
}

int Console::DescriptorOf(const std::FILE* file) {
  const auto files = ConsoleFiles();
  return std::ranges::find(files, file) == files.end() ? -1 : file->_fileno;
}

void Console::Print(std::string_view text) {
  if (!env_.Logs()) return;
  for (const char letter : text) {
    if (letter == '\n') {
      EndLine();
    } else {
      line_ += letter;
    }
  }
}

void Console::EndLine() {
  if (!line_.empty()) env_.Log("prints: {}", hosted::Bytes(std::exchange(line_, {})).AsData());
}

}  // namespace stampede::posix::internal
