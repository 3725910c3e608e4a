#include "query/files/internal/sql_types_note.h"

#include <charconv>

namespace helios::files {
namespace {

using Kind = ArrowType::Kind;

template <typename T>
bool TakeNumber(std::string_view* text, T* number) {
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), *number);
  text->remove_prefix(static_cast<size_t>(end - text->data()));
  return error == std::errc();
}

// Whether values of the column, as they lie in the file, can be of the SQL type.
bool Restore(SqlType type, ArrowType* column) {
  const TypeInfo* const known = FindType(type.oid);
  if (known == nullptr || known->is_pseudo || !known->extension.empty()) return false;
  if (column->sql_type.oid == type.oid) {
    column->sql_type = type;
    return true;
  }
  if (column->kind == Kind::kList && !column->children.empty()) {
    if (known->element == kInvalidOid ||
        !Restore({known->element, type.typmod}, &column->children[0])) {
      return false;
    }
    column->sql_type = type;
    return true;
  }
  switch (column->kind) {
    case Kind::kText:
      column->kind = Kind::kFormatted;
      column->sql_type = type;
      return true;
    case Kind::kSigned:
      if (column->width != sizeof(int64_t) ||
          (type.oid != type_oid::kOid && type.oid != type_oid::kXid &&
           type.oid != type_oid::kCid)) {
        return false;
      }
      column->sql_type = type;
      return true;
    default:
      return false;
  }
}

}  // namespace

std::string DescribeSqlTypes(const std::vector<Column>& columns) {
  std::string types;
  for (const Column& column : columns) {
    const bool is_known = FindType(column.type.oid) != nullptr;
    if (!types.empty()) types.push_back(' ');
    types += fmt::format("{}:{}", is_known ? column.type.oid : kInvalidOid, column.type.typmod);
  }
  return types;
}

void RestoreSqlTypes(std::string_view note, std::vector<ArrowType>* columns) {
  for (ArrowType& column : *columns) {
    SqlType type;
    if (!TakeNumber(&note, &type.oid) || !note.starts_with(':')) return;
    note.remove_prefix(1);
    if (!TakeNumber(&note, &type.typmod)) return;
    if (note.starts_with(' ')) note.remove_prefix(1);
    // Of a column that cannot have the type, nothing has changed.
    static_cast<void>(Restore(type, &column));
  }
}

}  // namespace helios::files
