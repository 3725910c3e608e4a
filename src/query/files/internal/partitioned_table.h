#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/files/table.h"

namespace helios::files {

// Adds the columns that the directories of a table's files have in their names, as Hive and Spark
// write them: "year=2024/month=05/a.parquet". The table stays as it is when there are none.
//
// `paths`: of the table's files, by number. Names that are in all of them count, unless the files
// have such a column themselves.
Result<std::shared_ptr<const Table>> AddPathColumns(std::shared_ptr<const Table> table,
                                                    const std::vector<std::string>& paths);

}  // namespace helios::files
