#include "query/ddl/tables/statistics_objects.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/expr/function_registry.h"
#include "common/types/codec/key_codec.h"
#include "common/types/text.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/tables/own_columns.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"
#include "query/session/access/schema_usage.h"
#include "query/session/notices.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/walk.h"
#include "query/sql/planner.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::StatisticsObject;

constexpr int32_t kTargetMax = 10'000;

std::string Dotted(const ast::NameList& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ".") + name;
  return text;
}

// Null: there is none.
Result<const StatisticsObject*> LookUpStatistics(SessionCatalog& catalog,
                                                 const ast::NameList& names) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (names.size() > 1) {
    HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, names[names.size() - 2]));
    if (schema->oid != catalog.temporary_schema() && !MayUse(*snapshot, catalog.role(), *schema)) {
      return PermissionDenied(*schema);
    }
    return catalog::FindStatistics(*snapshot, schema->oid, names.back());
  }
  for (const Oid schema : catalog.SearchPath()) {
    const StatisticsObject* found = catalog::FindStatistics(*snapshot, schema, names.back());
    if (found != nullptr) return found;
  }
  return static_cast<const StatisticsObject*>(nullptr);
}

// --- what statistics are on

// Whether values of the type can be sorted.
bool HasOrder(SessionCatalog& catalog, SqlType type) {
  const catalog::CatalogTypeLookup& lookup = catalog.Lookup();
  const Oid base = sql::plan::WithoutDomains(type, lookup).oid;
  if (ElementTypeOf(base, &lookup) != kInvalidOid) {
    return HasOrder(catalog, {ElementTypeOf(base, &lookup)});
  }
  return IsKeyType(base, PhysicalTypeOf(base, &lookup)) &&
         (expr::LessOperator(base) != nullptr || lookup.FindUserType(base) != nullptr);
}

Status OnSystemColumn() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("statistics creation on system columns is not supported");
}

