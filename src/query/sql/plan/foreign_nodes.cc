#include "query/sql/plan/foreign_nodes.h"

#include <fmt/format.h>

#include <algorithm>

namespace helios::sql::plan {

namespace {

std::string ReturningAll(const ForeignTarget& target, bool returns) {
  if (!returns) return "";
  if (target.columns.empty()) return " RETURNING NULL";
  return fmt::format(" RETURNING {}", fmt::join(target.columns, ", "));
}

std::string WhereRowsAre(size_t row_count) {
  if (row_count == 1) return " WHERE tableoid = $1 AND ctid = $2";
  std::string sql = " WHERE tableoid = $1 AND ctid IN (";
  for (size_t row = 0; row < row_count; ++row)
    sql += fmt::format("{}${}", row ? ", " : "", row + 2);
  return sql + ")";
}

bool HasRowTrigger(const WriteTarget& target, uint8_t event, bool is_before) {
  return std::ranges::any_of(target.triggers, [&](const TriggerTarget& one) {
    return one.trigger.Is(catalog::Trigger::kEachRow | event) &&
           one.trigger.Is(catalog::Trigger::kBefore) == is_before;
  });
}

}  // namespace

bool IsChangedByChild(const Node& writer) {
  const Node* child = writer.children[0].get();
  if (child->kind == NodeKind::kProject) child = child->children[0].get();
  const ForeignScanNode* const scan = AsForeignScan(*child);
  return scan != nullptr && scan->changes_rows;
}

std::string ForeignTarget::InsertSql(size_t row_count, bool skips_conflicts, bool returns) const {
  std::string sql = "INSERT INTO " + name;
  for (size_t i = 0; i < given.size(); ++i) sql += (i == 0 ? "(" : ", ") + columns[given[i]];
  sql += given.empty() ? " DEFAULT VALUES" : ") VALUES ";
  for (size_t i = 0; i < row_count * given.size(); ++i) {
    const size_t column = i % given.size();
    sql += fmt::format("{}${}{}", column > 0 ? ", " : (i == 0 ? "(" : ", ("), i + 1,
                       column + 1 == given.size() ? ")" : "");
  }
  return sql + (skips_conflicts ? " ON CONFLICT DO NOTHING" : "") + ReturningAll(*this, returns);
}

std::string ForeignTarget::UpdateSql(std::span<const uint32_t> set, size_t row_count,
                                     bool returns) const {
  std::string sql = "UPDATE " + name + " SET ";
  // Only generated columns were set, to their defaults.
  if (set.empty())
    sql += columns[0] + " = " + (given.empty() || given[0] != 0 ? "DEFAULT" : columns[0]);
  for (size_t i = 0; i < set.size(); ++i) {
    const std::string& column = columns[set[i]];
    sql += (i == 0 ? "" : ", ") + column + " = ";
    if (row_count == 1) {
      sql += fmt::format("${}", 3 + i);
      continue;
    }
    sql += "CASE ctid";
    for (size_t row = 0; row < row_count; ++row) {
      sql += fmt::format(" WHEN ${} THEN ${}", 2 + row, 2 + row_count + row * set.size() + i);
    }
    // No row gets there. It gives the parameters the remote column's type.
    sql += " ELSE " + column + " END";
  }
  return sql + WhereRowsAre(row_count) + ReturningAll(*this, returns);
}

std::string ForeignTarget::DeleteSql(size_t row_count, bool returns) const {
  return "DELETE FROM " + name + WhereRowsAre(row_count) + ReturningAll(*this, returns);
}

const WriteTarget* ForeignTargetOf(const Node& node) {
  const WriteTarget* target = nullptr;
  if (node.kind == NodeKind::kInsert) target = static_cast<const InsertNode&>(node).target;
  if (node.kind == NodeKind::kUpdate) target = static_cast<const UpdateNode&>(node).target;
  if (node.kind == NodeKind::kDelete) target = static_cast<const DeleteNode&>(node).target;
  return target != nullptr && target->foreign != nullptr ? target : nullptr;
}

bool NeedsReturnedRows(const Node& writer) {
  const auto needs = [](const auto& node, uint8_t event) {
    return node.has_returning || HasRowTrigger(*node.target, event, /*is_before=*/false);
  };
  if (writer.kind == NodeKind::kInsert) {
    const auto& insert = static_cast<const InsertNode&>(writer);
    return insert.check_option != nullptr || needs(insert, catalog::Trigger::kInsert);
  }
  if (writer.kind == NodeKind::kUpdate) {
    const auto& update = static_cast<const UpdateNode&>(writer);
    return update.check_option != nullptr || needs(update, catalog::Trigger::kUpdate);
  }
  return needs(static_cast<const DeleteNode&>(writer), catalog::Trigger::kDelete);
}

std::vector<uint32_t> SentColumns(const UpdateNode& update) {
  std::vector<uint32_t> sent = update.target->foreign->given;
  if (HasRowTrigger(*update.target, catalog::Trigger::kUpdate, /*is_before=*/true)) return sent;
  std::erase_if(sent, [&update](uint32_t column) {
    return std::ranges::none_of(update.set,
                                [column](const auto& set) { return set.first == column; });
  });
  return sent;
}

std::string RemoteSqlOf(const Node& writer) {
  const ForeignTarget& target = *ForeignTargetOf(writer)->foreign;
  const bool returns = NeedsReturnedRows(writer);
  if (writer.kind == NodeKind::kDelete) return target.DeleteSql(1, returns);
  if (writer.kind == NodeKind::kUpdate) {
    return target.UpdateSql(SentColumns(static_cast<const UpdateNode&>(writer)), 1, returns);
  }
  const auto conflict = static_cast<const InsertNode&>(writer).on_conflict;
  return target.InsertSql(1, conflict == InsertNode::OnConflict::kNothing, returns);
}

}  // namespace helios::sql::plan
