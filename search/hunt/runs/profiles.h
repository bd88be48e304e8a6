// Profile files say which faults a hunt may draw, which faults every run has, and how long messages
// take. docs/profiles.md describes the format.
#ifndef STAMPEDE_HUNT_RUNS_PROFILES_H_
#define STAMPEDE_HUNT_RUNS_PROFILES_H_

#include <span>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/sim/faults/profile.h"

namespace stampede {

// A built-in profile, from the folder hunt/profiles.
struct ShippedProfile {
  std::string_view name;
  std::string_view text;
};
std::span<const ShippedProfile> ShippedProfiles();

struct ProfileFile {
  std::string title;
  Profile profile;
};

// Errors name the place as a JSON pointer, and what was expected there.
absl::StatusOr<ProfileFile> ParseProfile(std::string_view text);

// Loads a built-in profile by name or a file by path. An unknown name gets suggestions.
absl::StatusOr<ProfileFile> FindProfile(const std::string& name_or_path);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_PROFILES_H_
