#include "stampede/replay/internal/json_difference.h"

#include <functional>

#include "stampede/core/text/json.h"

namespace stampede {
namespace {

// Gets each leaf that differs, until it returns false. `path` is a list of keys and indices. A null
// pointer means that the value is absent.
using DifferenceVisitor = std::function<bool(const Json& path, const Json* a, const Json* b)>;

// Each function returns false once the visitor has.
class Comparison {
 public:
  explicit Comparison(DifferenceVisitor visit) : visit_(std::move(visit)) {}

  // REQUIRES: the values differ.
  bool Compare(const Json* a, const Json* b) {
    if (a != nullptr && b != nullptr) {
      if (a->is_object() && b->is_object()) return CompareObjects(*a, *b);
      if (a->is_array() && b->is_array()) return CompareLists(*a, *b);
    }
    return visit_(path_, a, b);
  }

 private:
  bool CompareObjects(const Json& a, const Json& b) {
    for (const auto& [key, value] : a.items()) {
      const auto other = b.find(key);
      if (!CompareAt(key, &value, other == b.end() ? nullptr : &*other)) return false;
    }
    for (const auto& [key, value] : b.items()) {
      if (!a.contains(key) && !CompareAt(key, nullptr, &value)) return false;
    }
    return true;
  }

  bool CompareLists(const Json& a, const Json& b) {
    for (std::size_t i = 0; i < a.size(); ++i) {
      if (!CompareAt(i, &a[i], i < b.size() ? &b[i] : nullptr)) return false;
    }
    for (std::size_t i = a.size(); i < b.size(); ++i) {
      if (!CompareAt(i, nullptr, &b[i])) return false;
    }
    return true;
  }

  template <class KeyOrIndex>
  bool CompareAt(const KeyOrIndex& step, const Json* a, const Json* b) {
    if (a != nullptr && b != nullptr && *a == *b) return true;
    path_.push_back(step);
    const bool goes_on = Compare(a, b);
    path_.erase(path_.size() - 1);
    return goes_on;
  }

  const DifferenceVisitor visit_;
  Json path_ = Json::array();
};

// "/effects/0/delay".
std::string TextOfPath(const Json& path) {
  std::string text;
  for (const Json& step : path) {
    text += "/" + (step.is_string() ? step.get<std::string>() : JsonLine(step));
  }
  return text;
}

std::string TextOfLeaf(const Json* json, std::size_t width) {
  if (json == nullptr) return "nothing";
  std::string text = JsonLine(*json);
  return text.size() > width ? text.substr(0, width - 3) + "..." : text;
}

}  // namespace

std::vector<FieldDifference> FieldDifferences(const Json& a, const Json& b, std::size_t most,
                                              std::size_t width) {
  std::vector<FieldDifference> fields;
  if (most == 0 || a == b) return fields;
  Comparison([&](const Json& path, const Json* first, const Json* second) {
    fields.push_back({TextOfPath(path), TextOfLeaf(first, width), TextOfLeaf(second, width)});
    return fields.size() < most;
  }).Compare(&a, &b);
  return fields;
}

std::vector<std::string> JsonDifferences(const Json& a, std::string_view a_name, const Json& b,
                                         std::string_view b_name, std::size_t most) {
  std::vector<std::string> lines;
  for (const FieldDifference& field : FieldDifferences(a, b, most)) {
    lines.push_back(field.field + ": " + std::string(a_name) + " " + field.first + ", " +
                    std::string(b_name) + " " + field.second);
  }
  return lines;
}

}  // namespace stampede
