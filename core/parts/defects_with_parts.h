// The planted defects of a protocol, and after them those of its parts: "raft.old-vote-counts".
#ifndef STAMPEDE_CORE_PARTS_DEFECTS_WITH_PARTS_H_
#define STAMPEDE_CORE_PARTS_DEFECTS_WITH_PARTS_H_

#include <deque>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/contract/defect.h"

namespace stampede::internal {

class DefectsWithParts {
 public:
  using Defects = std::span<const DefectInfo>;
  DefectsWithParts(Defects own, std::initializer_list<std::pair<std::string_view, Defects>> parts);
  DefectsWithParts(const DefectsWithParts&) = delete;
  DefectsWithParts& operator=(const DefectsWithParts&) = delete;
  ~DefectsWithParts() = default;

  Defects defects() const { return defects_; }

 private:
  std::deque<std::string> names_;
  std::vector<DefectInfo> defects_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_DEFECTS_WITH_PARTS_H_
