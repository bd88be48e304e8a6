#include "stampede/posix/internal/console.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <cwchar>
#include <iostream>
#include <stdio_ext.h>
#include <streambuf>
#include <type_traits>
#include <unistd.h>
#include <utility>

#include "stampede/posix/internal/linked_process.h"

namespace stampede::posix::internal {
namespace {

// Makes the call as the program. Another thread of the hunt may print while a program runs.
template <class Function>
ssize_t AsItsOwner(const Function& call) {
  if (!LinkedProcess::AnyRuns()) return call();
  ssize_t result = -1;
  LinkedProcess::Running().CallBack([&] { result = call(); });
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

}  // namespace

// A wide character beyond ASCII is printed as a question mark.
template <class Char>
class ConsoleBuffer final : public std::basic_streambuf<Char> {
 public:
  explicit ConsoleBuffer(int number) : number_(number) {}

 private:
  using Traits = std::char_traits<Char>;

  std::streamsize xsputn(const Char* letters, std::streamsize size) override {
    if constexpr (std::is_same_v<Char, char>) {
      return PrintTo(number_, letters, static_cast<std::size_t>(size));
    } else {
      for (std::streamsize i = 0; i < size; ++i) {
        const char byte = (letters[i] & ~Char{127}) == 0 ? static_cast<char>(letters[i]) : '?';
        if (PrintTo(number_, &byte, 1) != 1) return i;
      }
      return size;
    }
  }
  typename Traits::int_type overflow(typename Traits::int_type given) override {
    const Char letter = Traits::to_char_type(given);
    return given == Traits::eof() || xsputn(&letter, 1) == 1 ? 0 : Traits::eof();
  }
  typename Traits::int_type underflow() override {
    unsigned char byte = 0;
    if (AsItsOwner([&] { return read(number_, &byte, 1); }) != 1) return Traits::eof();
    latest_ = static_cast<Char>(byte);
    this->setg(&latest_, &latest_, &latest_ + 1);
    return Traits::to_int_type(latest_);
  }

  int number_;
  Char latest_ = 0;
};

// The other state of a standard stream of C++. Only its bytes hold all of that: the locale, the
// words and callbacks of xalloc, the mask of exceptions.
template <class Char>
class StoredStream {
 public:
  StoredStream(std::basic_ios<Char>& live, int number) : live_(&live), buffer_(number) {}

  // Stores the hunt's state, and makes the stream as new. It keeps its class.
  void Renew(std::basic_ostream<Char>* tied) {
    std::memcpy(bytes_.data(), live_, bytes_.size());
    (new (live_) std::basic_ios<Char>(&buffer_.value))->tie(tied);
    std::memcpy(live_, bytes_.data(), sizeof(void*));
  }
  void Exchange() {
    const auto stored = bytes_;
    std::memcpy(bytes_.data(), live_, bytes_.size());
    std::memcpy(live_, stored.data(), bytes_.size());
  }

 private:
  void* const live_;
  NeverDestroyed<ConsoleBuffer<Char>> buffer_;
  std::array<char, sizeof(std::basic_ios<Char>)> bytes_{};
};

template <class Char>
class StoredStreams {
 public:
  using Output = std::basic_ostream<Char>;

  StoredStreams(std::basic_istream<Char>& in, Output& out, Output& error, Output& log)
      : streams_{{in, STDIN_FILENO},
                 {out, STDOUT_FILENO},
                 {error, STDERR_FILENO},
                 {log, STDERR_FILENO}} {
    for (std::size_t i = 0; i < std::size(streams_); ++i)
      streams_[i].Renew(i % 2 == 0 ? &out : nullptr);
    error.setf(std::ios::unitbuf);
    Exchange();
  }
  void Exchange() {
    for (StoredStream<Char>& stream : streams_) stream.Exchange();
  }

 private:
  StoredStream<Char> streams_[4];
};

struct Console::Streams {
  std::array<std::FILE*, 3> files = ConsoleFiles();
  StoredStreams<char> narrow{std::cin, std::cout, std::cerr, std::clog};
  StoredStreams<wchar_t> wide{std::wcin, std::wcout, std::wcerr, std::wclog};
};

Console::Console() = default;
Console::~Console() = default;

void Console::Enter() {
  if (streams_ == nullptr) streams_ = std::make_unique<Streams>();
  for (std::FILE* const file : ConsoleFiles()) clearerr_unlocked(file);
  Exchange();
}

void Console::Leave() {
  Exchange();
}

void Console::Exchange() {
  std::swap(stdin, streams_->files[STDIN_FILENO]);
  std::swap(stdout, streams_->files[STDOUT_FILENO]);
  std::swap(stderr, streams_->files[STDERR_FILENO]);
  streams_->narrow.Exchange();
  streams_->wide.Exchange();
}

int Console::DescriptorOf(const std::FILE* file) {
  const auto files = ConsoleFiles();
  return std::ranges::find(files, file) == files.end() ? -1 : file->_fileno;
}

}  // namespace stampede::posix::internal
