#include "query/engine/copy/file_source.h"

#include <algorithm>
#include <memory>

#include "common/sys/files.h"

namespace helios::compute {

Result<CopyReader::Source> OpenFileSource(const std::string& path) {
  // Shared by the copies of the function.
  HELIOS_TRY(const std::shared_ptr<sys::File> file, sys::File::OpenForRead(path));
  return CopyReader::Source(
      [file, offset = uint64_t{0}](std::string* data) mutable -> Result<bool> {
        const auto piece_bytes =
            static_cast<size_t>(std::min<uint64_t>(CopyReader::kBatchBytes, file->size() - offset));
        if (piece_bytes == 0) return false;
        const size_t begin = data->size();
        data->resize(begin + piece_bytes);
        HELIOS_TRY(file->ReadAt(offset, piece_bytes, data->data() + begin));
        offset += piece_bytes;
        return true;
      });
}

}  // namespace helios::compute
