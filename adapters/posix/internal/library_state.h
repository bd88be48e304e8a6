// LibraryState: one process's values of what the C and C++ libraries keep in variables of their
// own. All processes share those libraries with the hunt. Console has the standard streams.
#ifndef STAMPEDE_POSIX_INTERNAL_LIBRARY_STATE_H_
#define STAMPEDE_POSIX_INTERNAL_LIBRARY_STATE_H_

#include <array>
#include <clocale>
#include <cstdint>
#include <ctime>
#include <exception>
#include <locale>
#include <map>
#include <memory_resource>
#include <new>
#include <search.h>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/hosted/internal/calls.h"

namespace stampede::posix::internal {

// For what may refer to objects of a program: their destructors must not run after its crash.
template <class T>
union NeverDestroyed {
  template <class... Values>
  explicit NeverDestroyed(Values&&... values) : value(std::forward<Values>(values)...) {}
  ~NeverDestroyed() {}  // NOLINT(modernize-use-equals-default): that would delete it

  T value;
};

class LibraryState {
 public:
  // The calls of getopt since it began with a list of words. Its own state cannot be reached.
  struct Parse {
    std::vector<char*> words;  // before getopt changed their order
    std::vector<int> starts;   // optind before each call
    std::uint64_t latest = 0;  // the number of the latest among the calls of all processes
  };

  LibraryState();
  LibraryState(const LibraryState&) = delete;
  LibraryState& operator=(const LibraryState&) = delete;
  ~LibraryState();

  void Start(char* program_name, char** environment);
  // Call it before and after the program's code. It swaps the variables that a program can name.
  void Exchange();

  // The others, which calls use in place of the library's.
  locale_t locale;  // of setlocale
  std::set<std::string> locale_names;
  lconv conventions{};
  char* next_token = nullptr;
  Parse parse;
  hsearch_data table{};
  tm date{};
  std::array<char, 26> text_of_date{};
  std::map<hosted::internal::Call, std::array<char, 32>> small_results;
  int stream_words = 0;  // that xalloc has given out
  std::new_handler new_handler = nullptr;

 private:
  // These hold the values of the side that does not run.
  char** environment_ = nullptr;
  char* name_ = nullptr;
  char* short_name_ = nullptr;
  char* option_argument_ = nullptr;
  int option_index_ = 1;
  int option_errors_ = 1;
  int option_letter_ = '?';
  int host_error_ = 0;
  locale_t locale_of_thread_;
  NeverDestroyed<std::locale> global_locale_{std::locale::classic()};
  std::terminate_handler terminate_handler_;
  std::pmr::memory_resource* memory_resource_ = std::pmr::new_delete_resource();
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_LIBRARY_STATE_H_
