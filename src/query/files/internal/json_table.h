#pragma once

#include <atomic>
#include <memory>

#include "query/files/internal/options.h"
#include "query/files/internal/paths.h"
#include "query/files/table.h"

namespace helios::files {

// Objects are rows, and their keys are columns. Other values make one column, "json". A sample
// from the first files decides. `canceled` may be null.
Result<std::shared_ptr<const Table>> OpenJson(FileList files, const CsvOptions& options,
                                              const std::atomic<bool>* canceled);

}  // namespace helios::files
