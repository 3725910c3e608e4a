// What CREATE TABLE and ALTER TABLE do to MySQL's partitions.
#include <algorithm>
#include <set>

#include "common/base/ascii.h"
#include "common/catalog/field_options.h"
#include "common/catalog/trigger.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/partitioning.h"
#include "query/sql/ast/util.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

struct PartitionChange {
  enum class Kind : uint8_t { kDefine, kAdd, kDrop, kTruncate, kReorganize };
  Kind kind = Kind::kDefine;
  ast::NameList names;
  Partitioning given;
};

// Whoever maintains the table runs these expressions. So they are of its columns and of built-in
// functions alone.
Status CheckPartitionExpressions(const catalog::Table& table, const ast::ExprList& expressions) {
  Status status;
  for (const ast::ExprPtr& one : expressions) {
    ast::WalkExprs(*one, [&](const ast::Expr& part) {
      const auto* const call = ast::TryAs<ast::FunctionCall>(&part);
      if (part.kind == ast::ExprKind::kSubquery ||
          (call != nullptr && (call->name.size() != 2 || call->name[0] != kSchema)))
        status = Signaled("HY000", 1564, "This partition function is not allowed");
      const auto* const name = ast::TryAs<ast::ColumnRef>(&part);
      if (name != nullptr && !name->star &&
          std::ranges::none_of(table.columns, [name](const catalog::Column& column) {
            return !column.dropped && EqualsIgnoringCase(column.name, name->names.back());
          })) {
        status = Signaled(
            "42S22", 1054,
            fmt::format("Unknown column '{}' in 'partition function'", name->names.back()));
      }
      return ast::WalkStep::kDescend;
    });
  }
  return status;
}

Status CheckPartitioning(DerivationHost& host, const catalog::Table& table,
                         const Partitioning& whole) {
  HELIOS_TRY(CheckPartitionExpressions(table, whole.key));
  std::set<std::string> names;
  for (const Partition& one : whole.partitions) {
    HELIOS_TRY(CheckPartitionExpressions(table, one.values));
    if (!names.insert(AsciiLower(one.name)).second)
      return Signaled("HY000", 1517, "Duplicate partition name " + one.name);
  }
  HELIOS_TRY(const auto is_sound, host.Evaluate(*whole.IsSound()));
  if (is_sound == "1") return Status::Ok();
  return whole.method == Partitioning::Method::kRange
             ? Signaled("HY000", 1493,
                        "VALUES LESS THAN value must be strictly increasing for each partition")
             : Signaled("HY000", 1495, "Multiple definition of same constant in list partitioning");
}

// `may_lose_rows`: some may have no partition any more, which is an error.
Status SavePartitioning(DerivationHost& host, const ast::RelationName& name,
                        const Partitioning& whole, bool may_lose_rows) {
  HELIOS_TRY(const catalog::Table* const table, host.LockTable(name));
  HELIOS_TRY(CheckPartitioning(host, *table, whole));
  if (table->FindConstraint(kPartitionCheck) != nullptr)
    HELIOS_TRY(host.Run(MakeAlter(name, ast::AlterAction::kDropConstraint, kPartitionCheck)));
  auto set = MakeAlter(name, whole.partitions.empty() ? ast::AlterAction::kResetOptions
                                                      : ast::AlterAction::kSetOptions);
  set->commands[0].options = {
      whole.partitions.empty()
          ? ast::Option{.name = catalog::kLogicalPartitionsOption}
          : dialect::MakeOption(catalog::kLogicalPartitionsOption, whole.Show())};
  HELIOS_TRY(host.Run(std::move(set)));
  if (whole.partitions.empty() || whole.partitions.back().values.empty()) return Status::Ok();
  auto check = std::make_unique<ast::Constraint>();
  check->constraint = ast::ConstraintKind::kCheck;
  check->name = kPartitionCheck;
  check->expr = whole.Holds(0, whole.partitions.size());
  check->not_valid = !may_lose_rows;
  auto add = MakeAlter(name, ast::AlterAction::kAddConstraint);
  add->commands[0].constraint = std::move(check);
  return host.Run(std::move(add));
}

