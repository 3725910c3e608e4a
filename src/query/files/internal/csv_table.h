#pragma once

#include <memory>

#include "query/files/internal/csv_sniffer.h"
#include "query/files/internal/paths.h"
#include "query/files/table.h"

namespace helios::files {

// CSV files with the same columns, one after the other.
Result<std::shared_ptr<const Table>> OpenCsv(FileList files, const CsvOptions& options,
                                             const std::atomic<bool>* canceled);

}  // namespace helios::files
