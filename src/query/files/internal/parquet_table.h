#pragma once

#include <memory>

#include "query/files/internal/paths.h"
#include "query/files/table.h"

namespace helios::files {

// Parquet files one after the other. They have the columns of the first one, in any order; what
// they have besides is left out.
Result<std::shared_ptr<const Table>> OpenParquet(FileList files);

}  // namespace helios::files
