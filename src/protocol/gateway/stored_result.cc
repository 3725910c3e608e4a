#include "protocol/gateway/stored_result.h"

#include "protocol/gateway/internal/page_builder.h"

namespace helios::protocol::gateway {

Result<Page> StoredResult::ReadPage(size_t index) const {
  const PageInfo& page = pages_[index];
  if (file_ == nullptr) {
    return DecodePage(columns_, page.row_count,
                      std::string_view(bytes_).substr(page.file_offset, page.byte_count));
  }
  std::string bytes;
  {
    const std::lock_guard lock(file_mutex_);
    HELIOS_TRY(file_->Read(page.file_offset, page.byte_count, &bytes));
  }
  return DecodePage(columns_, page.row_count, bytes);
}

}  // namespace helios::protocol::gateway
