// CREATE TABLE, with LIKE, and the options of sequences.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/field_options.h"
#include "common/catalog/index_names.h"
#include "common/catalog/partition.h"
#include "common/catalog/update_time.h"
#include "common/types/io.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/foreign_data/foreign_tables.h"
#include "query/ddl/handlers.h"
#include "query/ddl/partitions/inheritance.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/partitions/partitions.h"
#include "query/ddl/sharding/shards.h"
#include "query/ddl/tables/statistics_objects.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/tables/table_options.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace {

Status NotSupported(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported).Message("{} is not supported", what);
}

Status CheckSupported(const ast::CreateTableStatement& statement) {
  if (statement.of_type != nullptr) return NotSupported("CREATE TABLE OF");
  return Status::Ok();
}

Status SetOnCommit(ast::OnCommit on_commit, catalog::Table* table) {
  if (on_commit != ast::OnCommit::kNone && !table->temporary) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("ON COMMIT can only be used on temporary tables");
  }
  if (on_commit == ast::OnCommit::kDeleteRows) {
    table->on_commit = catalog::Table::OnCommit::kDelete;
  }
  if (on_commit == ast::OnCommit::kDrop) table->on_commit = catalog::Table::OnCommit::kDrop;
  return Status::Ok();
}

// IF NOT EXISTS: whether there is such a relation, which the client is told then. Nothing else of
// the statement counts in that case. Otherwise nobody can make one before the transaction ends.
Result<bool> IsThereAlready(SessionCatalog& catalog, const ast::CreateTableStatement& statement) {
  if (!statement.if_not_exists) return false;
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.relation));
  HELIOS_TRY(catalog.LockName(schema, statement.relation.name));
  if (catalog.Current()->FindRelation(schema, statement.relation.name) == nullptr) return false;
  catalog.state().SendNotice(
      SkipNotice("42P07", Error(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateRelation)
                              .Message("relation \"{}\" already exists", statement.relation.name)));
  return true;
}

// The table without columns.
Result<std::shared_ptr<catalog::Table>> BeginTable(SessionCatalog& catalog,
                                                   const ast::CreateTableStatement& statement,
                                                   Oid parent) {
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.relation));
  auto table = std::make_shared<catalog::Table>();
  table->temporary = schema == catalog.temporary_schema();
  table->unlogged =
      !table->temporary && statement.relation.persistence == ast::Persistence::kUnlogged;
  if (statement.partition_by != nullptr) table->table_kind = catalog::TableKind::kPartitioned;
  if (statement.server.empty()) {
    HELIOS_TRY(table->group, GroupOfNewTable(catalog, statement.tablespace, *table,
                                             catalog.Current()->FindTable(parent)));
  }
  HELIOS_TRY(catalog.LockName(schema, statement.relation.name));
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  HELIOS_TRY(RequireFreeTableName(*snapshot, schema, statement.relation.name));
  HELIOS_TRY(table->oid, catalog.NewOid());
  table->storage_id = table->oid;
  table->name = statement.relation.name;
  table->schema = schema;
  HELIOS_TRY(table->owner, OwnerOfNewIn(catalog, schema));
  HELIOS_TRY(SetOnCommit(statement.on_commit, table.get()));
  if (statement.takes_schema_collation) {
    table->default_collation = snapshot->FindSchema(schema)->default_collation;
  }
  HELIOS_TRY(SetOptions(statement.options, table.get()));
  if (!statement.server.empty()) HELIOS_TRY(MakeForeign(catalog, statement, table.get()));
  ApplyDefaultPrivileges(catalog, table.get());
  return table;
}

Status AddColumns(const ast::CreateTableStatement& statement, TableBuilder& builder) {
  size_t column = 0;
  for (const ast::LikeClause& like : statement.likes) {
    for (; column < like.before_column; ++column) {
      HELIOS_TRY(builder.AddColumn(statement.columns[column]));
    }
    HELIOS_TRY(builder.AddLike(like));
  }
  for (; column < statement.columns.size(); ++column) {
    HELIOS_TRY(builder.AddColumn(statement.columns[column]));
  }
  return Status::Ok();
}

}  // namespace

