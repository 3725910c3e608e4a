#include "query/engine/foreign/file_rows.h"

#include <string>
#include <utility>
#include <vector>

#include "common/catalog/foreign_data.h"
#include "query/ddl/foreign_data/foreign_options.h"
#include "query/engine/copy/copy_reader.h"
#include "query/engine/copy/file_source.h"

namespace helios::compute {

namespace {

class FileStream : public exec::SystemTableStream {
 public:
  FileStream(SessionState& state, const sql::plan::ForeignScanNode& node, CopyReader::Source file,
             CopyOptions options, std::vector<CopyColumn> columns)
      : state_(state),
        node_(node),
        format_(state.settings().text_format()),
        reader_(node.definition.name, std::move(options), std::move(columns), format_,
                std::move(file)) {}

  Status Next(Chunk* out) override {
    *out = Chunk();
    Chunk all;
    for (size_t i = 0; i < node_.file_layout->columns.size(); ++i) {
      all.AddColumn(
          Vector(node_.definition.columns[i].type, node_.file_layout->columns[i].physical));
    }
    HELIOS_TRY(const size_t count, reader_.Read(&all, kVectorRowsMax));
    if (count == 0 && reader_.advice().has_value()) {
      state_.SendNotice(Notice::Severity::kWarning, "01000", reader_.advice()->message,
                        reader_.advice()->hint);
    }
    for (const uint32_t column : node_.columns) out->AddColumn(all.column(column));
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  SessionState& state_;
  const sql::plan::ForeignScanNode& node_;
  const TextFormat format_;
  CopyReader reader_;
};

}  // namespace

Result<std::unique_ptr<exec::SystemTableStream>> OpenFileRows(
    SessionCatalog& catalog, const sql::plan::ForeignScanNode& node) {
  const catalog::Table& table = *node.file_table;
  HELIOS_TRY(CopyOptions options, ReadFileOptions(table.foreign_options));
  // Not the client's: the table is the same for all who read it.
  if (options.charset == nullptr || options.form == CopyForm::kBinary)
    options.charset = Charset::Find("UTF8");
  std::vector<CopyColumn> columns;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    const auto is_on = [&column](std::string_view name) {
      return catalog::IsOn(catalog::FindOption(column.foreign_options, name), false);
    };
    columns.push_back({column.name, node.definition.columns[columns.size()].type, columns.size(),
                       is_on("force_null"), is_on("force_not_null")});
    if (options.form != CopyForm::kCsv &&
        (columns.back().force_null || columns.back().force_not_null)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("force_null and force_not_null are available only in CSV mode");
    }
  }
  const std::string path(catalog::FindOption(table.foreign_options, "filename").value_or(""));
  HELIOS_TRY(CopyReader::Source file, OpenFileSource(path));
  catalog.Lookup();  // For the session's text format.
  return std::unique_ptr<exec::SystemTableStream>(std::make_unique<FileStream>(
      catalog.state(), node, std::move(file), std::move(options), std::move(columns)));
}

}  // namespace helios::compute
