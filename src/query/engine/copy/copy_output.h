#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/export_file.h"
#include "query/session/session.h"

namespace helios::compute {

// Where the bytes of COPY TO go: to the client, or into a file of the server.
//
// Thread safety: none. Lifetime: shorter than the sink's.
class CopyOutput {
 public:
  // `path` empty: to the client.
  static Result<std::unique_ptr<CopyOutput>> Open(const std::string& path, bool is_binary,
                                                  size_t column_count, ResultSink& sink);

  Status Append(std::string_view bytes);
  Status Finish();

 private:
  explicit CopyOutput(ResultSink& sink) : sink_(sink) {}

  ResultSink& sink_;
  std::unique_ptr<sys::ExportFile> file_;  // Null: to the client.
  std::string pending_;                    // What is written to the file next.
};

}  // namespace helios::compute
