// How a protocol describes its planted defects.
#ifndef STAMPEDE_CORE_CONTRACT_DEFECT_H_
#define STAMPEDE_CORE_CONTRACT_DEFECT_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

#include "stampede/core/enum_names.h"
#include "stampede/core/hash.h"

namespace stampede {

struct DefectInfo {
  std::string_view name;         // stable: used in options and files
  int number = 0;                // number in the protocol's catalogue of mutants; 0 if not listed
  std::string_view what = {};    // the wrong decision, one sentence
  std::string_view source = {};  // where the defect was seen, or why it is worth planting
  // The invariant that should detect the defect first. Empty for a harmless change, which is
  // planted to confirm that no check reports it.
  std::string_view invariant = {};
  // Of a change that is harmless to clients, but that an invariant reports all the same: which one.
  std::string_view seen_by = {};
};

// Several planted defects at once, as in `--defect a,b`. A protocol of pure steps opts in by giving
// the field `defect` of its Config this type.
template <class Defect>  // not NamedEnum: a protocol's own EnumNames is not usable inside its
                         // struct
class DefectSet {
 public:
  static std::span<const std::string_view> DefectNames() {
    static constexpr auto kNames = EnumNames(Defect{});  // the first is "none"
    static_assert(kNames.size() <= 64, "a DefectSet holds at most 63 defects");
    return kNames;
  }

  bool Has(Defect defect) const { return (bits_ >> static_cast<unsigned>(defect) & 1) != 0; }

  friend bool operator==(const DefectSet&, const DefectSet&) = default;
  void AddTo(Hasher& hasher) const { hasher.Add(bits_); }
  std::string ToString() const {
    std::string text;
    for (std::size_t i = 1; i < DefectNames().size(); ++i) {
      if (Has(static_cast<Defect>(i)))
        text.append(text.empty() ? "" : ",").append(DefectNames()[i]);
    }
    return text.empty() ? std::string(DefectNames()[0]) : text;
  }
  template <class ValueReader>
  void ReadData(ValueReader& in) {
    in.NameList(DefectNames(), bits_);
    bits_ &= ~std::uint64_t{1};
  }

 private:
  std::uint64_t bits_ = 0;
};

namespace internal {

template <class Field>
struct DefectEnum {
  using Type = Field;
};
template <class Defect>
struct DefectEnum<DefectSet<Defect>> {
  using Type = Defect;
};
// The enum behind the field `defect` of a Config.
template <class Config>
using DefectEnumOf = typename DefectEnum<std::remove_cvref_t<decltype(Config::defect)>>::Type;

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_DEFECT_H_
