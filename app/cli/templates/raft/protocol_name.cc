#include "protocol_name.h"

#include <charconv>

std::string ProtocolName::Apply(std::string_view operation) {
  constexpr std::string_view kAdd = "add ";
  if (operation.starts_with(kAdd)) {
    operation.remove_prefix(kAdd.size());
    std::int64_t by = 0;
    std::from_chars(operation.data(), operation.data() + operation.size(), by);
    sum += by;
  }
  return std::to_string(sum);
}

std::string ProtocolName::Draw(std::uint64_t bits) {
  return bits % 3 == 0 ? "get sum" : "add " + std::to_string(bits % 10);
}
