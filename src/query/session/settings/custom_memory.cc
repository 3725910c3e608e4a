// The memory of settings that users make up ("myapp.user"): nothing else bounds their number or
// size.
#include <algorithm>

#include "query/session/settings/settings.h"

namespace helios::compute {

Status Settings::MakeRoom(size_t value_bytes) {
  constexpr size_t kStepBytes = size_t{1} << 20;  // Most sessions never have as much.
  std::optional<MemoryReservation>& memory = seldom_->memory;
  // Inside a transaction, the log has the value too.
  seldom_->uncounted_bytes += 2 * value_bytes;
  if (!memory.has_value() || seldom_->uncounted_bytes < kStepBytes) return Status::Ok();
  size_t bytes = 2 * value_bytes;
  for (const auto& [name, value] : custom_) bytes += value.size();
  for (const Change& change : log_) {
    if (change.before.has_value()) bytes += change.before->size();
    if (change.after.has_value()) bytes += change.after->size();
  }
  HELIOS_TRY(memory->Resize(bytes));
  seldom_->uncounted_bytes = 0;
  return Status::Ok();
}

void Settings::CountCustom() {
  if (!seldom_->memory.has_value() || seldom_->memory->bytes() == 0) return;
  size_t bytes = 0;
  for (const auto& [name, value] : custom_) bytes += value.size();
  // What there is had room before.
  static_cast<void>(seldom_->memory->Resize(std::min(bytes, seldom_->memory->bytes())).ok());
}

}  // namespace helios::compute