Status EmptyPartition(DerivationHost& host, const catalog::Table& table, ast::ExprPtr holds) {
  if (!table.referenced_by.empty() ||
      std::ranges::any_of(table.triggers, [](const catalog::Trigger& one) {
        return one.Is(catalog::Trigger::kDelete);
      })) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "emptying a partition is not supported with a DELETE trigger or a foreign key to the "
            "table");
  }
  auto remove = Make<ast::DeleteStatement>(-1);
  remove->relation = dialect::NameOfObject(host.snapshot(), table);
  remove->where = std::move(holds);
  return host.Run(std::move(remove));
}

Status ChangePartitions(DerivationHost& host, const ast::RelationName& name,
                        const PartitionChange& change) {
  using enum PartitionChange::Kind;
  if (change.kind == kDefine)
    return SavePartitioning(host, name, change.given, /*may_lose_rows=*/true);
  HELIOS_TRY(const catalog::Table* const table, host.LockTable(name));
  HELIOS_TRY(Partitioning whole, PartitioningOf(*table));
  std::vector<Partition>& all = whole.partitions;
  if (all.empty())
    return Signaled("HY000", 1505,
                    "Partition management on a not partitioned table is not possible");
  if (whole.method == Partitioning::Method::kHash)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("changing single partitions by HASH or KEY is not supported");
  if (!change.given.partitions.empty() && change.given.method != whole.method)
    return Signaled("HY000", 1480, "The values of the partition do not fit its method");
  HELIOS_TRY(CheckPartitioning(host, *table, whole));
  size_t place = all.size();
  for (const std::string& wanted : change.names) {
    const auto found = std::ranges::find_if(
        all, [&wanted](const Partition& one) { return EqualsIgnoringCase(one.name, wanted); });
    if (found == all.end())
      return Signaled("HY000", 1507, "Error in list of partitions: " + wanted);
    const auto at = static_cast<size_t>(found - all.begin());
    place = std::min(place, at);
    if (change.kind != kReorganize)
      HELIOS_TRY(EmptyPartition(host, *table, whole.Holds(at, at + 1)));
    if (change.kind != kTruncate) all.erase(found);
  }
  for (const Partition& one : change.given.partitions) {
    Partition& copy = *all.insert(all.begin() + static_cast<ptrdiff_t>(place++),
                                  Partition{one.name, one.written, {}});
    for (const ast::ExprPtr& value : one.values) copy.values.push_back(ast::Clone(*value));
  }
  if (all.empty())
    return Signaled("HY000", 1508, "Cannot remove all partitions, use DROP TABLE instead");
  return SavePartitioning(host, name, whole, change.kind == kReorganize);
}

}  // namespace

bool ReadPartitionChange(Parser& parser, Definition* definition) {
  using enum PartitionChange::Kind;
  PartitionChange change;
  if (parser.Take(Word::kPartition, Word::kBy)) {
    change.given = ReadPartitioning(parser);
  } else if (parser.Take("remove")) {
    parser.Expect("partitioning");
  } else if (parser.Take(Word::kAdd, Word::kPartition)) {
    change.kind = kAdd;
  } else if (parser.IsAhead(Word::kPartition)) {
    if (!parser.Is(Word::kDrop) && !parser.Is(Word::kTruncate) && !parser.Is("reorganize"))
      parser.Refuse("this change of partitions");
    change.kind = parser.Is(Word::kDrop)       ? kDrop
                  : parser.Is(Word::kTruncate) ? kTruncate
                                               : kReorganize;
    parser.Advance();
    parser.Advance();
    dialect::ReadList(parser, [&] { change.names.push_back(parser.ReadName()); });
  } else {
    return false;
  }
  if (change.kind == kReorganize) parser.Expect(Word::kInto);
  if (change.kind == kReorganize || change.kind == kAdd)
    change.given.method = ReadPartitions(parser, &change.given.partitions);
  definition->AddAfter(MakeDerived(
      "ALTER TABLE", [table = definition->table(), change = std::move(change)](
                         DerivationHost& host) { return ChangePartitions(host, table, change); }));
  return true;
}

ast::StatementPtr MakePartitionKeyCheck(const ast::RelationName& table) {
  return MakeDerived("ALTER TABLE", [table](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Table* const found, host.FindTable(table));
    if (found == nullptr) return Status::Ok();
    HELIOS_TRY(const Partitioning whole, PartitioningOf(*found));
    return CheckPartitionExpressions(*found, whole.key);
  });
}

}  // namespace helios::sql::mysql