Status CheckColumn(SessionCatalog& catalog, const catalog::Column& column) {
  if (HasOrder(catalog, column.type)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message(
          "column \"{}\" cannot be used in statistics because its type {} has no default btree "
          "operator class",
          column.name, FormatType({column.type.oid, -1}, &catalog.Lookup()));
}

// `is_only`: statistics on a single expression do without an order.
Status CheckExpression(SessionCatalog& catalog, SqlType type, bool is_only) {
  if (is_only || HasOrder(catalog, type)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message(
          "expression cannot be used in multivariate statistics because its type {} has no "
          "default btree operator class",
          FormatType({type.oid, -1}, &catalog.Lookup()));
}

// `names`: those of stored text; null: a user has written the expression.
Result<StatisticsObject::Expression> BindExpression(SessionCatalog& catalog, const ast::Expr& expr,
                                                    const catalog::Table& table,
                                                    const sql::VariableNames* names = nullptr) {
  const std::vector<sql::TableColumn> columns = sql::LiveColumnsOf(table);
  sql::PlannerContext context = catalog.MakePlannerContext();
  context.variables = names;
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(*WithoutSchema(expr, *catalog.Current(), table), table.name, columns,
                               sql::ExpressionPurpose::kStatistics, {}, "", context));
  return StatisticsObject::Expression{std::move(bound.sql), bound.expr->type};
}

bool NamesColumn(const ast::Expr& expr, const std::function<bool(const std::string&)>& is_meant) {
  bool found = false;
  ast::WalkExprs(expr, [&](const ast::Expr& node) {
    const auto* column = ast::TryAs<ast::ColumnRef>(&node);
    found |= column != nullptr && !column->names.empty() && is_meant(column->names.back());
    return found ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
  return found;
}

// What the statement lists. PostgreSQL looks at expressions before it looks for the name of the
// statistics object, and at columns after that.
struct Members {
  std::vector<std::string> columns;
  std::vector<StatisticsObject::Expression> expressions;
  size_t count() const { return columns.size() + expressions.size(); }
};

Result<Members> ReadMembers(SessionCatalog& catalog, const catalog::Table& table,
                            const std::vector<ast::IndexElement>& parts) {
  Members members;
  for (const ast::IndexElement& part : parts) {
    if (part.expr == nullptr) {
      members.columns.push_back(part.column);
      continue;
    }
    // The table's name stands for its whole row, which counts as one.
    const bool has_system_column = NamesColumn(*part.expr, [&](const std::string& name) {
      return table.FindColumn(name) == nullptr && (IsSystemColumnName(name) || name == table.name);
    });
    if (has_system_column) return OnSystemColumn();
    HELIOS_TRY(StatisticsObject::Expression bound, BindExpression(catalog, *part.expr, table));
    // A column in brackets.
    if (const auto* column = ast::TryAs<ast::ColumnRef>(part.expr.get())) {
      members.columns.push_back(column->names.back());
    } else {
      members.expressions.push_back(std::move(bound));
    }
  }
  return members;
}

Status SetMembers(SessionCatalog& catalog, const catalog::Table& table, Members members,
                  StatisticsObject* object) {
  if (members.count() > catalog::kStatisticsMembersMax) {
    return Error(ErrorCode::kTooManyColumns)
        .Message("cannot have more than {} columns in statistics", catalog::kStatisticsMembersMax);
  }
  for (const std::string& name : members.columns) {
    const catalog::Column* column = table.FindColumn(name);
    if (column == nullptr && IsSystemColumnName(name)) return OnSystemColumn();
    if (column == nullptr) {
      return Error(ErrorCode::kUndefinedColumn).Message("column \"{}\" does not exist", name);
    }
    HELIOS_TRY(CheckColumn(catalog, *column));
    object->columns.push_back(column->number);
  }
  for (const StatisticsObject::Expression& expression : members.expressions) {
    HELIOS_TRY(CheckExpression(catalog, expression.type, members.count() == 1));
  }
  std::ranges::sort(object->columns);
  object->expressions = std::move(members.expressions);
  return Status::Ok();
}

Status CheckDuplicates(const StatisticsObject& object) {
  if (std::ranges::adjacent_find(object.columns) != object.columns.end()) {
    return Error(ErrorCode::kDuplicateColumn)
        .Message("duplicate column name in statistics definition");
  }
  std::set<std::string_view> texts;
  for (const StatisticsObject::Expression& expression : object.expressions) {
    if (texts.insert(expression.sql.text).second) continue;
    return Error(ErrorCode::kDuplicateColumn)
        .Message("duplicate expression in statistics definition");
  }
  return Status::Ok();
}

// Requires: the object has its members.
Status SetKinds(const ast::NameList& names, StatisticsObject* object) {
  const bool is_expression = object->columns.empty() && object->expressions.size() == 1;
  if (is_expression && !names.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "when building statistics on a single expression, statistics kinds may not be "
            "specified");
  }
  static constexpr std::pair<std::string_view, char> kKinds[] = {
      {"ndistinct", 'd'}, {"dependencies", 'f'}, {"mcv", 'm'}};
  for (const std::string& name : names) {
    const bool is_known =
        std::ranges::any_of(kKinds, [&](const auto& one) { return one.first == name; });
    if (is_known) continue;
    return Error(ErrorCode::kSyntaxError).Message("unrecognized statistics kind \"{}\"", name);
  }
  if (object->member_count() < 2 && !is_expression) {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("extended statistics require at least 2 columns");
  }
  for (const auto& [name, letter] : kKinds) {
    if (is_expression) break;
    if (names.empty() || std::ranges::find(names, name) != names.end()) object->kinds += letter;
  }
  if (!object->expressions.empty()) object->kinds += 'e';
  return Status::Ok();
}

// --- the table

Status WrongKind(const catalog::Object& relation) {
  const std::string kind = KindName(relation);
  return Error(ErrorCode::kWrongObjectType)
      .Message("cannot define statistics for relation \"{}\"", relation.name)
      .Detail("This operation is not supported for {}.", kind == "index" ? "indexes" : kind + "s");
}

Result<const catalog::Table*> FindTarget(SessionCatalog& catalog,
                                         const ast::CreateStatisticsStatement& statement) {
  const auto* from =
      statement.from.empty() ? nullptr : ast::TryAs<ast::FromTable>(statement.from[0].get());
  if (from == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("CREATE STATISTICS only supports relation names in the FROM clause");
  }
  if (NamesSystemTable(catalog, from->relation)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied: \"{}\" is a system catalog", from->relation.name);
  }
  HELIOS_TRY(const catalog::Object* relation, FindRelation(catalog, from->relation));
  if (statement.from.size() > 1) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("only a single relation is allowed in CREATE STATISTICS");
  }
  if (relation->kind() != catalog::ObjectKind::kTable) return WrongKind(*relation);
  const auto& table = static_cast<const catalog::Table&>(*relation);
  if (table.table_kind == catalog::TableKind::kView) return WrongKind(table);
  HELIOS_TRY(sql::RefuseForeign(&table, "CREATE STATISTICS"));
  HELIOS_TRY(RequireOwner(catalog, table));
  const Oid oid = table.oid;
  HELIOS_TRY(catalog.LockRelation(oid, hidb::TableLockMode::kShareUpdateExclusive, table.name));
  return catalog.Current()->FindTable(oid);
}

