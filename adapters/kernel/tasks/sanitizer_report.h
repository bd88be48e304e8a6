// SanitizerReport: finds the first report of a sanitizer or of Go's race detector in what the
// threads of a node write. Most of these go on after a report, so no exit would show it.
#ifndef STAMPEDE_KERNEL_TASKS_SANITIZER_REPORT_H_
#define STAMPEDE_KERNEL_TASKS_SANITIZER_REPORT_H_

#include <string>
#include <string_view>
#include <vector>

#include "stampede/kernel/tasks/task.h"

namespace stampede::kernel {

class SanitizerReport {
 public:
  void Take(Thread& writer, std::string_view bytes);

  bool has_begun() const { return !claim_.empty(); }
  bool is_whole() const { return is_whole_; }
  // "ThreadSanitizer reports nothing: data race"
  const std::string& claim() const { return claim_; }
  const std::vector<std::string>& lines() const { return lines_; }

 private:
  void TakeLine(int writer, const std::string& line);

  std::string claim_;
  std::vector<std::string> lines_;
  int writer_ = 0;
  bool is_whole_ = false;
};

// Some programs colour their output whenever it goes to a device.
std::string WithoutColours(std::string line);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_SANITIZER_REPORT_H_
