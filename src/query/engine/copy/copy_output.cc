#include "query/engine/copy/copy_output.h"

namespace helios::compute {
namespace {

constexpr size_t kFilePieceBytes = 256 << 10;

}  // namespace

Result<std::unique_ptr<CopyOutput>> CopyOutput::Open(const std::string& path, bool is_binary,
                                                     size_t column_count, ResultSink& sink) {
  std::unique_ptr<CopyOutput> output(new CopyOutput(sink));
  if (path.empty()) {
    HELIOS_TRY(sink.OnCopyOut({is_binary, static_cast<int16_t>(column_count)}));
  } else {
    HELIOS_TRY(output->file_, sys::ExportFile::Open(path));
  }
  return output;
}

Status CopyOutput::Append(std::string_view bytes) {
  if (file_ == nullptr) return sink_.OnCopyData(bytes);
  pending_.append(bytes);
  if (pending_.size() < kFilePieceBytes) return Status::Ok();
  HELIOS_TRY(file_->Append(pending_));
  pending_.clear();
  return Status::Ok();
}

Status CopyOutput::Finish() {
  if (file_ == nullptr) return sink_.OnCopyOutDone();
  HELIOS_TRY(file_->Append(pending_));
  return file_->Close();
}

}  // namespace helios::compute
