#include "stampede/cli/internal/standard_output.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

#include "absl/cleanup/cleanup.h"
#include "stampede/cli/internal/log.h"
#include "stampede/cli/internal/text.h"
#include "stampede/core/process/folders.h"

namespace stampede {

// Files are written by children too, and are renamed into place: neither works with a pipe.
int WithFileAsOutput(std::string& path, const std::function<int()>& work) {
  const auto made = internal::MakeTemporaryFolder();
  if (!made.ok()) return RefuseInput(made.status());
  const std::string& folder = *made;
  path = folder + "/output";
  std::ostringstream said;
  std::streambuf* const before = std::cout.rdbuf(said.rdbuf());
  const auto restore = absl::MakeCleanup([&] {
    std::cout.rdbuf(before);
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  });
  const int exit_code = work();
  std::cout.rdbuf(before);
  std::cerr << Printable(Replaced(said.str(), {{path, "standard output"}}), false);
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) std::cout << line + "\n";
  return exit_code;
}

}  // namespace stampede
