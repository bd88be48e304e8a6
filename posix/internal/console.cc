#include "stampede/posix/internal/console.h"

#include <cwchar>
#include <iostream>
#include <streambuf>
#include <unistd.h>
#include <utility>

#include "stampede/posix/internal/process.h"

namespace stampede::posix::internal {
namespace {

thread_local Console* current_console = nullptr;

// Another thread of the hunt may print while a program runs.
ssize_t PrintTo(int number, const char* bytes, std::size_t size) {
  const Outside outside;
  if (current_console == nullptr) return write(number, bytes, size);
  current_console->Print({bytes, size});
  return static_cast<ssize_t>(size);
}

template <int kNumber>
std::FILE* ConsoleFile() {
  static std::FILE* const file = [] {
    cookie_io_functions_t functions{};
    functions.write = [](void*, const char* bytes, std::size_t size) {
      return PrintTo(kNumber, bytes, size);
    };
    std::FILE* const made = fopencookie(nullptr, "w", functions);
    std::setvbuf(made, nullptr, _IONBF, 0);
    std::fwide(made, -1);  // or perror would open its descriptor a second time
    made->_fileno = kNumber;
    return made;
  }();
  return file;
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
    files_ = {ConsoleFile<STDOUT_FILENO>(), ConsoleFile<STDERR_FILENO>()};
    streams_ = {Stream{&output}, Stream{&error}, Stream{&error}};
  }
  current_console = this;
  Exchange();
}

void Console::Leave() {
  Exchange();
  current_console = nullptr;
}

void Console::Exchange() {
  std::swap(stdout, files_[0]);
  std::swap(stderr, files_[1]);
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
