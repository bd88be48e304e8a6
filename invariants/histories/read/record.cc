#include "stampede/histories/read/record.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/time/time.h"
#include "stampede/histories/read/defaults.h"
#include "stampede/histories/read/notation.h"

namespace stampede {

// --- Times ---------------------------------------------------------------------------------------

namespace {

constexpr std::string_view kForms = "a time: a number, or a date such as 2026-10-01T09:00:00.5Z";

// Converts the digits after a decimal point to units of 10^-18. Further digits are dropped.
std::uint64_t FractionOf(std::string_view digits) {
  constexpr std::size_t kDigits = 18;
  std::uint64_t fraction = 0;
  for (std::size_t i = 0; i < kDigits; ++i) {
    fraction =
        fraction * 10 + (i < digits.size() ? static_cast<std::uint64_t>(digits[i] - '0') : 0);
  }
  return fraction;
}

std::optional<RecordTime> FromDecimal(const Decimal& number) {
  RecordTime time;
  const auto size = static_cast<std::int64_t>(number.digits.size());
  if (number.exponent >= size) {
    const auto whole = number.whole();
    if (!whole.has_value()) return std::nullopt;
    time.whole = *whole;
    return time;
  }
  Decimal whole = number;
  std::string fraction;
  if (number.exponent > 0) {
    const auto point = static_cast<std::size_t>(number.exponent);
    whole.digits.resize(point);
    fraction = number.digits.substr(point);
  } else {
    whole = Decimal();
    constexpr std::int64_t kMostZeros = 20;
    fraction = std::string(static_cast<std::size_t>(std::min(-number.exponent, kMostZeros)), '0') +
               number.digits;
  }
  const auto read = whole.whole();
  if (!read.has_value()) return std::nullopt;
  time.whole = *read;
  time.fraction = FractionOf(fraction);
  if (number.negative && time.fraction > 0) {  // -1.25 is -2 and 0.75
    constexpr std::uint64_t kOne = 1'000'000'000'000'000'000;
    --time.whole;
    time.fraction = kOne - time.fraction;
  }
  return time;
}

// Parses a date with a time of day. Its zone is absent, Z, UTC, GMT, {GMT} or an offset. Go adds
// the zone's name and a monotonic clock, which are ignored: "+0200 CEST m=+0.5".
std::optional<RecordTime> ReadDate(std::string_view text) {
  constexpr std::size_t kDay = std::string_view("2026-10-01").size();
  constexpr std::size_t kMinute = std::string_view("2026-10-01T09:00").size();
  if (text.size() < kMinute || std::string_view("Tt _").find(text[kDay]) == text.npos)
    return std::nullopt;
  std::string date(text.substr(0, text.find_first_not_of("0123456789:", kMinute)));
  std::string_view zone = text.substr(date.size());
  RecordTime time;
  // Abseil would drop the fraction of a leap second, and digits beyond nanoseconds.
  if (zone.starts_with('.') || zone.starts_with(',')) {
    const std::size_t end = std::min(zone.find_first_not_of("0123456789", 1), zone.size());
    if (end == 1) return std::nullopt;
    time.fraction = FractionOf(zone.substr(1, end - 1));
    zone.remove_prefix(end);
  }
  zone.remove_prefix(std::min(zone.find_first_not_of(' '), zone.size()));
  time.kind = zone.empty() ? RecordTime::Kind::kLocalDate : RecordTime::Kind::kDate;
  for (const std::string_view utc : {"", "UTC", "GMT", "{GMT}", "{UTC}"}) {
    if (zone == utc) zone = "Z";
  }
  date[kDay] = 'T';
  std::ranges::replace(date, '/', '-');
  if (date.size() == kMinute) date += ":00";
  date += zone[0] == '+' || zone[0] == '-' ? zone.substr(0, zone.find(' ')) : zone;
  // Parsing takes longer than checking an operation, and many operations share their second.
  thread_local std::string known;
  thread_local absl::Time second;
  if (date != known) {
    known.clear();
    if (!absl::ParseTime(absl::RFC3339_sec, date, &second, nullptr)) return std::nullopt;
    known = std::move(date);
  }
  time.whole = absl::ToUnixSeconds(second);
  return time;
}

}  // namespace

absl::StatusOr<RecordTime> ReadTime(const Datum& datum) {
  RecordTime time;
  if (datum.is_number()) {
    time.whole = datum.number;
    return time;
  }
  if (!datum.is_word()) return Expected(kForms, ShowDatum(datum));
  std::string_view text = datum.text;
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  std::optional<RecordTime> read;
  if (const auto number = ParseDecimal(text); number.has_value()) {
    if (number->rounded) {
      return absl::InvalidArgumentError(
          "the time " + std::string(text) +
          " has lost its last digits, as spreadsheets cut them: write it with all of them");
    }
    read = FromDecimal(*number);
  } else {
    read = ReadDate(text);
  }
  if (!read.has_value()) return Expected(kForms, datum.text);
  return *read;
}

absl::Status TimeKinds::Add(const RecordTime& time) {
  if (!any_) kind_ = time.kind;
  any_ = true;
  if (time.kind == kind_) return absl::OkStatus();
  const bool zones = time.kind != RecordTime::Kind::kNumber && kind_ != RecordTime::Kind::kNumber;
  return absl::InvalidArgumentError(
      zones ? "some times name their time zone, and others do not: their order is not known"
            : "some times are dates, and others numbers: their order is not known");
}

// --- Records -------------------------------------------------------------------------------------

namespace {

constexpr std::array<std::pair<std::string_view, RecordField>, 10> kFields = {
    {{"process", kProcessField},
     {"type", kTypeField},
     {"f", kFunctionField},
     {"key", kKeyField},
     {"value", kValueField},
     {"time", kTimeField},
     {"index", kIndexField},
     {"error", kErrorField},
     {"err", kErrorField},
     {"version", kVersionField}}};

absl::Status SetProcess(const Datum& datum, Record& record) {
  const bool number = datum.kind == Datum::Kind::kOther && !datum.text.empty() &&
                      (datum.text[0] == '-' || (datum.text[0] >= '0' && datum.text[0] <= '9'));
  if (number || (!datum.is_number() && !datum.is_word())) {
    return Expected("a string or a whole number", ShowDatum(datum), "/process: ");
  }
  record.process = datum.is_number() ? std::to_string(datum.number) : datum.text;
  std::string_view name = record.process;
  if (name.starts_with(':')) name.remove_prefix(1);
  record.nemesis = datum.kind == Datum::Kind::kKeyword || record.process.starts_with(':') ||
                   name.starts_with("nemesis");
  return absl::OkStatus();
}

// Sets `word` without the leading colon that Jepsen's keywords keep when written as strings.
absl::Status SetWord(const Datum& datum, std::string_view where, std::string& word) {
  if (!datum.is_word()) return Expected("a string", ShowDatum(datum), where);
  word.assign(datum.text, datum.text.starts_with(':') ? 1 : 0);
  return absl::OkStatus();
}

absl::Status SetWhole(const Datum& datum, std::string_view where, bool& has, std::int64_t& number) {
  const auto whole = datum.AsNumber();
  has = whole.has_value();
  number = whole.value_or(0);
  if (has || datum.is_nil()) return absl::OkStatus();
  return Expected("a whole number", ShowDatum(datum), where);
}

}  // namespace

bool SaysCompared(std::string_view error) {
  std::string text = LowerCase(error);
  // Remove the operation's name, which would match "compar" below.
  for (const std::string_view name : {"compare-and-set", "compare-and-swap", "compare and set",
                                      "compare and swap", "compareandset", "compareandswap"}) {
    for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name)) {
      text.erase(at, name.size());
    }
  }
  for (const std::string_view word : {"precondition", "compar", "mismatch", "errversion"}) {
    if (text.find(word) != std::string::npos) return true;
  }
  return false;
}

