// In the catalog the key is a list of parts with blanks between them: the number of a column, then
// "d" if it is descending, and "n" if NULLs come first.
#include "query/sql/stored/sort_key.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/types/codec/key_codec.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/sql/internal/name_scanner.h"
#include "query/sql/plan/walk.h"

namespace helios::sql {
namespace {

Status Malformed(std::string_view text) {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid value for option \"sort_key\": {}", text)
      .Hint("Name columns as in ORDER BY, for example 'region, day DESC'.");
}

Status CheckOrder(const catalog::Column& column, const TypeLookup& types) {
  const Oid base = plan::WithoutDomains(column.type, types).oid;
  if (IsKeyType(base, PhysicalTypeOf(base, &types))) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("column \"{}\" cannot be in sort_key", column.name)
      .Detail("Values of type {} have no order.", FormatType(column.type, &types))
      .Hint("Leave the column out of sort_key.");
}

std::string StoredPart(const hidb::SortKeyPart& part) {
  std::string stored = std::to_string(part.column);
  if (part.descending) stored += 'd';
  if (part.nulls_first) stored += 'n';
  return stored;
}

}  // namespace

Result<std::string> ReadSortKey(std::string_view text, const catalog::Table& table,
                                const TypeLookup& types) {
  NameScanner scanner(text);
  std::vector<int16_t> columns;
  std::string stored;
  do {
    const std::string name = scanner.TakeName();
    if (name.empty()) return Malformed(text);
    const catalog::Column* const column = table.FindColumn(TruncateName(name));
    if (column == nullptr) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("column \"{}\" named in sort_key does not exist", name)
          .Hint("Name columns as in ORDER BY, for example 'region, day DESC'.");
    }
    if (std::ranges::find(columns, column->number) != columns.end()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("column \"{}\" appears twice in sort_key", name)
          .Hint("Name each column once: the first place decides.");
    }
    HELIOS_TRY(CheckOrder(*column, types));
    columns.push_back(column->number);
    hidb::SortKeyPart part{.column = static_cast<uint16_t>(column->number)};
    part.descending = scanner.TakeWord("desc");
    if (!part.descending) scanner.TakeWord("asc");
    part.nulls_first = part.descending;
    if (scanner.TakeWord("nulls")) {
      part.nulls_first = scanner.TakeWord("first");
      if (!part.nulls_first && !scanner.TakeWord("last")) return Malformed(text);
    }
    if (!stored.empty()) stored += ' ';
    stored += StoredPart(part);
  } while (scanner.TakeComma());
  if (!scanner.AtEnd()) return Malformed(text);
  return stored;
}

Status CheckSortKey(const catalog::Table& table, const TypeLookup& types) {
  for (const hidb::SortKeyPart& part : SortKeyOf(table)) {
    HELIOS_TRY(CheckOrder(*table.FindColumn(static_cast<int16_t>(part.column)), types));
  }
  return Status::Ok();
}

std::vector<hidb::SortKeyPart> SortKeyOf(const catalog::Table& table) {
  std::vector<hidb::SortKeyPart> parts;
  const auto option = table.options.find(std::string(kSortKeyOption));
  if (option == table.options.end()) return parts;
  const std::string& stored = option->second;
  const char* at = stored.data();
  const char* const end = at + stored.size();
  while (at < end) {
    hidb::SortKeyPart part;
    const std::from_chars_result number = std::from_chars(at, end, part.column);
    if (number.ec != std::errc()) return {};
    const char* const next = std::find(number.ptr, end, ' ');
    part.descending = std::find(number.ptr, next, 'd') != next;
    part.nulls_first = std::find(number.ptr, next, 'n') != next;
    if (table.FindColumn(static_cast<int16_t>(part.column)) != nullptr) parts.push_back(part);
    at = next == end ? end : next + 1;
  }
  return parts;
}

std::string ShowSortKey(const catalog::Table& table) {
  std::string text;
  for (const hidb::SortKeyPart& part : SortKeyOf(table)) {
    if (!text.empty()) text += ", ";
    text += QuoteIdentifier(table.FindColumn(static_cast<int16_t>(part.column))->name);
    if (part.descending) text += " DESC";
    if (part.nulls_first != part.descending) {
      text += part.nulls_first ? " NULLS FIRST" : " NULLS LAST";
    }
  }
  return text;
}

}  // namespace helios::sql
