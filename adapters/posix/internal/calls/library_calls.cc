// The calls that keep something in the C or C++ library. Here they keep it in the LibraryState.
#include <algorithm>
#include <array>
#include <bit>
#include <clocale>
#include <cstring>
#include <ctime>
#include <langinfo.h>
#include <net/ethernet.h>
#include <search.h>
#include <string>
#include <unistd.h>
#include <utility>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/posix/internal/linked_process.h"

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

Result SetLocale(LinkedProcess& process, int category, const char* name) {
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
  return AsResult(
      library.locale_names.insert(NameOfLocale(library.locale, category)).first->c_str());
}
Result UseLocale(LinkedProcess& process, locale_t locale) {
  const locale_t old = uselocale(locale == LC_GLOBAL_LOCALE ? process.library.locale : locale);
  return AsResult(old == process.library.locale ? LC_GLOBAL_LOCALE : old);
}
Result CopyLocale(LinkedProcess& process, locale_t locale) {
  if (locale == LC_GLOBAL_LOCALE) locale = process.library.locale;
  Result copy = 0;
  process.CallBack(
      [&] { copy = hosted::internal::CallLibrary(Call::k_duplocale, {AsResult(locale)}); });
  return copy;
}
// NOLINTEND(performance-no-int-to-ptr)
Result Conventions(LinkedProcess& process) {
  process.library.conventions = *localeconv();  // NOLINT(concurrency-mt-unsafe)
  return AsResult(&process.library.conventions);
}

// --- Parsing -------------------------------------------------------------------------------------

Result NextToken(LinkedProcess& process, char* text, const char* separators) {
  char*& next = process.library.next_token;
  return text == nullptr && next == nullptr ? 0 : AsResult(strtok_r(text, separators, &next));
}

std::uint64_t calls_of_getopt = 0;

// If another process has called getopt meanwhile, the calls of this one are repeated in silence.
template <Call kCall>
Result NextOption(LinkedProcess& process, int count, char** words, std::int64_t letters,
                  std::int64_t long_options, std::int64_t index) {
  const auto call = [&](int of_words) {
    return static_cast<int>(hosted::internal::CallLibrary(
        kCall, {of_words, AsResult(words), letters, long_options, index}));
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
Result KeepResult(LinkedProcess& process, std::int64_t argument) {
  const std::int64_t address = hosted::internal::CallLibrary(kCall, {argument});
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto* const result = reinterpret_cast<const char*>(address);
  if (result == nullptr) return 0;
  auto& kept = process.library.small_results[kCall];
  return AsResult(std::memcpy(kept.data(), result,
                              kSize != 0 ? kSize : std::min(std::strlen(result) + 1, kept.size())));
}

// --- The one hash table of <search.h>. Its memory is the program's. ------------------------------

Result CreateTable(LinkedProcess& process, std::size_t size) {
  int made = 0;
  process.CallBack([&] { made = hcreate_r(size, &process.library.table); });
  return made;
}
Result SearchTable(LinkedProcess& process, char* key, void* data, unsigned action) {
  ENTRY* found = nullptr;
  return hsearch_r({key, data}, static_cast<ACTION>(action), &found, &process.library.table) == 0
             ? -errno
             : AsResult(found);
}
Result DestroyTable(LinkedProcess& process) {
  hdestroy_r(&process.library.table);
  return 0;
}

// --- Dates and random numbers --------------------------------------------------------------------

// The time zone is UTC, whatever that of the hunt.
Result LocalDateInto(LinkedProcess&, const time_t* time, tm* date) {
  return AsResult(gmtime_r(time, date));
}
Result LocalDate(LinkedProcess& process, const time_t* time) {
  return LocalDateInto(process, time, &process.library.date);
}
Result ShowDate(LinkedProcess& process, const tm* date) {
  return AsResult(date == nullptr ? nullptr : asctime_r(date, process.library.text_of_date.data()));
}
Result ShowTimeIn(LinkedProcess&, const time_t* time, char* text) {
  tm date{};
  return AsResult(gmtime_r(time, &date) == nullptr ? nullptr : asctime_r(&date, text));
}
Result ShowTime(LinkedProcess& process, const time_t* time) {
  return ShowDate(process, gmtime_r(time, &process.library.date));
}
Result TimeOfDate(LinkedProcess&, tm* date) {
  return timegm(date);
}

// These follow from their seed, as the real ones do. Nodes that set none draw the same numbers.
Result Random(LinkedProcess& process) {
  std::int32_t number = 0;
  random_r(&process.random, &number);
  return number;
}
Result SeedRandom(LinkedProcess& process, unsigned seed) {
  return srandom_r(seed, &process.random);
}
// The word before the state tells its size.
Result NewRandomState(LinkedProcess& process, unsigned seed, char* state, std::size_t size) {
  const Result old = AsResult(process.random.state - 1);
  return initstate_r(seed, state, size, &process.random) == 0 ? old : -EINVAL;
}
Result UseRandomState(LinkedProcess& process, char* state) {
  const Result old = AsResult(process.random.state - 1);
  return setstate_r(state, &process.random) == 0 ? old : -EINVAL;
}
template <class Number, int (*kDraw)(drand48_data*, Number*)>
Result Random48(LinkedProcess& process) {
  Number number = 0;
  kDraw(&process.random48, &number);
  return std::bit_cast<Result>(number);
}
Result Seed48(LinkedProcess& process, std::int64_t seed) {
  return srand48_r(seed, &process.random48);
}

// --- Others --------------------------------------------------------------------------------------

Result Accede(LinkedProcess&) {
  return 1;
}
// The constructors of shared libraries have taken the first numbers.
Result NewStreamWord(LinkedProcess& process) {
  constexpr int kFirst = 64;
  return kFirst + process.library.stream_words++;
}
Result SetNewHandler(LinkedProcess& process, std::new_handler handler) {
  return reinterpret_cast<Result>(std::exchange(process.library.new_handler, handler));
}
Result NewHandler(LinkedProcess& process) {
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
  table.Add<LocalDateInto>(k_localtime_r);
  table.Add<LocalDate>(k_localtime, k_gmtime);
  table.Add<ShowDate>(k_asctime);
  table.Add<ShowTime>(k_ctime);
  table.Add<ShowTimeIn>(k_ctime_r);
  table.Add<TimeOfDate, Fails::kNever>(k_mktime);
  table.Add<Succeed>(k_tzset);
  table.Add<Random>(k_rand, k_random);
  table.Add<SeedRandom>(k_srand, k_srandom);
  table.Add<NewRandomState, Fails::kWithNull>(k_initstate);
  table.Add<UseRandomState, Fails::kWithNull>(k_setstate);
  table.Add<Random48<std::int64_t, lrand48_r>, Fails::kNever>(k_lrand48);
  table.Add<Random48<std::int64_t, mrand48_r>, Fails::kNever>(k_mrand48);
  table.Add<Random48<double, drand48_r>, Fails::kNever>(k_drand48);
  table.Add<Seed48>(k_srand48);
  table.Add<Accede>(k_mallopt);
  table.Add<NewStreamWord>(k__ZNSt8ios_base6xallocEv);
  table.Add<SetNewHandler>(k__ZSt15set_new_handlerPFvvE);
  table.Add<NewHandler>(k__ZSt15get_new_handlerv);
}

}  // namespace stampede::posix::internal
