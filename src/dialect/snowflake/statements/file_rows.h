// Reads the rows of a staged file.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/file_format.h"
#include "dialect/snowflake/statements/stage_store.h"
#include "protocol/gateway/query_run.h"
#include "query/files/table.h"
#include "query/files/text_source.h"

namespace helios::protocol::snowflake {

// Thread safety: none. Lifetime: the format outlives it.
class FileRows {
 public:
  virtual ~FileRows() = default;

  // Of Parquet its columns, with jsonb for all that is nested. JSON has one, of jsonb. CSV has
  // those of its header if that is parsed, and else none, though its rows have any number of texts.
  const std::vector<files::Column>& columns() const { return columns_; }
  // Replaces the row by the next one. False: there is none. The errors are of class 22, or XX001.
  virtual Result<bool> Next(gateway::QueryRun::TextRow* row) = 0;
  // Where the last row began, from 1. Of Parquet and JSON, its number.
  size_t line() const { return line_; }

 protected:
  std::vector<files::Column> columns_;
  size_t line_ = 0;
};

// Of CSV or JSON. A row may have 16 MiB.
Result<std::unique_ptr<FileRows>> ReadTextRows(std::unique_ptr<files::TextSource> text,
                                               const FileFormat& format);
// `text_format`: how values of Parquet become texts. Errors may name the file's path on disk.
Result<std::unique_ptr<FileRows>> OpenRows(const StagedFile& file, const FileFormat& format,
                                           const TextFormat& text_format);
// Names the file in an error as its client does.
Status InFile(const StagedFile& file, Status error);

}  // namespace helios::protocol::snowflake
