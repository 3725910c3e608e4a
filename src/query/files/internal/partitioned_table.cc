#include "query/files/internal/partitioned_table.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

#include "common/types/compare.h"
#include "common/types/io.h"
#include "query/files/internal/value_kind.h"

namespace helios::files {
namespace {

using Pair = std::pair<std::string, std::string>;

// Characters that a directory's name cannot have stand there as %2F.
std::string Decoded(std::string_view text) {
  std::string result;
  for (size_t at = 0; at < text.size(); ++at) {
    uint8_t byte = 0;
    const char* const digits = text.data() + at + 1;
    const bool is_escape = text[at] == '%' && at + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    result.push_back(is_escape ? static_cast<char>(byte) : text[at]);
    if (is_escape) at += 2;
  }
  return result;
}

// The names and values in the directories of a path.
std::vector<Pair> PairsOf(std::string_view path) {
  std::vector<Pair> pairs;
  for (size_t end = path.find('/'); end != path.npos; end = path.find('/')) {
    const std::string_view part = path.substr(0, end);
    const size_t equal = part.find('=');
    if (equal != part.npos && equal > 0) {
      pairs.emplace_back(Decoded(part.substr(0, equal)), Decoded(part.substr(equal + 1)));
    }
    path.remove_prefix(end + 1);
  }
  return pairs;
}

// Directories sort by name, so months and days have two digits: 05 is the number 5.
ValueKind KindOfPart(std::string_view text) {
  return KindOf(text.size() == 2 && text[0] == '0' ? text.substr(1) : text);
}

struct PathColumn {
  std::string name;
  SqlType type{type_oid::kText};
  std::vector<Value> values;  // By file.
};

Result<PathColumn> MakeColumn(const std::string& name,
                              const std::vector<std::optional<std::string>>& texts) {
  ValueKind kind = ValueKind::kNone;
  for (const auto& text : texts) {
    if (text.has_value()) kind = Merge(kind, KindOfPart(*text));
  }
  PathColumn column{.name = name};
  if (kind == ValueKind::kInteger || kind == ValueKind::kDate || kind == ValueKind::kTimestamp) {
    column.type = TypeOf(kind);
  }
  for (const auto& text : texts) {
    column.values.push_back(Value::Null(column.type));
    if (!text.has_value()) continue;
    HELIOS_TRY(column.values.back(), ParseTextValue(column.type, *text, TextFormat()));
  }
  return column;
}

// The columns that all paths have.
Result<std::vector<PathColumn>> FindColumns(const Table& table,
                                            const std::vector<std::string>& paths) {
  constexpr std::string_view kNull = "__HIVE_DEFAULT_PARTITION__";
  std::vector<std::vector<Pair>> pairs;
  for (const std::string& path : paths) pairs.push_back(PairsOf(path));
  std::vector<PathColumn> columns;
  for (const auto& [name, unused] : pairs[0]) {
    const auto is_known = [&](const auto& column) { return column.name == name; };
    if (std::ranges::any_of(table.columns(), is_known)) continue;
    if (std::ranges::any_of(columns, is_known)) continue;
    std::vector<std::optional<std::string>> texts;
    for (const std::vector<Pair>& own : pairs) {
      const auto found = std::ranges::find(own, name, &Pair::first);
      if (found == own.end()) break;
      texts.push_back(found->second == kNull ? std::nullopt : std::optional(found->second));
    }
    if (texts.size() < paths.size()) continue;
    HELIOS_TRY(PathColumn column, MakeColumn(name, texts));
    columns.push_back(std::move(column));
  }
  return columns;
}

class PartitionedTable : public Table {
 public:
  PartitionedTable(std::shared_ptr<const Table> table, std::vector<PathColumn> added)
      : table_(std::move(table)), added_(std::move(added)) {
    name_ = table_->name();
    columns_ = table_->columns();
    row_count_ = table_->row_count();
    advice_ = table_->advice();
    for (const PathColumn& column : added_) columns_.push_back({column.name, column.type, true});
  }

  Result<std::unique_ptr<Scan>> Open(const ScanOptions& options) const override;
  bool IsCurrent() const override { return table_->IsCurrent(); }

  // Null for a column of the files.
  const PathColumn* Added(uint32_t column) const {
    const size_t own_count = table_->columns().size();
    return column < own_count ? nullptr : &added_[column - own_count];
  }

 private:
  const std::shared_ptr<const Table> table_;
  const std::vector<PathColumn> added_;
};

class PartitionedRows : public Rows {
 public:
  PartitionedRows(std::unique_ptr<Rows> rows, const std::vector<const PathColumn*>& columns)
      : rows_(std::move(rows)), columns_(columns) {}

  size_t file() const override { return rows_->file(); }

  Status Next(Chunk* out) override {
    Chunk own;
    HELIOS_TRY(rows_->Next(&own));
    *out = Chunk();
    size_t next = 0;
    for (const PathColumn* const column : columns_) {
      if (own.row_count() == 0) break;
      out->AddColumn(column == nullptr ? std::move(own.column(next++))
                                       : column->values[file()].ToConstant());
    }
    out->SetRowCount(own.row_count());
    return Status::Ok();
  }

 private:
  const std::unique_ptr<Rows> rows_;
  const std::vector<const PathColumn*>& columns_;  // Of the scan.
};

class PartitionedScan : public Scan {
 public:
  PartitionedScan(std::unique_ptr<Scan> scan, std::vector<const PathColumn*> columns)
      : scan_(std::move(scan)), columns_(std::move(columns)) {}

  Result<std::unique_ptr<Rows>> NextPart() override {
    HELIOS_TRY(std::unique_ptr<Rows> rows, scan_->NextPart());
    if (rows == nullptr) return rows;
    return std::make_unique<PartitionedRows>(std::move(rows), columns_);
  }

 private:
  const std::unique_ptr<Scan> scan_;
  const std::vector<const PathColumn*> columns_;  // Of the output; null: of the files.
};

bool IsInside(const Value& value, const Range& range) {
  // NULL is in no range.
  if (value.is_null()) return false;
  const Vector row = value.ToConstant();
  return (range.lower.is_null() || CompareRows(row, 0, range.lower.ToConstant(), 0) >= 0) &&
         (range.upper.is_null() || CompareRows(row, 0, range.upper.ToConstant(), 0) <= 0);
}

Result<std::unique_ptr<Scan>> PartitionedTable::Open(const ScanOptions& options) const {
  ScanOptions own = options;
  own.columns.clear();
  own.ranges.clear();
  std::vector<const PathColumn*> columns;
  for (const uint32_t column : options.columns) {
    columns.push_back(Added(column));
    if (columns.back() == nullptr) own.columns.push_back(column);
  }
  for (const Range& range : options.ranges) {
    const PathColumn* const column = Added(range.column);
    if (column == nullptr) {
      own.ranges.push_back(range);
      continue;
    }
    own.skipped_files.resize(column->values.size());
    for (size_t file = 0; file < column->values.size(); ++file) {
      if (!IsInside(column->values[file], range)) own.skipped_files[file] = true;
    }
  }
  HELIOS_TRY(std::unique_ptr<Scan> scan, table_->Open(own));
  return std::make_unique<PartitionedScan>(std::move(scan), std::move(columns));
}

}  // namespace

Result<std::shared_ptr<const Table>> AddPathColumns(std::shared_ptr<const Table> table,
                                                    const std::vector<std::string>& paths) {
  HELIOS_TRY(std::vector<PathColumn> added, FindColumns(*table, paths));
  if (added.empty()) return table;
  return std::make_shared<const PartitionedTable>(std::move(table), std::move(added));
}

}  // namespace helios::files
