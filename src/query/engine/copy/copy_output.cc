#include "query/engine/copy/copy_output.h"

namespace helios::compute {

Result<std::unique_ptr<CopyOutput>> CopyOutput::Open(const files::FilePath& path,
                                                     MemoryTracker* memory, bool is_binary,
                                                     size_t column_count, ResultSink& sink) {
  std::unique_ptr<CopyOutput> output(new CopyOutput(sink));
  if (path.text.empty()) {
    HELIOS_TRY(sink.OnCopyOut({is_binary, static_cast<int16_t>(column_count)}));
  } else {
    HELIOS_TRY(output->file_, files::OutputFile::Open(path, memory));
  }
  return output;
}

Status CopyOutput::Append(std::string_view bytes) {
  return file_ == nullptr ? sink_.OnCopyData(bytes) : file_->Append(bytes);
}

Status CopyOutput::Finish() { return file_ == nullptr ? sink_.OnCopyOutDone() : file_->Finish(); }

}  // namespace helios::compute
