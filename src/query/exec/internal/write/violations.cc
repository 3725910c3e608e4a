#include "query/exec/internal/write/violations.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::exec {
namespace {

// Bytes of one value that an error's detail shows.
constexpr size_t kShownBytesMax = 64;

std::string TextOf(const Vector& column, size_t row, const TextFormat& format) {
  if (column.IsNull(row)) return "null";
  std::string text;
  if (!FormatText(column, row, format, &text).ok()) text = "?";
  return text;
}

// The answer of a boolean function of the session; none: NULL, or false after an error.
std::optional<bool> Ask(QueryState& query, std::string_view function,
                        const std::vector<Value>& arguments) {
  std::vector<Vector> vectors;
  vectors.reserve(arguments.size());
  for (const Value& argument : arguments) vectors.push_back(argument.ToConstant());
  std::vector<const Vector*> pointers;
  for (const Vector& vector : vectors) pointers.push_back(&vector);
  Vector answer({type_oid::kBool}, PhysicalType::kBool, 1);
  if (!query.eval.session->Call(function, pointers, 0, &answer, 0).ok()) return false;
  if (answer.IsNull(0)) return std::nullopt;
  return answer.At<uint8_t>(0) != 0;
}

// What has_table_privilege and its kind say of the current role. Without a session all is open.
bool HasPrivilege(QueryState& query, std::string_view function,
                  const std::vector<Value>& arguments) {
  // A table that nobody knows yet is the statement's own.
  return query.eval.session == nullptr || Ask(query, function, arguments).value_or(true);
}

Value OidOf(const plan::WriteTarget& target) {
  return Value::Fixed<uint32_t>({type_oid::kOid}, target.table);
}

// Whether policies restrict the role: then the other row of a conflict may be a hidden one.
bool HasHiddenRows(QueryState& query, const plan::WriteTarget& target) {
  return query.eval.session != nullptr &&
         Ask(query, "row_security_active", {OidOf(target)}).value_or(false);
}

bool MayReadTable(QueryState& query, const plan::WriteTarget& target) {
  return HasPrivilege(query, "has_table_privilege", {OidOf(target), Value::Text("SELECT")});
}

bool MayReadColumn(QueryState& query, const plan::WriteTarget& target, uint32_t column) {
  const auto number = static_cast<int16_t>(target.layout->columns[column].id);
  return HasPrivilege(
      query, "has_column_privilege",
      {OidOf(target), Value::Fixed<int16_t>({type_oid::kInt2}, number), Value::Text("SELECT")});
}

std::string Listed(const std::vector<std::string>& items) {
  return fmt::format("({})", fmt::join(items, ", "));
}

}  // namespace

std::string ShownValue(const Vector& column, size_t row, const TextFormat& format) {
  std::string text = TextOf(column, row, format);
  if (text.size() <= kShownBytesMax) return text;
  size_t end = kShownBytesMax;
  // Not inside a character.
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  text.resize(end);
  return text + "...";
}

bool MayReadKey(QueryState& query, const plan::WriteTarget& target,
                const std::vector<uint32_t>& columns) {
  if (HasHiddenRows(query, target)) return false;
  return MayReadTable(query, target) ||
         std::all_of(columns.begin(), columns.end(), [&](uint32_t column) {
           return column < target.column_names.size() && MayReadColumn(query, target, column);
         });
}

std::string FailingRow(QueryState& query, const plan::WriteTarget& target, const Chunk& rows,
                       size_t row, const std::vector<uint32_t>& given) {
  if (HasHiddenRows(query, target)) return "";
  const bool is_open = MayReadTable(query, target);
  std::vector<std::string> names;
  std::vector<std::string> values;
  for (uint32_t i = 0; i < target.column_names.size(); ++i) {
    const bool is_given = std::find(given.begin(), given.end(), i) != given.end();
    if (!is_open && !is_given && !MayReadColumn(query, target, i)) continue;
    names.push_back(target.column_names[i]);
    values.push_back(ShownValue(rows.column(i), row, query.eval.text_format));
  }
  if (is_open) return fmt::format("Failing row contains {}.", Listed(values));
  if (names.empty()) return "";
  return fmt::format("Failing row contains {} = {}.", Listed(names), Listed(values));
}

std::string DescribeValues(const Chunk& rows, const std::vector<uint32_t>& columns, size_t row,
                           const TextFormat& format) {
  std::string text = "(";
  for (size_t i = 0; i < columns.size(); ++i) {
    if (i > 0) text += ", ";
    text += TextOf(rows.column(columns[i]), row, format);
  }
  return text + ")";
}

std::string DescribeNames(const plan::WriteTarget& target, const std::vector<uint32_t>& columns) {
  std::string text = "(";
  for (size_t i = 0; i < columns.size(); ++i) {
    if (i > 0) text += ", ";
    text += target.column_names[columns[i]];
  }
  return text + ")";
}

