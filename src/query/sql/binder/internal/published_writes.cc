#include "query/sql/binder/internal/published_writes.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/catalog/publication.h"
#include "query/sql/ast/util.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/partition_targets.h"

namespace helios::sql::binder {

namespace {

// Columns go by name here: a partition numbers them otherwise than the table above it.
using ColumnNames = std::set<std::string>;

class PublishedWriteCheck {
 public:
  explicit PublishedWriteCheck(const catalog::Snapshot& snapshot)
      : snapshot_(snapshot), publications_(catalog::Publications(snapshot)) {}

  bool has_publications() const { return !publications_.empty(); }

  // `assigned` null: rows are deleted.
  Status Visit(const plan::WriteTarget& target, const ColumnNames* assigned) {
    if (!seen_.emplace(&target, assigned == nullptr ? ColumnNames() : *assigned).second) {
      return Status::Ok();
    }
    if (target.partitions != nullptr) {
      for (const plan::PartitionTargets::Leaf& leaf : target.partitions->leaves) {
        HELIOS_TRY(Visit(*leaf.target, assigned));
      }
    } else if (const catalog::Table* table = snapshot_.FindTable(target.table)) {
      HELIOS_TRY(CheckTable(*table, assigned != nullptr));
    }
    for (const plan::ReferencedByTarget& reference : target.referenced_by) {
      HELIOS_TRY(VisitChildren(target, reference, assigned));
    }
    return Status::Ok();
  }

 private:
  Status VisitChildren(const plan::WriteTarget& target, const plan::ReferencedByTarget& reference,
                       const ColumnNames* assigned) {
    using catalog::ForeignKeyAction;
    const ForeignKeyAction action = assigned == nullptr ? reference.on_delete : reference.on_update;
    const auto is_assigned = [&](uint32_t key) {
      return assigned->contains(target.column_names[key]);
    };
    if (reference.child_target == nullptr || action == ForeignKeyAction::kNoAction ||
        action == ForeignKeyAction::kRestrict ||
        (assigned != nullptr && std::ranges::none_of(reference.key_columns, is_assigned))) {
      return Status::Ok();
    }
    const plan::WriteTarget& child = *reference.child_target;
    if (action == ForeignKeyAction::kCascade && assigned == nullptr) return Visit(child, nullptr);
    ColumnNames changed;
    for (const uint32_t column : reference.child_columns)
      changed.insert(child.column_names[column]);
    return Visit(child, &changed);
  }

  Status CheckTable(const catalog::Table& table, bool updates) const {
    ColumnNames identity;
    for (const int16_t number : catalog::IdentityColumns(snapshot_, table)) {
      identity.insert(table.FindColumn(number)->name);
    }
    const uint8_t action = updates ? catalog::Publication::kUpdate : catalog::Publication::kDelete;
    const std::string_view verb = updates ? "update" : "delete from";
    bool is_published = false;
    for (const catalog::Publication* publication : publications_) {
      const catalog::Publishing how = catalog::HowPublished(snapshot_, *publication, table);
      if (how.as == nullptr || (publication->actions & action) == 0) continue;
      is_published = true;
      const std::string_view fault = FindFault(how, table, identity);
      if (fault.empty()) continue;
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("cannot {} table \"{}\"", verb, table.name)
          .Detail("{}", fault);
    }
    if (!is_published || !identity.empty() ||
        table.replica_identity == catalog::ReplicaIdentity::kFull) {
      return Status::Ok();
    }
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message(
            "cannot {} table \"{}\" because it does not have a replica identity and publishes {}",
            verb, table.name, updates ? "updates" : "deletes")
        .Hint("To enable {} the table, set REPLICA IDENTITY using ALTER TABLE.",
              updates ? "updating" : "deleting from");
  }

  // Empty: the row filter and the column list fit the identity.
  static std::string_view FindFault(const catalog::Publishing& how, const catalog::Table& table,
                                    const ColumnNames& identity) {
    if (how.entry == nullptr) return {};
    if (!how.entry->filter_sql.empty() && !ReadsOnly(how.entry->filter_sql.text, identity)) {
      return "Column used in the publication WHERE expression is not part of the replica identity.";
    }
    size_t covered_count = 0;
    for (const int16_t number : how.entry->columns) {
      covered_count += identity.count(how.as->FindColumn(number)->name);
    }
    const bool is_covered = covered_count == identity.size() &&
                            table.replica_identity != catalog::ReplicaIdentity::kFull;
    if (how.entry->columns.empty() || is_covered) return {};
    return "Column list used by the publication does not cover the replica identity.";
  }

  static bool ReadsOnly(const std::string& sql, const ColumnNames& columns) {
    const Result<ast::ExprPtr> tree = ParseExpression(sql);
    if (!tree.ok()) return false;
    return ast::WalkExprs(std::as_const(**tree), [&columns](const ast::Expr& node) {
      const auto* column = ast::TryAs<ast::ColumnRef>(&node);
      const bool is_other =
          column != nullptr && (column->star || !columns.contains(column->names.back()));
      return is_other ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
    });
  }

  const catalog::Snapshot& snapshot_;
  const std::vector<const catalog::Publication*> publications_;
  std::set<std::pair<const plan::WriteTarget*, ColumnNames>> seen_;  // Foreign keys form cycles.
};

}  // namespace

Status CheckPublishedWrite(const plan::WriteTarget& target, const Assignments* set,
                           const catalog::Snapshot& snapshot) {
  PublishedWriteCheck check(snapshot);
  if (!check.has_publications()) return Status::Ok();
  if (set == nullptr) return check.Visit(target, nullptr);
  ColumnNames assigned;
  for (const auto& [position, value] : *set) assigned.insert(target.column_names[position]);
  return check.Visit(target, &assigned);
}

}  // namespace helios::sql::binder
