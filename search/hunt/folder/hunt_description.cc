#include "stampede/hunt/folder/hunt_description.h"

#include <array>
#include <cstring>
#include <elf.h>
#include <link.h>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "stampede/core/hash.h"
#include "stampede/hunt/files/files.h"

namespace stampede {

std::string DifferenceOf(const HuntDescription& there, const HuntDescription& here) {
  const auto shard = [](const std::optional<Shard>& value) {
    return value.has_value() ? std::to_string(value->index) + "/" + std::to_string(value->count)
                             : "none";
  };
  const std::array<std::string, 3> facts[] = {
      {"the protocol", there.protocol, here.protocol},
      {"the set of run options", there.options, here.options},
      {"the hunt seed", std::to_string(there.hunt_seed), std::to_string(here.hunt_seed)},
      {"--runs", ShowRange(there.runs), ShowRange(here.runs)},
      {"the shard", shard(there.shard), shard(here.shard)},
      {"--repeat-every", std::to_string(there.repeat_every), std::to_string(here.repeat_every)}};
  for (const auto& [what, a, b] : facts) {
    if (a == b) continue;
    return what + " is " + (a.empty() ? "the default" : a) + " there and " +
           (b.empty() ? "the default" : b) + " here";
  }
  return "";
}

namespace {

// The build id that the linker gave to a loaded object; "" if it has none.
std::string LinkerId(const dl_phdr_info& object) {
  for (int i = 0; i < object.dlpi_phnum; ++i) {
    const auto& header = object.dlpi_phdr[i];
    if (header.p_type != PT_NOTE) continue;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader says where it put the object
    const auto* at = reinterpret_cast<const char*>(object.dlpi_addr + header.p_vaddr);
    const auto* const end = at + header.p_memsz;
    const auto padded = [](std::size_t size) { return (size + 3) / 4 * 4; };
    while (at + sizeof(ElfW(Nhdr)) <= end) {
      ElfW(Nhdr) note;
      std::memcpy(&note, at, sizeof(note));
      const auto* const name = at + sizeof(note);
      const auto* const value = name + padded(note.n_namesz);
      if (note.n_type == NT_GNU_BUILD_ID && note.n_namesz == 4 &&
          std::memcmp(name, "GNU", 4) == 0) {
        return absl::BytesToHexString({value, note.n_descsz});
      }
      at = value + padded(note.n_descsz);
    }
  }
  return "";
}

// Stands in for the build id of a file that was linked without one.
std::string HashOfFile(const std::string& path) {
  std::uint64_t hash = 0;
  if (const auto bytes = ReadBytes(path); bytes.ok()) {
    for (const char byte : *bytes) hash = Mix(hash, static_cast<unsigned char>(byte));
  }
  return "program-" + std::to_string(hash);
}

int AddId(dl_phdr_info* object, std::size_t, void* ids) {
  // The loader gives the program itself an empty name.
  const std::string path = object->dlpi_name == nullptr ? "" : object->dlpi_name;
  // Skip system libraries: another libc makes the same runs.
  if (path.starts_with("/lib") || path.starts_with("/usr/lib") || path.starts_with("linux-vdso")) {
    return 0;
  }
  std::string id = LinkerId(*object);
  if (id.empty()) id = HashOfFile(path.empty() ? "/proc/self/exe" : path);
  std::string& text = *static_cast<std::string*>(ids);
  text += (text.empty() ? "" : "+") + id;
  return 0;
}

}  // namespace

std::string BuildId() {
  std::string ids;
  dl_iterate_phdr(AddId, &ids);
  return ids;
}

}  // namespace stampede
