#include "stampede/kernel/allowed_exits.h"

namespace stampede::kernel {

// The bytes must agree, or a complaint that is appended to the same file would pass for the rest.
void AllowedExits::NoteWrite(LocalTime now, std::uint64_t inode, std::int64_t offset,
                             std::string_view bytes, std::size_t written) {
  if (written < bytes.size()) {
    rest_ = {now, inode, offset + static_cast<std::int64_t>(written),
             std::string(bytes.substr(written))};
    return;
  }
  if (!rest_.has_value() || rest_->inode != inode) return;
  const std::int64_t before = rest_->offset - offset;
  if (before < 0 || before >= std::ssize(bytes)) return;
  bytes = bytes.substr(static_cast<std::size_t>(before), rest_->bytes.size());
  if (rest_->bytes.starts_with(bytes)) rest_.reset();
}

void AllowedExits::NoteLookAtDisk(LocalTime now, bool is_full) {
  seen_full_at_ = is_full ? std::optional(now) : std::nullopt;
}

bool AllowedExits::AllowAt(LocalTime now) const {
  constexpr Duration kTimeToStop = Seconds(1);
  return has_failed_call_ || (rest_.has_value() && now - rest_->at <= kTimeToStop) ||
         (seen_full_at_.has_value() && now - *seen_full_at_ <= kTimeToStop);
}

}  // namespace stampede::kernel