Status RunCreateTable(QueryRunner& runner, const ast::CreateTableStatement& statement) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(CheckSupported(statement));
  HELIOS_TRY(const bool is_there, IsThereAlready(catalog, statement));
  if (is_there) return Status::Ok();
  Oid parent_oid = kInvalidOid;
  if (statement.partition_of != nullptr) {
    HELIOS_TRY(parent_oid, TakeParent(catalog, statement.inherits.front()));
  }
  HELIOS_TRY(const std::vector<Oid> parents, TakeInherited(catalog, statement));
  for (const Oid oid : parents) {
    HELIOS_TRY(CheckMayShareConstraints(*catalog.Glance().FindTable(oid)));
  }
  HELIOS_TRY(const std::shared_ptr<catalog::Table> table,
             BeginTable(catalog, statement, parent_oid));
  DdlEditor editor(catalog);
  TableBuilder builder(catalog, editor, table);
  std::vector<ast::Constraint> inherited;  // Until the builder has made them.
  if (parent_oid != kInvalidOid) {
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
    const catalog::Table& parent = *snapshot->FindTable(parent_oid);
    HELIOS_TRY(CheckPersistence("create", parent, *table));
    table->partition_of = parent_oid;
    HELIOS_TRY(builder.Inherit(parent));
    for (const ast::ColumnDefinition& column : statement.columns) {
      HELIOS_TRY(builder.ChangeInherited(column));
    }
    HELIOS_TRY(table->partition_bound,
               MakePartitionBound(runner, *statement.partition_of, parent, table->name));
    HELIOS_TRY(CheckDefaultPartition(runner, parent, *table, *table->partition_bound));
    inherited = KeysAsWritten(*snapshot, parent);
  } else {
    HELIOS_TRY(builder.InheritFrom(parents));
    HELIOS_TRY(AddColumns(statement, builder));
    HELIOS_TRY(builder.CheckInherited());
  }
  HELIOS_TRY(ResolveColumnLists(statement.options, catalog.Lookup(), table.get()));
  if (parent_oid != kInvalidOid) {
    InheritShardOptions(*catalog.Current()->FindTable(parent_oid), table.get());
  }
  if (statement.partition_by != nullptr) {
    table->storage_id = 0;
    HELIOS_TRY(table->partition_key, MakePartitionKey(catalog, *statement.partition_by, *table));
  }
  for (const ast::Constraint& constraint : inherited) {
    HELIOS_TRY(builder.AddConstraint(constraint, ""));
  }
  for (const ast::Constraint& constraint : statement.constraints) {
    HELIOS_TRY(builder.AddConstraint(constraint, ""));
  }
  HELIOS_TRY(builder.FinishConstraints());
  HELIOS_TRY(PlaceRows(catalog, editor.current(), table.get()));
  HELIOS_TRY(builder.Finish());
  if (parent_oid != kInvalidOid) {
    auto parent = editor.Copy<catalog::Table>(parent_oid);
    HELIOS_TRY(InsertPartition(catalog, editor.current(), *table, parent.get()));
    editor.Put(std::move(parent));
  }
  editor.Save();
  if (parent_oid != kInvalidOid) {
    return CompletePartition(runner, parent_oid, table->oid);
  }
  // Nobody else can see the table, but the lock keeps its later life in this transaction uniform.
  return catalog.LockRelation(table->oid, hidb::TableLockMode::kAccessExclusive, table->name);
}

Status TableBuilder::Inherit(const catalog::Table& above) {
  std::map<int16_t, int16_t> numbers;
  HELIOS_TRY(CopyColumns(
      above, ast::LikeClause::kDefaults | ast::LikeClause::kGenerated | ast::LikeClause::kStorage,
      &numbers));
  for (const catalog::Constraint& constraint : above.constraints) {
    if (constraint.kind != catalog::ConstraintKind::kCheck) continue;
    catalog::Constraint copy = constraint;
    HELIOS_TRY(copy.oid, catalog_.NewOid());
    for (int16_t& number : copy.columns) number = numbers[number];
    table_->constraints.push_back(std::move(copy));
  }
  return Status::Ok();
}