std::string Advice(std::string_view option, std::string_view name, std::string_view meaning) {
  std::string advice = std::string(option) + " '";
  for (const char c : name) advice += c == '\'' ? "'\\''" : std::string(1, c);
  return advice + "=" + std::string(meaning) + "'";
}

bool SaysOk(std::string_view word) {
  return IsOneOf(Words::kOk, word);
}

void Count(std::string_view what, PassedOver& passed_over) {
  const auto known = passed_over.find(what);
  if (known != passed_over.end()) {
    ++known->second;
  } else {
    passed_over.emplace(what, 1);
  }
}

RecordField RecordFieldOf(std::string_view name) {
  for (const auto& [known, field] : kFields) {
    if (SameWord(known, name)) return field;
  }
  return kOtherField;
}

std::string_view NameOfField(RecordField field) {
  return std::find_if(kFields.begin(), kFields.end(),
                      [field](const auto& known) { return known.second == field; })
      ->first;
}

absl::Status SetField(RecordField field, std::string_view name, Datum& datum, Record& record,
                      PassedOver& passed_over) {
  switch (field) {
    case kProcessField: return SetProcess(datum, record);
    case kTypeField: return SetWord(datum, "/type: ", record.type);
    case kFunctionField: return SetWord(datum, "/f: ", record.function);
    case kKeyField:
      record.has_key = !datum.is_nil();
      record.key = record.has_key ? NameOf(datum) : "";
      return absl::OkStatus();
    case kValueField:
      record.has_value = true;
      std::swap(record.value, datum);
      return absl::OkStatus();
    case kTimeField: {
      if (datum.is_nil()) return absl::OkStatus();
      const auto time = ReadTime(datum);
      if (!time.ok())
        return absl::InvalidArgumentError("/time: " + std::string(time.status().message()));
      record.has_time = true;
      record.time = *time;
      return absl::OkStatus();
    }
    case kIndexField: return SetWhole(datum, "/index: ", record.has_index, record.index);
    case kErrorField:
      record.error = datum.is_nil() ? "" : NameOf(datum);
      record.has_error = !record.error.empty();
      return absl::OkStatus();
    case kVersionField:
      // Some files use this key for a software version, so a non-integer is not an error.
      record.has_version = datum.AsNumber().has_value();
      record.version = datum.AsNumber().value_or(0);
      if (!record.has_version && !datum.is_nil()) Count("key version", passed_over);
      return absl::OkStatus();
    case kOtherField: break;
  }
  if (name == "stampede_history") {
    return absl::InvalidArgumentError("a second header: each history needs a file of its own");
  }
  ++passed_over["key " + std::string(name.substr(0, 64))];
  record.others.emplace_back(name, std::exchange(datum, {}));
  return absl::OkStatus();
}