// table_column_expr_stat, with a number behind when another object of the schema has it.
std::string ChooseStatisticsName(const catalog::Snapshot& snapshot, const catalog::Table& table,
                                 const StatisticsObject& object) {
  std::string members;
  for (const int16_t number : object.columns) {
    members += (members.empty() ? "" : "_") + table.FindColumn(number)->name;
  }
  for (size_t i = 0; i < object.expressions.size(); ++i) {
    members += members.empty() ? "expr" : "_expr";
  }
  std::vector<std::string> taken;
  for (const StatisticsObject* other : catalog::StatisticsObjects(snapshot)) {
    if (other->schema == object.schema) taken.push_back(other->name);
  }
  return ChooseName(snapshot, object.schema, table.name, members, "stat", taken);
}

Result<const StatisticsObject*> FindStatisticsByNames(SessionCatalog& catalog,
                                                      const ast::NameList& names) {
  HELIOS_TRY(const StatisticsObject* found, LookUpStatistics(catalog, names));
  if (found != nullptr) return found;
  return Error(ErrorCode::kUndefinedObject)
      .Message("statistics object \"{}\" does not exist", Dotted(names));
}

}  // namespace

Status RunCreateStatistics(SessionCatalog& catalog,
                           const ast::CreateStatisticsStatement& statement) {
  HELIOS_TRY(const catalog::Table* target, FindTarget(catalog, statement));
  const Oid table_oid = target->oid;
  auto object = std::make_shared<StatisticsObject>();
  object->table = table_oid;
  HELIOS_TRY(Members members, ReadMembers(catalog, *target, statement.parts));
  // Only this session sees a temporary table, so that what belongs to it lies with it.
  object->schema = target->schema;
  if (!statement.name.empty() && !target->temporary) {
    HELIOS_TRY(object->schema, CreationSchema(catalog, statement.name));
    // Another session may drop the table, and does not know of objects that only this one has.
    if (object->schema == catalog.temporary_schema()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot create statistics of a lasting table in a temporary schema");
    }
  }
  HELIOS_TRY(RequireCreate(catalog, object->schema));
  if (!statement.name.empty()) {
    object->name = statement.name.back();
    HELIOS_TRY(catalog.LockName(object->schema, object->name));
  }
  DdlEditor editor(catalog);
  const catalog::Table* table = editor.current().FindTable(table_oid);
  HELIOS_CHECK(table != nullptr);  // It is locked.
  if (!object->name.empty() &&
      catalog::FindStatistics(editor.current(), object->schema, object->name) != nullptr) {
    const std::string message =
        fmt::format("statistics object \"{}\" already exists", object->name);
    if (!statement.if_not_exists) return Error(ErrorCode::kDuplicateObject).Message("{}", message);
    catalog.state().SendNotice(SkipNotice("42710", message));
    return Status::Ok();
  }
  HELIOS_TRY(SetMembers(catalog, *table, std::move(members), object.get()));
  HELIOS_TRY(SetKinds(statement.kinds, object.get()));
  HELIOS_TRY(CheckDuplicates(*object));
  if (object->name.empty()) object->name = ChooseStatisticsName(editor.current(), *table, *object);
  HELIOS_TRY(object->owner, OwnerOfNew(catalog));
  HELIOS_TRY(object->oid, catalog.NewOid());
  editor.Put(std::move(object));
  editor.Save();
  return Status::Ok();
}

Status RunAlterStatistics(SessionCatalog& catalog, const ast::AlterStatisticsStatement& statement) {
  int32_t target = statement.target;
  if (target < -1) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("statistics target {} is too low", target);
  }
  if (target > kTargetMax) {
    target = kTargetMax;
    catalog.state().SendNotice(Notice::Severity::kWarning, "22023",
                               fmt::format("lowering statistics target to {}", target));
  }
  Result<const StatisticsObject*> looked_up = LookUpStatistics(catalog, statement.name);
  const bool is_missing =
      looked_up.ok() ? *looked_up == nullptr : looked_up.status().Is(ErrorCode::kInvalidSchemaName);
  if (is_missing && statement.if_exists) {
    catalog.state().SendNotice(SkipNotice(
        "00000", fmt::format("statistics object \"{}\" does not exist", Dotted(statement.name))));
    return Status::Ok();
  }
  HELIOS_TRY(const StatisticsObject* found, FindStatisticsByNames(catalog, statement.name));
  HELIOS_TRY(RequireOwner(catalog, *found));
  const Oid oid = found->oid;
  // An ANALYZE that is at work puts the object too.
  const catalog::Table* table = catalog.Current()->FindTable(found->table);
  HELIOS_CHECK(table != nullptr);  // The object would have gone with it.
  HELIOS_TRY(
      catalog.LockRelation(table->oid, hidb::TableLockMode::kShareUpdateExclusive, table->name));
  DdlEditor editor(catalog);
  if (catalog::FindStatistics(editor.current(), oid) == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("statistics object \"{}\" does not exist", Dotted(statement.name));
  }
  auto copy = editor.Copy<StatisticsObject>(oid);
  copy->target = target;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

