#pragma once

#include "query/engine/statements/handlers.h"
#include "query/files/parquet_writer.h"
#include "query/session/queries/query_runner.h"

namespace helios::compute {

// Whether COPY is about a Parquet file: by the option FORMAT, or else by the ending of its name.
bool IsParquetCopy(const ast::CopyStatement& statement);

// COPY table FROM 'a.parquet'. The file's columns go to those of the same names. The caller has
// checked that the role may read files.
Status CopyFromParquet(QueryRunner& runner, const ast::CopyStatement& statement,
                       const files::FilePath& path, UtilityResult* result);

// The options of COPY … TO: COMPRESSION and ROW_GROUP_SIZE.
Result<files::ParquetOptions> ReadParquetOptions(const ast::CopyStatement& statement);
// Writes the rows of a plan, whose locks are held. The caller has checked that the role may write
// files.
Status CopyToParquet(QueryRunner& runner, const files::FilePath& path,
                     const QueryRunner::PlanPtr& plan, const files::ParquetOptions& options,
                     ResultSink& sink, UtilityResult* result);

}  // namespace helios::compute
