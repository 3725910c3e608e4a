#include "cdc/publisher/internal/value_writer.h"

#include <algorithm>
#include <utility>

#include "common/types/io.h"

namespace helios::publisher {

void ValueWriter::Refresh() {
  std::shared_ptr<const catalog::Snapshot> newest = context_.catalog();
  if (lookup_ != nullptr && &lookup_->snapshot() == newest.get()) return;
  lookup_ = std::make_unique<catalog::CatalogTypeLookup>(std::move(newest), context_.search_path);
  format_.lookup = lookup_.get();
}

Result<std::string> ValueWriter::Text(const Value& value) const {
  return FormatTextValue(value, format_);
}

Result<std::string> ValueWriter::Binary(const Value& value) const {
  std::string bytes;
  HELIOS_TRY(FormatBinary(value.ToConstant(), 0, format_, &bytes));
  return bytes;
}

std::string ValueWriter::TypeName(SqlType type) const { return FormatType(type, lookup_.get()); }

std::string ValueWriter::Time(int64_t time_us) const {
  Result<std::string> text = Text(Value::Fixed({type_oid::kTimestamptz}, time_us));
  return text.ok() ? std::move(*text) : std::string();
}

bool IsNumberType(Oid type) {
  switch (type) {
    case type_oid::kInt2:
    case type_oid::kInt4:
    case type_oid::kInt8:
    case type_oid::kOid:
    case type_oid::kFloat4:
    case type_oid::kFloat8:
    case type_oid::kNumeric:
      return true;
    default:
      return false;
  }
}

bool IsUnchanged(const compute::Change& change, size_t position) {
  return std::ranges::find(change.unchanged, position) != change.unchanged.end();
}

bool NeedsOldRow(const compute::Change& change) {
  if (change.old_row.empty()) return false;
  if (change.kind == compute::Change::Kind::kDelete || change.changes_identity ||
      change.table->replica_identity == 'f') {
    return true;
  }
  return std::ranges::any_of(change.unchanged, [&change](uint32_t position) {
    return change.table->columns[position].is_identity;
  });
}

}  // namespace helios::publisher