bool IsVisibleStatistics(SessionCatalog& catalog, const StatisticsObject& object) {
  const Result<const StatisticsObject*> found = LookUpStatistics(catalog, {object.name});
  return found.ok() && *found != nullptr && (*found)->oid == object.oid;
}

Status CopyStatistics(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& source,
                      const std::map<int16_t, int16_t>& numbers, bool with_comments,
                      const catalog::Table& table) {
  for (const StatisticsObject* like : catalog::StatisticsOf(editor.current(), source.oid)) {
    auto copy = std::make_shared<StatisticsObject>(*like);
    copy->table = table.oid;
    copy->schema = table.schema;
    for (int16_t& number : copy->columns) number = numbers.at(number);
    std::ranges::sort(copy->columns);
    copy->target = -1;
    copy->facts = catalog::JointStatistics();
    if (!with_comments) copy->comments.clear();
    copy->name = ChooseStatisticsName(editor.current(), table, *copy);
    HELIOS_TRY(copy->owner, OwnerOfNew(catalog));
    HELIOS_TRY(copy->oid, catalog.NewOid());
    editor.Put(std::move(copy));
  }
  return Status::Ok();
}

Status FollowColumns(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& before,
                     const catalog::Table& after) {
  for (const StatisticsObject* object : catalog::StatisticsOf(editor.current(), before.oid)) {
    const auto uses = [&](const catalog::Column& column) {
      if (std::ranges::count(object->columns, column.number) > 0) return true;
      return std::ranges::any_of(object->expressions, [&](const auto& expression) {
        return sql::NamesRowColumn(expression.sql, column.name);
      });
    };
    bool is_dropped = false, is_changed = false;
    for (const catalog::Column& column : before.columns) {
      const catalog::Column* now = after.FindColumn(column.number);
      if (column.dropped || (now != nullptr && now->type == column.type) || !uses(column)) continue;
      (now == nullptr ? is_dropped : is_changed) = true;
    }
    if (is_dropped) {
      editor.Remove(object->oid);
      continue;
    }
    if (!is_changed) continue;
    auto copy = std::make_shared<StatisticsObject>(*object);
    copy->facts = catalog::JointStatistics();
    for (const int16_t number : copy->columns) {
      HELIOS_TRY(CheckColumn(catalog, *after.FindColumn(number)));
    }
    for (StatisticsObject::Expression& expression : copy->expressions) {
      HELIOS_TRY(const ast::ExprPtr tree, sql::ParseExpression(expression.sql.text));
      HELIOS_TRY(expression, BindExpression(catalog, *tree, after, &sql::NamesOfStoredText()));
      HELIOS_TRY(CheckExpression(catalog, expression.type, copy->member_count() == 1));
    }
    editor.Put(std::move(copy));
  }
  return Status::Ok();
}

namespace {

Result<const catalog::Object*> FindNamedStatistics(SessionCatalog& catalog, ast::ObjectType,
                                                   const ast::ObjectName& name) {
  HELIOS_TRY(const StatisticsObject* found, FindStatisticsByNames(catalog, name.names));
  return found;
}

Result<const catalog::Object*> FindDroppedStatistics(SessionCatalog& catalog,
                                                     const ast::DropStatement& statement,
                                                     const ast::ObjectName& name) {
  Result<const catalog::Object*> found = FindNamedStatistics(catalog, statement.object_type, name);
  const bool is_missing = found.status().Is(ErrorCode::kUndefinedObject) ||
                          found.status().Is(ErrorCode::kInvalidSchemaName);
  if (!statement.if_exists || !is_missing) return found;
  catalog.state().SendNotice(SkipNotice("00000", found.status().info().message));
  return static_cast<const catalog::Object*>(nullptr);
}

Status RequireFreeStatistics(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                             const catalog::Object& object) {
  if (catalog::FindStatistics(snapshot, schema.oid, object.name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject)
      .Message("statistics object \"{}\" already exists in schema \"{}\"", object.name,
               schema.name);
}

std::string DescribeStatistics(SessionCatalog& catalog, const catalog::Object& object) {
  const catalog::Schema* schema = catalog.Current()->FindSchema(object.schema);
  const bool is_short = schema == nullptr ||
                        IsVisibleStatistics(catalog, static_cast<const StatisticsObject&>(object));
  return "statistics object " + (is_short ? "" : QuoteIdentifier(schema->name) + ".") +
         QuoteIdentifier(object.name);
}

}  // namespace

constinit const KindActions kStatisticsActions = {
    .kind = catalog::ObjectKind::kStatistics,
    .find = FindNamedStatistics,
    .find_dropped = FindDroppedStatistics,
    .rename = RenameInSchema,
    .require_free = RequireFreeStatistics,
    .require_comment_right = RequireOwner,
    .describe = DescribeStatistics,
    .identify = IdentifyInSchema,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
