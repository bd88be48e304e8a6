// A checkpoint holds a header that names the search, and then the raw bytes of the search's tables.
// Each table is preceded by its size and a checksum. The tables name states of nodes by
// the steps that first led to them, so another build can check whether it takes the same steps.
#ifndef STAMPEDE_EXPLORE_INTERNAL_CHECKPOINT_H_
#define STAMPEDE_EXPLORE_INTERNAL_CHECKPOINT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <istream>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/status/status.h"

namespace stampede::internal {

// The writer copies nothing: the added lists must outlive the use of pieces().
class CheckpointWriter {
 public:
  CheckpointWriter(std::string_view build, std::string_view search);

  template <class List>
  void Add(const List& list) {
    static_assert(std::has_unique_object_representations_v<typename List::value_type>);
    AddBytes({reinterpret_cast<const char*>(list.data()), std::span(list).size_bytes()});
  }
  std::span<const std::string_view> pieces() const { return pieces_; }

 private:
  void AddBytes(std::string_view bytes);

  std::deque<std::array<std::uint64_t, 2>> heads_;
  std::vector<std::string_view> pieces_;
};

// After the first error, Take() returns only empty lists.
class CheckpointReader {
 public:
  explicit CheckpointReader(std::istream& file);

  const std::string& build() const { return build_; }
  const std::string& search() const { return search_; }
  // Skips a list, and returns its size in bytes.
  std::uint64_t Skip();

  template <class List>
  void Take(List& list) {
    list.resize(ReadHead() / sizeof(typename List::value_type));
    ReadBytes({reinterpret_cast<char*>(list.data()), std::span(list).size_bytes()});
    if (!status_.ok()) list.clear();
  }
  // Marks the checkpoint as damaged unless `holds`. Returns whether no error has occurred so far.
  bool Expect(bool holds);
  // The same for what an intact checkpoint has only if this build takes the steps of its writer.
  bool ExpectSameSteps(bool holds);
  const absl::Status& status() const { return status_; }

 private:
  std::uint64_t ReadHead();
  void ReadBytes(std::span<char> bytes);

  std::istream& file_;
  std::uint64_t file_size_ = 0;
  std::array<std::uint64_t, 2> head_{};
  absl::Status status_;
  std::string build_;
  std::string search_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_CHECKPOINT_H_