Status TableBuilder::ChangeInherited(const ast::ColumnDefinition& definition) {
  for (size_t i = 0; i < table_->columns.size(); ++i) {
    if (table_->columns[i].name != definition.name) continue;
    for (const ast::Constraint& constraint : definition.constraints) {
      if (constraint.constraint == ast::ConstraintKind::kDefault) {
        table_->columns[i].default_sql.clear();
      }
      HELIOS_TRY(ApplyColumnConstraint(constraint, i));
    }
    return Status::Ok();
  }
  return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
      .Message("column \"{}\" does not exist", definition.name);
}

namespace {

// 0A000 when a stored expression of the source takes its rows as a whole: those of the new table
// are of another type. `detail` says what has the expression.
Status RefuseWholeRows(const catalog::Definition& stored, const catalog::Table& source,
                       const std::string& detail) {
  if (stored.empty()) return Status::Ok();
  HELIOS_TRY(const ast::ExprPtr tree, sql::ParseExpression(stored.text));
  const bool has_columns_alone = ast::WalkExprs(*tree, [&source](const ast::Expr& node) {
    const auto* named = ast::TryAs<ast::ColumnRef>(&node);
    if (named == nullptr) return ast::WalkStep::kDescend;
    const bool is_column = !named->star && source.FindColumn(named->names.back()) != nullptr;
    return is_column ? ast::WalkStep::kDescend : ast::WalkStep::kStop;
  });
  if (has_columns_alone) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot convert whole-row table reference")
      .Detail("{}", detail);
}

}  // namespace

Status TableBuilder::AddLike(const ast::LikeClause& like) {
  HELIOS_TRY(const catalog::Table* source, FindTableOrView(catalog_, like.relation));
  if (!HasPrivilege(*catalog_.Current(), catalog_.role(), *source,
                    static_cast<catalog::PrivilegeMask>(catalog::Privilege::kSelect))) {
    return PermissionDenied(*source);
  }
  const bool with_comments = (like.including & ast::LikeClause::kComments) != 0;
  std::map<int16_t, int16_t> numbers;
  HELIOS_TRY(CopyColumns(*source, like.including, &numbers));
  if ((like.including & ast::LikeClause::kDialectFields) != 0) {
    table_->default_collation = source->default_collation;
    if (const auto found = source->options.find(catalog::kLogicalPartitionsOption);
        found != source->options.end())
      table_->options.insert(*found);
  }
  if ((like.including & ast::LikeClause::kConstraints) != 0) {
    for (const catalog::Constraint& constraint : source->constraints) {
      if (constraint.kind != catalog::ConstraintKind::kCheck) continue;
      HELIOS_TRY(RefuseWholeRows(
          constraint.check_sql, *source,
          fmt::format("Constraint \"{}\" contains a whole-row reference to table \"{}\".",
                      constraint.name, source->name)));
      catalog::Constraint copy = constraint;
      HELIOS_TRY(copy.oid, catalog_.NewOid());
      for (int16_t& number : copy.columns) number = numbers[number];
      copy.is_local = true;
      if (!with_comments) copy.comment.clear();
      HELIOS_TRY(const bool is_known, MergeCheck(copy));
      if (!is_known) table_->constraints.push_back(std::move(copy));
    }
  }
  if ((like.including & ast::LikeClause::kStatistics) != 0) {
    HELIOS_TRY(CopyStatistics(catalog_, editor_, *source, numbers, with_comments, *table_));
  }
  if ((like.including & ast::LikeClause::kIndexes) == 0) return Status::Ok();
  for (const Oid oid : source->indexes) {
    HELIOS_TRY(CopyIndex(*source, *editor_.current().FindIndex(oid), like.including));
  }
  return Status::Ok();
}

