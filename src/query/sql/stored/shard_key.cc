#include "query/sql/stored/shard_key.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/base/check.h"
#include "common/catalog/collation.h"
#include "common/catalog/shards.h"
#include "common/types/codec/key_codec.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/sql/internal/name_scanner.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql {
namespace {

constexpr std::string_view kExample = "Name columns with commas between them: 'customer, region'.";

// The columns of the option that the table still has. In the catalog it is a list of numbers with
// blanks between them.
std::vector<int16_t> NamedColumns(const catalog::Table& table) {
  std::vector<int16_t> columns;
  const auto option = table.options.find(std::string(kShardKeyOption));
  if (option == table.options.end()) return columns;
  const char* at = option->second.data();
  const char* const end = at + option->second.size();
  while (at < end) {
    int16_t number = 0;
    const std::from_chars_result parsed = std::from_chars(at, end, number);
    if (parsed.ec != std::errc()) return {};
    if (table.FindColumn(number) != nullptr) columns.push_back(number);
    at = parsed.ptr == end ? end : parsed.ptr + 1;
  }
  return columns;
}

std::string JoinNames(const catalog::Table& table, const std::vector<int16_t>& columns) {
  std::string names;
  for (const int16_t number : columns) {
    if (!names.empty()) names += ", ";
    names += QuoteIdentifier(table.FindColumn(number)->name);
  }
  return names;
}

// The way out is a longer primary key. What the shorter one kept unique can stay so.
Status RefuseOutsideOfKey(const catalog::Table& table, const std::vector<int16_t>& columns,
                          int16_t missing) {
  std::vector<int16_t> longer = columns;
  for (const int16_t number : table.primary_key) {
    if (std::ranges::find(longer, number) == longer.end()) longer.push_back(number);
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the shard key of table \"{}\" must be a part of its primary key", table.name)
      .Detail("The primary key lacks column \"{}\".", table.FindColumn(missing)->name)
      .Hint("Use PRIMARY KEY ({}) and UNIQUE ({}). UNIQUE works on any column.",
            JoinNames(table, longer), JoinNames(table, table.primary_key));
}

// Without the columns that lead to slots.
std::shared_ptr<hidb::ShardMap> MapOfPlaces(const catalog::Table& table) {
  auto map = std::make_shared<hidb::ShardMap>();
  map->groups = table.shard_groups;
  map->next_groups = table.shard_move.next_groups;
  map->past_groups = table.shard_move.past_groups;
  map->settled_at = table.shard_move.settled_at;
  map->change_count = table.shard_move.change_count;
  return map;
}

}  // namespace

Result<std::string> ReadShardKey(std::string_view text, const catalog::Table& table) {
  NameScanner scanner(text);
  std::vector<int16_t> columns;
  std::string stored;
  do {
    const std::string name = scanner.TakeName();
    if (name.empty()) break;
    const catalog::Column* const column = table.FindColumn(TruncateName(name));
    if (column == nullptr) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("column \"{}\" named in shard_key does not exist", name)
          .Hint("{}", kExample);
    }
    if (std::ranges::find(columns, column->number) != columns.end()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("column \"{}\" appears twice in shard_key", name);
    }
    columns.push_back(column->number);
    if (!stored.empty()) stored += ' ';
    stored += std::to_string(column->number);
    if (scanner.AtEnd()) return stored;
  } while (scanner.TakeComma());
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid value for option \"shard_key\": {}", text)
      .Hint("{}", kExample);
}

Status CheckShardKey(const catalog::Table& table, const catalog::Snapshot& snapshot,
                     const TypeLookup& types) {
  const std::vector<int16_t> columns = NamedColumns(table);
  for (const int16_t number : columns) {
    const catalog::Column& column = *table.FindColumn(number);
    const Oid base = plan::WithoutDomains(column.type, types).oid;
    if (!IsKeyType(base, PhysicalTypeOf(base, &types))) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("column \"{}\" cannot be in shard_key", column.name)
          .Detail("Values of type {} cannot be keys.", FormatType(column.type, &types));
    }
    const catalog::Collation* const collation =
        catalog::FindCollation(snapshot, catalog::CollationOf(snapshot, column));
    if (collation != nullptr && !collation->deterministic) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("nondeterministic collations are not supported for shard keys")
          .Detail("Column \"{}\" has collation \"{}\".", column.name, collation->name);
    }
    if (!table.primary_key.empty() &&
        std::ranges::find(table.primary_key, number) == table.primary_key.end()) {
      return RefuseOutsideOfKey(table, columns, number);
    }
  }
  return Status::Ok();
}

std::vector<int16_t> ShardKeyOf(const catalog::Table& table) {
  std::vector<int16_t> named = NamedColumns(table);
  return named.empty() ? table.primary_key : named;
}

std::string ShowShardKey(const catalog::Table& table) {
  return JoinNames(table, NamedColumns(table));
}

std::shared_ptr<const hidb::ShardMap> MakeShardMap(const catalog::Table& table,
                                                   const TypeLookup& types) {
  if (catalog::OnlyGroupOf(table).has_value()) return nullptr;
  const std::shared_ptr<hidb::ShardMap> map = MapOfPlaces(table);
  for (const int16_t number : table.primary_key) {
    const SqlType type = table.FindColumn(number)->type;
    map->row_key.emplace_back(plan::WithoutDomains(type, types), PhysicalTypeOf(type.oid, &types),
                              SortOrder());
  }
  if (table.primary_key.empty()) return map;
  for (const int16_t number : ShardKeyOf(table)) {
    const auto part = std::ranges::find(table.primary_key, number);
    HELIOS_CHECK(part != table.primary_key.end());  // CheckShardKey wants it.
    map->slot_columns.push_back(static_cast<uint32_t>(part - table.primary_key.begin()));
  }
  return map;
}

std::shared_ptr<const hidb::ShardMap> MakeValueMap(const catalog::Table& table,
                                                   const catalog::Index& index,
                                                   const catalog::Snapshot& snapshot,
                                                   const TypeLookup& types) {
  const std::vector<int16_t> shard_key = ShardKeyOf(table);
  if (!index.unique || shard_key.empty()) return nullptr;
  const std::shared_ptr<hidb::ShardMap> map = MapOfPlaces(table);
  std::vector<int16_t> plain;  // By part: the column whose value it is, as in row keys; else 0.
  for (const catalog::IndexKey& key : index.keys) {
    const bool has_key = KeyCollation(snapshot, table, index, key) != nullptr;
    SqlType type = key.column == 0 ? key.type : table.FindColumn(key.column)->type;
    if (has_key) type = {type_oid::kText};
    type = plan::WithoutDomains(type, types);
    const SortOrder order{key.descending, key.nulls_first};
    map->row_key.emplace_back(type, PhysicalTypeOf(type.oid, &types), order);
    plain.push_back(has_key || order.descending || order.nulls_first ? int16_t{0} : key.column);
  }
  for (const int16_t number : shard_key) {
    const auto part = std::ranges::find(plain, number);
    if (part == plain.end()) return nullptr;
    map->slot_columns.push_back(static_cast<uint32_t>(part - plain.begin()));
  }
  return map;
}

}  // namespace helios::sql
