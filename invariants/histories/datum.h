// A value parsed from a history file, in JSON or EDN.
#ifndef STAMPEDE_HISTORIES_DATUM_H_
#define STAMPEDE_HISTORIES_DATUM_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stampede {

struct Datum {
  enum class Kind : std::uint8_t {
    kNil,
    kBool,
    kNumber,   // a 64-bit integer
    kOther,    // any other number, or a symbol, spelled out in `text`
    kKeyword,  // EDN's :word; `text` without the colon
    kText,
    kList,  // a list, vector or set
    kMap,   // `items` alternates keys and values
  };
  Kind kind = Kind::kNil;
  bool truth = false;
  std::int64_t number = 0;
  std::string text;
  std::vector<Datum> items;

  static Datum Text(std::string text) {
    Datum datum;
    datum.kind = Kind::kText;
    datum.text = std::move(text);
    return datum;
  }
  static Datum Number(std::int64_t number) {
    Datum datum;
    datum.kind = Kind::kNumber;
    datum.number = number;
    return datum;
  }
  static Datum List(std::vector<Datum> items) {
    Datum datum;
    datum.kind = Kind::kList;
    datum.items = std::move(items);
    return datum;
  }

  bool is_nil() const { return kind == Kind::kNil; }
  bool is_bool() const { return kind == Kind::kBool; }
  bool is_number() const { return kind == Kind::kNumber; }
  bool is_text() const { return kind == Kind::kText; }
  bool is_list() const { return kind == Kind::kList; }
  bool is_map() const { return kind == Kind::kMap; }
  // Whether this is a text, a keyword or a symbol.
  bool is_word() const {
    return kind == Kind::kText || kind == Kind::kKeyword || kind == Kind::kOther;
  }

  // The value as an integer. Also parses a text, because every CSV field is a text.
  std::optional<std::int64_t> AsNumber() const;
  // The value as a bool. Also parses the words "true" and "false".
  std::optional<bool> AsBool() const;

  // The map's value for `key`, ignoring case. Null if the key is missing or this is not a map.
  const Datum* Find(std::string_view key) const;

  // Resets the datum to nil and keeps its allocated memory.
  void Clear() {
    kind = Kind::kNil;
    truth = false;
    number = 0;
    text.clear();
    items.clear();
  }

  friend bool operator==(const Datum&, const Datum&) = default;
};

// Returns `*datum`, or a nil datum if the pointer is null.
const Datum& OrNil(const Datum* datum);

// Formats `datum` like JSON, except that keywords keep their colon.
std::string ShowDatum(const Datum& datum);

// Formats `datum` as JSON. Keywords and symbols become strings.
std::string DatumToJson(const Datum& datum);

// Formats `datum` as the name of a process or key: like ShowDatum, but a text has no quotes.
std::string NameOf(const Datum& datum);

// Whether `a` and `b` are equal, ignoring ASCII case.
bool SameWord(std::string_view a, std::string_view b);
std::string LowerCase(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_DATUM_H_