Status TableBuilder::CopyColumns(const catalog::Table& source, uint32_t including,
                                 std::map<int16_t, int16_t>* numbers) {
  for (const catalog::Column& column : source.columns) {
    if (column.dropped) continue;
    if (IsDefined(column.name)) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", column.name);
    }
    catalog::Column copy;
    copy.number = static_cast<int16_t>(table_->columns.size() + 1);
    copy.name = column.name;
    copy.type = column.type;
    copy.declared_type = column.declared_type;
    copy.not_null = column.not_null;
    copy.collation = column.collation;
    if ((including & ast::LikeClause::kStorage) != 0) copy.storage = column.storage;
    const uint32_t wanted =
        column.generated ? ast::LikeClause::kGenerated : ast::LikeClause::kDefaults;
    if ((including & wanted) != 0) {
      copy.default_sql = column.default_sql;
      copy.generated = column.generated;
    }
    const bool identity = column.identity != catalog::Identity::kNone &&
                          (including & ast::LikeClause::kIdentity) != 0;
    if (identity) copy.identity = column.identity;
    HELIOS_TRY(const size_t index, PlaceColumn(std::move(copy)));
    (*numbers)[column.number] = table_->columns[index].number;
    if (identity) HELIOS_TRY(AddSequence(index, {}, /*identity=*/true));
    if ((including & ast::LikeClause::kDialectFields) != 0 &&
        catalog::HasUpdateTime(source, column.name)) {
      HELIOS_TRY(const Oid trigger, catalog_.NewOid());
      catalog::SetUpdateTime(column.name, trigger, table_.get());
    }
    if ((including & ast::LikeClause::kComments) != 0) {
      const auto comment = source.comments.find(column.number);
      if (comment != source.comments.end()) {
        table_->comments[table_->columns[index].number] = comment->second;
      }
    }
  }
  return Status::Ok();
}

Status TableBuilder::CopyIndex(const catalog::Table& source, const catalog::Index& index,
                               uint32_t including) {
  IndexSpec spec;
  if ((including & ast::LikeClause::kDialectFields) != 0) {
    spec.local_name = {.name = catalog::LocalNameOf(index), .begins_with_table = true};
  }
  spec.unique = index.unique;
  spec.primary = index.primary;
  spec.nulls_distinct = index.nulls_distinct;
  spec.method = index.method;
  spec.options = index.options;
  spec.like = &index;
  const auto owner =
      std::ranges::find(source.constraints, index.constraint, &catalog::Constraint::oid);
  spec.excludes =
      owner != source.constraints.end() && owner->kind == catalog::ConstraintKind::kExclusion;
  spec.deferrable = owner != source.constraints.end() && owner->deferrable;
  const std::string what =
      fmt::format("Index \"{}\" contains a whole-row table reference.", index.name);
  HELIOS_TRY(RefuseWholeRows(index.predicate_sql, source, what));
  for (const catalog::IndexKey& part : index.keys) {
    if (part.column != 0) {
      spec.columns.push_back(source.FindColumn(part.column)->name);
      continue;
    }
    HELIOS_TRY(RefuseWholeRows(part.expression_sql, source, what));
    HELIOS_TRY(const ast::ExprPtr expr,
               sql::LoadExpression(part.expression_sql, catalog_.Current(), &source));
    spec.columns.push_back(NameOfPart(*expr));
  }
  for (const int16_t number : index.included) {
    spec.included.push_back(source.FindColumn(number)->name);
  }
  HELIOS_TRY(std::shared_ptr<catalog::Index> copy, AddIndex(spec));
  if ((including & ast::LikeClause::kComments) != 0) copy->comments = index.comments;
  if (owner == source.constraints.end()) return Status::Ok();
  catalog::Constraint key;
  key.kind = owner->kind;
  key.operators = owner->operators;
  key.deferrable = owner->deferrable;
  key.initially_deferred = owner->initially_deferred;
  return AddKeyOf(*copy, std::move(key));
}

