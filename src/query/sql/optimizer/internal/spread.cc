#include "query/sql/optimizer/internal/spread.h"

#include <algorithm>
#include <utility>

#include "common/catalog/shards.h"
#include "common/types/codec/key_codec.h"
#include "storage_api/shards.h"

namespace helios::sql::optimizer {
namespace {

using plan::JoinNode;
using plan::JoinType;

// Equalities may make many, and few are of use.
constexpr size_t kKeysMax = 8;

bool HaveSameSlots(Oid a, Oid b) {
  const auto is_text = [](Oid type) {
    return type == type_oid::kText || type == type_oid::kVarchar;
  };
  return a == b || (IsIntegerType(a) && IsIntegerType(b)) || (is_text(a) && is_text(b));
}

// The column of `input` whose slot the expression has. None: there is none.
std::optional<uint32_t> ColumnOf(const plan::Node& input, const expr::Expr& expression) {
  if (expression.kind == expr::ExprKind::kColumn) {
    const uint32_t position = expr::As<expr::ColumnExpr>(expression).index;
    if (!HaveSameSlots(expression.type.oid, input.types[position].oid)) return std::nullopt;
    return position;
  }
  if (expression.kind != expr::ExprKind::kCast) return std::nullopt;
  const expr::Expr& inner = *expression.children[0];
  const auto& cast = expr::As<expr::CastExpr>(expression);
  // A cast to varchar(3) changes the value.
  const bool is_relabeled =
      cast.method == expr::CastExpr::Method::kBinary && expression.type.typmod < 0;
  const bool keeps_value = is_relabeled || IsIntegerType(expression.type.oid);
  if (!keeps_value || !HaveSameSlots(expression.type.oid, inner.type.oid)) return std::nullopt;
  return ColumnOf(input, inner);
}

const plan::Node& InputOf(const JoinNode& join, JoinSide side) {
  return *join.children[side == &JoinNode::Key::left ? 0 : 1];
}

void AddKey(Spread::Key key, Spread* spread) {
  const auto known = std::ranges::find(spread->keys, key.columns, &Spread::Key::columns);
  if (known != spread->keys.end()) {
    known->places_nulls |= key.places_nulls;
  } else if (spread->keys.size() < kKeysMax) {
    spread->keys.push_back(std::move(key));
  }
}

// What a join makes of the columns of one side.
struct SideInJoin {
  JoinSide side = nullptr;
  bool is_given = false;    // They are in the join's output,
  uint32_t first = 0;       // from this position on.
  bool gets_nulls = false;  // Rows of the other side come without a partner.
};

// Adds the keys of one side, and those that the columns of the other side make by being equal.
void AddKeysOfSide(const JoinNode& join, const Spread& from, const SideInJoin& own,
                   const SideInJoin& other, Spread* out) {
  for (const Spread::Key& key : from.keys) {
    if (own.is_given) {
      Spread::Key moved{.columns = key.columns,
                        .places_nulls = key.places_nulls && !own.gets_nulls};
      for (uint32_t& column : moved.columns) column += own.first;
      AddKey(std::move(moved), out);
    }
    const std::optional<std::vector<uint32_t>> numbers = FindJoinKeys(join, own.side, key);
    if (!other.is_given || !own.is_given || own.gets_nulls || !numbers.has_value()) continue;
    Spread::Key equal{.columns = {}, .places_nulls = !other.gets_nulls};
    for (const uint32_t number : *numbers) {
      const auto column = ColumnOf(InputOf(join, other.side), *(join.keys[number].*other.side));
      if (column.has_value()) equal.columns.push_back(other.first + *column);
    }
    if (equal.columns.size() == key.columns.size()) AddKey(std::move(equal), out);
  }
}

}  // namespace

std::optional<Spread> SpreadOfScan(const plan::ScanNode& scan, const catalog::Snapshot& snapshot) {
  Spread spread;
  if (const hidb::ShardMap* const shards = scan.layout->shards.get()) {
    if (shards->is_moving()) return std::nullopt;
    spread.groups = shards->Groups();
    spread.shards = shards->groups;
  } else {
    const catalog::Table* const table = snapshot.FindTable(scan.table);
    spread.groups =
        spread.shards = {table == nullptr ? 0 : catalog::OnlyGroupOf(*table).value_or(0)};
  }
  if (spread.groups == std::vector<uint32_t>{0}) return std::nullopt;
  Spread::Key key;
  for (const uint32_t column : scan.layout->shard_columns) {
    const auto found = std::ranges::find(scan.columns, column);
    if (found == scan.columns.end()) return spread;
    const auto position = static_cast<uint32_t>(found - scan.columns.begin());
    if (!HaveSameSlots(scan.types[position].oid, scan.layout->columns[column].type.oid)) {
      return spread;
    }
    key.columns.push_back(position);
  }
  if (!key.columns.empty() && !spread.is_one_group()) spread.keys.push_back(std::move(key));
  return spread;
}

Spread SpreadBehind(const plan::Node& input, const Spread& spread,
                    std::span<const expr::ExprPtr> expressions) {
  Spread behind{.groups = spread.groups, .shards = spread.shards, .keys = {}};
  for (const Spread::Key& key : spread.keys) {
    Spread::Key moved{.columns = {}, .places_nulls = key.places_nulls};
    for (const uint32_t column : key.columns) {
      const auto found = std::ranges::find_if(
          expressions, [&](const expr::ExprPtr& one) { return ColumnOf(input, *one) == column; });
      if (found == expressions.end()) break;
      moved.columns.push_back(static_cast<uint32_t>(found - expressions.begin()));
    }
    if (moved.columns.size() == key.columns.size()) AddKey(std::move(moved), &behind);
  }
  return behind;
}

Spread SpreadBy(const plan::Node& input, std::span<const expr::Expr* const> keys,
                const std::vector<uint32_t>& shards) {
  Spread spread{.groups = shards, .shards = shards, .keys = {}};
  std::ranges::sort(spread.groups);
  spread.groups.erase(std::unique(spread.groups.begin(), spread.groups.end()), spread.groups.end());
  Spread::Key key;
  for (const expr::Expr* const expression : keys) {
    const std::optional<uint32_t> column = ColumnOf(input, *expression);
    if (!column.has_value()) return spread;
    key.columns.push_back(*column);
  }
  spread.keys.push_back(std::move(key));
  return spread;
}

Spread SpreadOfJoin(const JoinNode& join, const Spread* left, const Spread* right) {
  const JoinType type = join.join_type;
  const bool gives_left = type != JoinType::kRightSemi && type != JoinType::kRightAnti;
  const SideInJoin left_side{.side = &JoinNode::Key::left,
                             .is_given = gives_left,
                             .gets_nulls = type == JoinType::kRight || type == JoinType::kFull};
  const SideInJoin right_side{
      .side = &JoinNode::Key::right,
      .is_given = type != JoinType::kSemi && type != JoinType::kAnti && type != JoinType::kMark,
      .first = gives_left ? static_cast<uint32_t>(join.children[0]->types.size()) : 0,
      .gets_nulls =
          type == JoinType::kLeft || type == JoinType::kSingle || type == JoinType::kFull};
  const Spread& any = left != nullptr ? *left : *right;
  Spread spread{.groups = any.groups, .shards = any.shards, .keys = {}};
  if (left != nullptr) AddKeysOfSide(join, *left, left_side, right_side, &spread);
  if (right != nullptr) AddKeysOfSide(join, *right, right_side, left_side, &spread);
  return spread;
}

std::optional<std::vector<uint32_t>> FindJoinKeys(const JoinNode& join, JoinSide side,
                                                  const Spread::Key& key) {
  std::vector<uint32_t> numbers;
  for (const uint32_t column : key.columns) {
    const auto found = std::ranges::find_if(join.keys, [&](const JoinNode::Key& one) {
      return (!one.null_safe || key.places_nulls) && one.left->type.oid == one.right->type.oid &&
             ColumnOf(InputOf(join, side), *(one.*side)) == column;
    });
    if (found == join.keys.end()) return std::nullopt;
    numbers.push_back(static_cast<uint32_t>(found - join.keys.begin()));
  }
  return numbers;
}

bool AreTogether(const JoinNode& join, const Spread& left, const Spread& right) {
  if (left.is_one_group() && left.groups == right.groups) return true;
  // NOT IN asks whether there is a NULL anywhere.
  if (join.null_aware || left.shards != right.shards) return false;
  const auto compares = [&join](const Spread::Key& a, const Spread::Key& b, size_t i) {
    return std::ranges::any_of(join.keys, [&](const JoinNode::Key& one) {
      return (!one.null_safe || (a.places_nulls && b.places_nulls)) &&
             HaveSameSlots(one.left->type.oid, one.right->type.oid) &&
             ColumnOf(*join.children[0], *one.left) == a.columns[i] &&
             ColumnOf(*join.children[1], *one.right) == b.columns[i];
    });
  };
  for (const Spread::Key& a : left.keys) {
    for (const Spread::Key& b : right.keys) {
      bool are_equal = a.columns.size() == b.columns.size();
      for (size_t i = 0; are_equal && i < a.columns.size(); ++i) are_equal = compares(a, b, i);
      if (are_equal) return true;
    }
  }
  return false;
}

bool CanSpreadBy(const expr::Expr& key) {
  const Oid type = key.type.oid;
  // Of a record or a user's array, only the values tell whether they have a key.
  const TypeInfo* const info = FindType(type);
  const bool is_plain =
      key.physical != PhysicalType::kVarlen || (info != nullptr && !info->is_pseudo);
  return is_plain && IsKeyType(type, key.physical);
}

}  // namespace helios::sql::optimizer