void CompleteTransaction(unsigned& had, Record& record) {
  if ((had & kTypeField) == 0 || !record.value.is_list()) return;
  if ((had & kProcessField) != 0 && !(record.function.empty() && SameWord(record.type, "invoke")))
    return;
  const auto is_step = [](const Datum& step) {
    return step.is_list() && step.items.size() == 3 && step.items[0].is_word();
  };
  if (record.value.items.empty() || !std::ranges::all_of(record.value.items, is_step)) return;

  if (record.function.empty()) record.function = "txn";
  had |= kProcessField;
}

std::string_view MissingField(unsigned had) {
  if ((had & kProcessField) == 0) return "process";
  return (had & kTypeField) == 0 ? "type" : "";
}

absl::StatusOr<bool> RecordFromMap(Datum& map, Record& record, PassedOver& passed_over) {
  unsigned had = 0;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (!map.items[i].is_word()) continue;
    const std::string& name = map.items[i].text;
    const RecordField field = RecordFieldOf(name);
    if (auto status = SetField(field, name, map.items[i + 1], record, passed_over); !status.ok()) {
      return status;
    }
    had |= field;
  }
  CompleteTransaction(had, record);
  if (!IsOperation(had)) {
    Count(kNoOperation, passed_over);
    return false;
  }
  const std::string_view missing = MissingField(had);
  if (missing.empty()) return true;
  return absl::InvalidArgumentError("expected \"" + std::string(missing) + "\" among the keys");
}

absl::Status RecordFromList(const Datum& list, Record& record) {
  constexpr std::string_view kForm = "[PROCESS TYPE F VALUE]";
  constexpr std::array kOrder = {kProcessField, kTypeField, kFunctionField, kValueField,
                                 kErrorField};
  if (list.items.size() < 3 || list.items.size() > kOrder.size()) {
    return Expected(kForm, ShowDatum(list));
  }
  PassedOver none;
  for (std::size_t i = 0; i < list.items.size(); ++i) {
    Datum item = list.items[i];
    if (auto status = SetField(kOrder[i], "", item, record, none); !status.ok()) return status;
  }
  return absl::OkStatus();
}

// --- Packed records ------------------------------------------------------------------------------