namespace {

Status SequenceError(const std::string& message) {
  return Error(ErrorCode::kInvalidParameterValue).Message("{}", message);
}

struct SequenceRange {
  int64_t minimum, maximum;
};
SequenceRange RangeOf(Oid type) {
  if (type == type_oid::kInt2) return {INT16_MIN, INT16_MAX};
  if (type == type_oid::kInt4) return {INT32_MIN, INT32_MAX};
  return {INT64_MIN, INT64_MAX};
}

Result<int64_t> IntegerOption(const ast::Option& option) {
  if (option.value_kind == ast::OptionValueKind::kInteger) return option.integer;
  return ParseInt64(option.text);
}

// The sequence's bounds and its first value fit its type and each other.
Status CheckSequence(const catalog::Sequence& sequence, const std::optional<int64_t>& restart) {
  const SequenceRange range = RangeOf(sequence.type);
  if (sequence.maximum > range.maximum || sequence.maximum < range.minimum) {
    return SequenceError(fmt::format("MAXVALUE ({}) is out of range for sequence data type {}",
                                     sequence.maximum, FormatType({sequence.type}, nullptr)));
  }
  if (sequence.minimum < range.minimum || sequence.minimum > range.maximum) {
    return SequenceError(fmt::format("MINVALUE ({}) is out of range for sequence data type {}",
                                     sequence.minimum, FormatType({sequence.type}, nullptr)));
  }
  if (sequence.minimum >= sequence.maximum) {
    return SequenceError(fmt::format("MINVALUE ({}) must be less than MAXVALUE ({})",
                                     sequence.minimum, sequence.maximum));
  }
  if (sequence.start < sequence.minimum) {
    return SequenceError(fmt::format("START value ({}) cannot be less than MINVALUE ({})",
                                     sequence.start, sequence.minimum));
  }
  if (sequence.start > sequence.maximum) {
    return SequenceError(fmt::format("START value ({}) cannot be greater than MAXVALUE ({})",
                                     sequence.start, sequence.maximum));
  }
  if (restart.has_value() && (*restart < sequence.minimum || *restart > sequence.maximum)) {
    const bool low = *restart < sequence.minimum;
    return SequenceError(fmt::format("RESTART value ({}) cannot be {} than {} ({})", *restart,
                                     low ? "less" : "greater", low ? "MINVALUE" : "MAXVALUE",
                                     low ? sequence.minimum : sequence.maximum));
  }
  return Status::Ok();
}

}  // namespace

Status ApplySequenceOptions(SessionCatalog& catalog, const std::vector<ast::Option>& options,
                            catalog::Sequence* sequence, bool creating,
                            std::optional<int64_t>* restart) {
  bool has_minimum = false, has_maximum = false, has_start = false;
  bool default_minimum = creating, default_maximum = creating;
  for (const ast::Option& option : options) {
    if (option.name == "as") {
      HELIOS_TRY(const ast::TypeName type_name, sql::ParseTypeName(option.text));
      sql::PlannerContext context = catalog.MakePlannerContext();
      HELIOS_TRY(const SqlType type, sql::ResolveTypeName(type_name, context));
      if (!IsIntegerType(type.oid)) {
        return SequenceError("sequence type must be smallint, integer, or bigint");
      }
      const SequenceRange old_range = RangeOf(sequence->type);
      default_maximum |= sequence->maximum == old_range.maximum;
      default_minimum |= sequence->minimum == old_range.minimum;
      sequence->type = type.oid;
    } else if (option.name == "increment") {
      HELIOS_TRY(sequence->increment, IntegerOption(option));
    } else if (option.name == "minvalue") {
      has_minimum = option.value_kind != ast::OptionValueKind::kNone;
      default_minimum = !has_minimum;
      if (has_minimum) {
        HELIOS_TRY(sequence->minimum, IntegerOption(option));
      }
    } else if (option.name == "maxvalue") {
      has_maximum = option.value_kind != ast::OptionValueKind::kNone;
      default_maximum = !has_maximum;
      if (has_maximum) {
        HELIOS_TRY(sequence->maximum, IntegerOption(option));
      }
    } else if (option.name == "start") {
      has_start = true;
      HELIOS_TRY(sequence->start, IntegerOption(option));
    } else if (option.name == "restart") {
      *restart = sequence->start;
      if (option.value_kind != ast::OptionValueKind::kNone) {
        HELIOS_TRY(*restart, IntegerOption(option));
      } else if (has_start) {
        *restart = sequence->start;
      }
    } else if (option.name == "cache") {
      HELIOS_TRY(sequence->cache, IntegerOption(option));
    } else if (option.name == "cycle") {
      sequence->cycle = option.boolean;
    }
  }
  if (sequence->increment == 0) return SequenceError("INCREMENT must not be zero");
  if (sequence->cache <= 0) {
    return SequenceError(fmt::format("CACHE ({}) must be greater than zero", sequence->cache));
  }
  const SequenceRange range = RangeOf(sequence->type);
  const bool descending = sequence->increment < 0;
  if (default_maximum && !has_maximum) sequence->maximum = descending ? -1 : range.maximum;
  if (default_minimum && !has_minimum) sequence->minimum = descending ? range.minimum : 1;
  if (creating && !has_start) {
    sequence->start = descending ? sequence->maximum : sequence->minimum;
  }
  return CheckSequence(*sequence, *restart);
}

}  // namespace helios::compute
