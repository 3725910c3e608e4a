// Rows of tables whose shards move (docs/adr/0070-rows-move-by-writes.md). The router takes each
// write to the new group. So all that belongs to a row must be written, or it would stay behind.
#include "common/base/check.h"
#include "query/exec/internal/write/table_writer.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

// Reads the columns that the statement has in stored form.
Status TableWriter::UpdateWhole(Chunk old_rows, const std::vector<std::string>& keys,
                                Chunk new_rows, const StoredColumns& stored) {
  std::vector<std::string> found = keys;
  Chunk whole;
  HELIOS_TRY(FetchNewest(&found, &whole));
  HELIOS_CHECK(found.size() == keys.size());  // They are locked.
  for (const uint32_t column : stored.old_rows) old_rows.column(column) = whole.column(column);
  for (const uint32_t column : stored.new_rows) new_rows.column(column) = whole.column(column);
  return TableWriter::Update(old_rows, keys, new_rows);
}

Status TableWriter::WriteAnew(const Chunk& rows, const std::vector<std::string>& keys,
                              const Vector& writers) {
  for (const std::unique_ptr<IndexEncoder>& index : indexes_) {
    IndexEncoder::Entries entries;
    HELIOS_TRY(index->Encode(rows, &entries));
    for (size_t row = 0; row < keys.size(); ++row) {
      if (entries.Has(row)) HELIOS_TRY(PutEntries(*index, entries, row, keys[row]));
    }
  }
  HELIOS_TRY(outside_.BeginUpdate(rows, keys, rows, {}));
  for (size_t row = 0; row < keys.size(); ++row) {
    encoder_.set_writer(writers.At<uint32_t>(row));
    HELIOS_TRY(PutRow(rows, row, keys[row]));
  }
  encoder_.set_writer(hidb::XidOf(query_.context.txn));
  return Status::Ok();
}

}  // namespace helios::exec
