#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "query/files/output_file.h"
#include "query/session/session.h"

namespace helios::compute {

// Where the bytes of COPY TO go: to the client, or into a file.
//
// Thread safety: none. Lifetime: shorter than the sink's.
class CopyOutput {
 public:
  // `path` empty: to the client.
  static Result<std::unique_ptr<CopyOutput>> Open(const files::FilePath& path,
                                                  MemoryTracker* memory, bool is_binary,
                                                  size_t column_count, ResultSink& sink);

  Status Append(std::string_view bytes);
  Status Finish();

 private:
  explicit CopyOutput(ResultSink& sink) : sink_(sink) {}

  ResultSink& sink_;
  std::unique_ptr<files::OutputFile> file_;  // Null: to the client.
};

}  // namespace helios::compute