Status NotNullViolation(const plan::WriteTarget& target, uint32_t column, std::string detail) {
  return Error(ErrorCode::kNotNullViolation, ErrorReason::kNullInNewRow)
      .Message("null value in column \"{}\" of relation \"{}\" violates not-null constraint",
               target.column_names[column], target.table_name)
      .Detail("{}", detail)
      .Schema(target.schema_name)
      .Table(target.table_name)
      .Column(target.column_names[column]);
}

Status CheckViolation(const plan::WriteTarget& target, const plan::CheckTarget& check,
                      std::string detail) {
  if (check.name.empty()) {  // What the bounds of a partition ask.
    return Error(ErrorCode::kCheckViolation)
        .Message("new row for relation \"{}\" violates partition constraint", target.table_name)
        .Detail("{}", detail)
        .Schema(target.schema_name)
        .Table(target.table_name);
  }
  return Error(ErrorCode::kCheckViolation, ErrorReason::kCheckFailed)
      .Message("new row for relation \"{}\" violates check constraint \"{}\"", target.table_name,
               check.name)
      .Detail("{}", detail)
      .Schema(target.schema_name)
      .Table(target.table_name)
      .Constraint(check.name);
}

namespace {
// The columns of a key and their values. Both are empty where the role may not read them.
struct ShownKey {
  std::vector<std::string> names;
  std::vector<std::string> values;

  // "(a, b)=(1, x)".
  std::string Text() const { return names.empty() ? "" : Listed(names) + "=" + Listed(values); }
};

Status DuplicateKey(const plan::WriteTarget& target, const std::string& constraint,
                    const ShownKey& key) {
  Status status = Error(ErrorCode::kUniqueViolation, ErrorReason::kDuplicateKey)
                      .Message("duplicate key value violates unique constraint \"{}\"", constraint)
                      .Schema(target.schema_name)
                      .Table(target.table_name)
                      .Constraint(constraint);
  ErrorInfo& info = status.mutable_info();
  if (!key.names.empty()) info.detail = fmt::format("Key {} already exists.", key.Text());
  info.subjects.insert(info.subjects.end(), key.values.begin(), key.values.end());
  return status;
}

ShownKey ShowEntry(QueryState& query, const plan::WriteTarget& target,
                   const plan::IndexTarget& index, const Chunk& values, size_t row,
                   const Chunk* rows = nullptr) {
  std::vector<uint32_t> columns;  // That of an expression is none, which nobody may read alone.
  std::vector<std::string> names;
  std::vector<std::string> texts;
  for (size_t i = 0; i < index.layout->parts.size(); ++i) {
    if (const expr::Expr* text = sql::TextOfCollationKey(*index.parts[i])) {
      while (text->kind == expr::ExprKind::kCast) text = text->children[0].get();
      // Nobody can read a key.
      if (rows == nullptr || text->kind != expr::ExprKind::kColumn) return {};
      columns.push_back(expr::As<expr::ColumnExpr>(*text).index);
      names.push_back(target.column_names[columns.back()]);
      texts.push_back(TextOf(rows->column(columns.back()), row, query.eval.text_format));
      continue;
    }
    const int32_t column = index.layout->parts[i].column;
    columns.push_back(static_cast<uint32_t>(column));
    names.push_back(column >= 0 ? target.column_names[static_cast<size_t>(column)]
                                : expr::ToString(*index.parts[i]));
    texts.push_back(TextOf(values.column(i), row, query.eval.text_format));
  }
  return MayReadKey(query, target, columns) ? ShownKey{names, texts} : ShownKey();
}
}  // namespace

Status PrimaryKeyViolation(QueryState& query, const plan::WriteTarget& target, const Chunk& rows,
                           size_t row) {
  const std::vector<uint32_t>& columns = target.layout->key_columns;
  ShownKey key;
  if (MayReadKey(query, target, columns)) {
    for (const uint32_t column : columns) {
      key.names.push_back(target.column_names[column]);
      key.values.push_back(TextOf(rows.column(column), row, query.eval.text_format));
    }
  }
  return DuplicateKey(target, target.primary_key_name, key);
}

Status UniqueViolation(QueryState& query, const plan::WriteTarget& target,
                       const plan::IndexTarget& index, const Chunk& values, size_t row,
                       const Chunk* rows) {
  return DuplicateKey(target, index.name, ShowEntry(query, target, index, values, row, rows));
}

Status ExclusionViolation(QueryState& query, const plan::WriteTarget& target,
                          const plan::IndexTarget& index, const Chunk& values, size_t row,
                          const Chunk& other_values, size_t other_row) {
  const std::string entry = ShowEntry(query, target, index, values, row).Text();
  const std::string other = ShowEntry(query, target, index, other_values, other_row).Text();
  const std::string detail =
      entry.empty() ? "Key conflicts with existing key."
                    : fmt::format("Key {} conflicts with existing key {}.", entry, other);
  return Error(ErrorCode::kExclusionViolation)
      .Message("conflicting key value violates exclusion constraint \"{}\"", index.name)
      .Detail("{}", detail)
      .Schema(target.schema_name)
      .Table(target.table_name)
      .Constraint(index.name);
}

Status ConcurrentChange(bool deleted) {
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not serialize access due to concurrent {}", deleted ? "delete" : "update");
}

}  // namespace helios::exec