namespace {

constexpr std::size_t kBlock = std::size_t{1} << 20;

// The bool fields of Record, which are packed into one number.
constexpr std::array kFlags = {&Record::nemesis,    &Record::has_key,  &Record::has_value,
                               &Record::has_error,  &Record::has_time, &Record::has_index,
                               &Record::has_version};

// Varint encoding: seven bits per byte.
void Put(std::uint64_t number, std::string& bytes) {
  for (; number >= 0x80; number >>= 7) bytes += static_cast<char>(number | 0x80);
  bytes += static_cast<char>(number);
}
// Zigzag encoding, which keeps small negative numbers short.
void PutSigned(std::int64_t number, std::string& bytes) {
  const auto bits = static_cast<std::uint64_t>(number);
  Put((bits << 1) ^ (number < 0 ? ~std::uint64_t{0} : 0), bytes);
}
void Put(std::string_view text, std::string& bytes) {
  Put(text.size(), bytes);
  bytes += text;
}
void Put(const Datum& datum, std::string& bytes) {
  Put(static_cast<std::uint64_t>(datum.kind) * 2 + (datum.truth ? 1 : 0), bytes);
  PutSigned(datum.number, bytes);
  Put(datum.text, bytes);
  Put(datum.items.size(), bytes);
  for (const Datum& item : datum.items) Put(item, bytes);
}

class Unpacker {
 public:
  explicit Unpacker(const char* at) : at_(at) {}

  std::uint64_t Number() {
    std::uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(*at_++);
      number |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return number;
    }
  }
  std::int64_t Signed() {
    const std::uint64_t bits = Number();
    return static_cast<std::int64_t>((bits >> 1) ^ ((bits & 1) != 0 ? ~std::uint64_t{0} : 0));
  }
  void Read(std::string& text) {
    const std::size_t size = Number();
    text.assign(at_, size);
    at_ += size;
  }
  void Read(Datum& datum) {
    const std::uint64_t kind = Number();
    datum.kind = static_cast<Datum::Kind>(kind / 2);
    datum.truth = kind % 2 != 0;
    datum.number = Signed();
    Read(datum.text);
    datum.items.resize(Number());
    for (Datum& item : datum.items) Read(item);
  }

 private:
  const char* at_;
};

}  // namespace

void PackedRecords::Add(const Record& record) {
  packed_.clear();
  std::uint64_t flags = 0;
  for (std::size_t i = 0; i < kFlags.size(); ++i) flags |= std::uint64_t{record.*kFlags[i]} << i;
  Put(flags, packed_);
  Put(static_cast<std::uint64_t>(record.doubt), packed_);
  Put(record.line, packed_);
  Put(record.call, packed_);
  for (const std::string* text : {&record.process, &record.type, &record.function, &record.key,
                                  &record.error, &record.doubted}) {
    Put(*text, packed_);
  }
  Put(record.value, packed_);
  PutSigned(record.time.whole, packed_);
  Put(record.time.fraction, packed_);
  Put(static_cast<std::uint64_t>(record.time.kind), packed_);
  PutSigned(record.index, packed_);
  PutSigned(record.version, packed_);
  if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < packed_.size()) {
    blocks_.emplace_back().reserve(std::max(kBlock, packed_.size()));
  }
  std::string& block = blocks_.back();
  places_.push_back(block.data() + block.size());
  block += packed_;
}

void PackedRecords::Read(std::size_t number, Record& record) const {
  Unpacker packed(places_[number]);
  const std::uint64_t flags = packed.Number();
  for (std::size_t i = 0; i < kFlags.size(); ++i) record.*kFlags[i] = (flags >> i & 1) != 0;
  record.doubt = static_cast<Doubt>(packed.Number());
  record.line = static_cast<std::uint32_t>(packed.Number());
  record.call = static_cast<std::uint32_t>(packed.Number());
  for (std::string* text : {&record.process, &record.type, &record.function, &record.key,
                            &record.error, &record.doubted}) {
    packed.Read(*text);
  }
  packed.Read(record.value);
  record.time.whole = packed.Signed();
  record.time.fraction = packed.Number();
  record.time.kind = static_cast<RecordTime::Kind>(packed.Number());
  record.index = packed.Signed();
  record.version = packed.Signed();
}

}  // namespace stampede
