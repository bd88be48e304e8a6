// The calls that keep something in the C or C++ library. Here they keep it in the LibraryState.
#include <algorithm>
#include <array>
#include <clocale>
#include <cstring>
#include <langinfo.h>
#include <net/ethernet.h>
#include <search.h>
#include <string>
#include <unistd.h>
#include <utility>

#include "stampede/posix/internal/call_table.h"
#include "stampede/posix/internal/process.h"

namespace stampede::posix::internal {
namespace {

// --- Locales. The global one of a process is the locale of the thread while it runs. -------------

// NOLINTBEGIN(performance-no-int-to-ptr): LC_GLOBAL_LOCALE is such a pointer.
std::string NameOfLocale(locale_t locale, int category) {
  if (category != LC_ALL) return nl_langinfo_l(_NL_LOCALE_NAME(category), locale);
  constexpr std::pair<int, const char*> kCategories[] = {{LC_CTYPE, "CTYPE"},
                                                         {LC_NUMERIC, "NUMERIC"},
                                                         {LC_TIME, "TIME"},
                                                         {LC_COLLATE, "COLLATE"},
                                                         {LC_MONETARY, "MONETARY"},
                                                         {LC_MESSAGES, "MESSAGES"},
                                                         {LC_PAPER, "PAPER"},
                                                         {LC_NAME, "NAME"},
                                                         {LC_ADDRESS, "ADDRESS"},
                                                         {LC_TELEPHONE, "TELEPHONE"},
                                                         {LC_MEASUREMENT, "MEASUREMENT"},
                                                         {LC_IDENTIFICATION, "IDENTIFICATION"}};
  std::string first = NameOfLocale(locale, LC_CTYPE);
  std::string all;
  bool are_equal = true;
  for (const auto& [each, label] : kCategories) {
    const std::string name = NameOfLocale(locale, each);
    all.append(";LC_").append(label).append("=").append(name);
    are_equal = are_equal && name == first;
  }
  return are_equal ? first : all.substr(1);
}

Result SetLocale(Process& process, int category, const char* name) {
  if (category < 0 || category > LC_IDENTIFICATION) return -EINVAL;
  LibraryState& library = process.library;
  if (name != nullptr) {
    const bool is_used = uselocale(nullptr) == library.locale;
    const locale_t changed =
        newlocale(category == LC_ALL ? LC_ALL_MASK : 1 << category, name, library.locale);
    if (changed == nullptr) return -ENOENT;
    library.locale = changed;
    if (is_used) uselocale(changed);
  }
  return ResultOf(
      library.locale_names.insert(NameOfLocale(library.locale, category)).first->c_str());
}
Result UseLocale(Process& process, locale_t locale) {
  const locale_t old = uselocale(locale == LC_GLOBAL_LOCALE ? process.library.locale : locale);
  return ResultOf(old == process.library.locale ? LC_GLOBAL_LOCALE : old);
}
Result CopyLocale(Process& process, locale_t locale) {
  if (locale == LC_GLOBAL_LOCALE) locale = process.library.locale;
  Result copy = 0;
  process.CallBack(
      [&] { copy = hosted::internal::CallLibrary(Call::k_duplocale, {ResultOf(locale)}); });
  return copy;
}
// NOLINTEND(performance-no-int-to-ptr)
Result Conventions(Process& process) {
  process.library.conventions = *localeconv();  // NOLINT(concurrency-mt-unsafe)
  return ResultOf(&process.library.conventions);
}

// --- Parsing -------------------------------------------------------------------------------------

Result NextToken(Process& process, char* text, const char* separators) {
  char*& next = process.library.next_token;
  return text == nullptr && next == nullptr ? 0 : ResultOf(strtok_r(text, separators, &next));
}

std::uint64_t calls_of_getopt = 0;

// If another process has called getopt meanwhile, the calls of this one are repeated in silence.
template <Call kCall>
Result NextOption(Process& process, int count, char** words, std::int64_t letters,
                  std::int64_t long_options, std::int64_t index) {
  const auto call = [&](int of_words) {
    return static_cast<int>(hosted::internal::CallLibrary(
        kCall, {of_words, ResultOf(words), letters, long_options, index}));
  };
  LibraryState::Parse& parse = process.library.parse;
  if (optind == 0 || std::ssize(parse.words) != count) parse.starts.clear();
  if (parse.starts.empty()) parse.words.assign(words, words + std::max(count, 0));
  if (parse.latest == 0 || parse.latest != calls_of_getopt) {
    const int next = std::exchange(optind, 0);
    const int tells_errors = std::exchange(opterr, 0);
    // A list that was never changed may be read-only.
    if (!std::equal(parse.words.begin(), parse.words.end(), words))
      std::ranges::copy(parse.words, words);
    call(std::min(count, 1));
    for (const int start : parse.starts) {
      optind = start;
      call(count);
    }
    optind = next;
    opterr = tells_errors;
  }
  parse.latest = ++calls_of_getopt;
  parse.starts.push_back(optind);
  const int letter = call(count);
  if (letter == -1) parse.starts.clear();
  return letter;
}

// --- Results in static buffers -------------------------------------------------------------------

// The result is a string if kSize is 0.
template <Call kCall, std::size_t kSize = 0>
Result KeepResult(Process& process, std::int64_t argument) {
  const std::int64_t address = hosted::internal::CallLibrary(kCall, {argument});
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto* const result = reinterpret_cast<const char*>(address);
  if (result == nullptr) return 0;
  auto& kept = process.library.small_results[kCall];
  return ResultOf(std::memcpy(kept.data(), result,
                              kSize != 0 ? kSize : std::min(std::strlen(result) + 1, kept.size())));
}

// --- The one hash table of <search.h>. Its memory is the program's. ------------------------------

Result CreateTable(Process& process, std::size_t size) {
  int made = 0;
  process.CallBack([&] { made = hcreate_r(size, &process.library.table); });
  return made;
}
Result SearchTable(Process& process, char* key, void* data, unsigned action) {
  ENTRY* found = nullptr;
  return hsearch_r({key, data}, static_cast<ACTION>(action), &found, &process.library.table) == 0
             ? -errno
             : ResultOf(found);
}
Result DestroyTable(Process& process) {
  hdestroy_r(&process.library.table);
  return 0;
}

// --- Others --------------------------------------------------------------------------------------

Result Accede(Process&) {
  return 1;
}
// The constructors of shared libraries have taken the first numbers.
Result NewStreamWord(Process& process) {
  constexpr int kFirst = 64;
  return kFirst + process.library.stream_words++;
}
Result SetNewHandler(Process& process, std::new_handler handler) {
  return reinterpret_cast<Result>(std::exchange(process.library.new_handler, handler));
}
Result NewHandler(Process& process) {
  return reinterpret_cast<Result>(process.library.new_handler);
}

}  // namespace

void AddLibraryCalls(CallTable& table) {
  using enum Call;
  table.Add<SetLocale, Fails::kWithNull>(k_setlocale);
  table.Add<UseLocale, Fails::kNever>(k_uselocale);
  table.Add<CopyLocale>(k_duplocale);
  table.Add<Conventions>(k_localeconv);
  table.Add<NextToken>(k_strtok);
  table.Add<NextOption<k_getopt>, Fails::kNever>(k_getopt);
  table.Add<NextOption<k___posix_getopt>, Fails::kNever>(k___posix_getopt);
  table.Add<NextOption<k_getopt_long>, Fails::kNever>(k_getopt_long);
  table.Add<NextOption<k_getopt_long_only>, Fails::kNever>(k_getopt_long_only);
  table.Add<KeepResult<k_inet_ntoa>>(k_inet_ntoa);
  table.Add<KeepResult<k_ether_ntoa>>(k_ether_ntoa);
  table.Add<KeepResult<k_ether_aton, sizeof(ether_addr)>>(k_ether_aton);
  table.Add<KeepResult<k_l64a>>(k_l64a);
  table.Add<CreateTable>(k_hcreate);
  table.Add<SearchTable, Fails::kWithNull>(k_hsearch);
  table.Add<DestroyTable>(k_hdestroy);
  table.Add<Accede>(k_mallopt);
  table.Add<NewStreamWord>(k__ZNSt8ios_base6xallocEv);
  table.Add<SetNewHandler>(k__ZSt15set_new_handlerPFvvE);
  table.Add<NewHandler>(k__ZSt15get_new_handlerv);
}

}  // namespace stampede::posix::internal
