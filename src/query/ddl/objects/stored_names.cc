#include "query/ddl/objects/stored_names.h"

#include <algorithm>
#include <functional>
#include <set>

#include "common/catalog/names.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/publication.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/user_operator.h"
#include "common/types/text.h"
#include "query/ddl/objects/mentioned_names.h"
#include "query/ddl/objects/stored_texts.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"
#include "query/sql/routines.h"
#include "query/sql/stored/routine_calls.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

// The tables in FROM at every level of a query.
void VisitTables(ast::Statement& statement, const std::function<void(ast::FromTable&)>& visit);

void VisitTables(ast::FromItem& item, const std::function<void(ast::FromTable&)>& visit) {
  if (auto* table = ast::TryAs<ast::FromTable>(&item)) visit(*table);
  if (auto* query = ast::TryAs<ast::FromSubquery>(&item)) VisitTables(*query->query, visit);
  if (auto* join = ast::TryAs<ast::FromJoin>(&item)) {
    VisitTables(*join->left, visit);
    VisitTables(*join->right, visit);
  }
}

void VisitTables(ast::Statement& statement, const std::function<void(ast::FromTable&)>& visit) {
  auto* select = ast::TryAs<ast::SelectStatement>(&statement);
  if (select == nullptr) return;
  if (select->with != nullptr) {
    for (ast::CommonTable& table : select->with->tables) VisitTables(*table.query, visit);
  }
  if (select->left != nullptr) VisitTables(*select->left, visit);
  if (select->right != nullptr) VisitTables(*select->right, visit);
  for (const ast::FromPtr& item : select->from) VisitTables(*item, visit);
}

void VisitAllTables(ast::Statement& query, const std::function<void(ast::FromTable&)>& visit) {
  VisitTables(query, visit);
  ast::WalkExprs(query, [&](ast::Expr& expr) {
    if (auto* subquery = ast::TryAs<ast::Subquery>(&expr)) VisitTables(*subquery->query, visit);
    return ast::WalkStep::kDescend;
  });
}

// Sub-selects of a policy name its own row by the table, which has got another name.
Status RenameRow(const std::string& old_name, const std::string& new_name,
                 ast::SelectStatement& query) {
  Status status;
  ast::WalkExprs(*query.targets[0].expr, [&](ast::Expr& expr) {
    auto* subquery = ast::TryAs<ast::Subquery>(&expr);
    if (subquery == nullptr) return ast::WalkStep::kDescend;
    std::set<std::string> aliases;
    VisitAllTables(*subquery->query, [&aliases](ast::FromTable& from) {
      aliases.insert(from.alias != nullptr ? from.alias->name : from.relation.name);
    });
    if (aliases.contains(old_name)) return ast::WalkStep::kSkip;  // It means another row there.
    if (aliases.contains(new_name)) {
      status =
          Error(ErrorCode::kFeatureNotSupported)
              .Message("cannot rename table \"{}\" because a policy of it uses the name \"{}\"",
                       old_name, new_name);
      return ast::WalkStep::kStop;
    }
    ast::WalkExprs(*subquery->query, [&](ast::Expr& inner) {
      auto* column = ast::TryAs<ast::ColumnRef>(&inner);
      if (column != nullptr && column->names[0] == old_name) column->names[0] = new_name;
      return ast::WalkStep::kDescend;
    });
    return ast::WalkStep::kSkip;
  });
  return status;
}

class NameEditor {
 public:
  // `context`: to find out which calls mean the function or operator that changes. Null: their
  // names tell.
  NameEditor(const NameChange& change, sql::PlannerContext* context)
      : change_(change), context_(context) {}

  // What the next expressions may name.
  void SetColumns(std::vector<sql::TableColumn> columns) { columns_ = std::move(columns); }

  bool EditExpr(ast::Expr& root) {
    changed_ = false;
    if (context_ != nullptr) calls_ = sql::CallsOf(change_.called, columns_, root, *context_);
    ast::WalkExprs(root, [this](ast::Expr& expr) { return Visit(expr, /*in_query=*/false); });
    ast::WalkTypes(root, [this](ast::TypeName& type) { EditType(type); });
    return changed_;
  }

  // `body`: the routine to whose body the query belongs; null: it belongs to none.
  bool EditQuery(ast::Statement& query, const catalog::Routine* body = nullptr) {
    changed_ = false;
    if (context_ != nullptr) calls_ = sql::CallsOf(change_.called, query, body, *context_);
    if (NamesRelations()) {
      VisitAllTables(query, [this](ast::FromTable& table) { EditTable(table); });
    }
    ast::WalkExprs(query, [this](ast::Expr& expr) { return Visit(expr, /*in_query=*/true); });
    ast::WalkTypes(query, [this](ast::TypeName& type) { EditType(type); });
    return changed_;
  }

 private:
  bool NamesRelations() const {
    return change_.kind == NameChange::Kind::kRelation || change_.kind == NameChange::Kind::kSchema;
  }

  bool Matches(const std::string& schema, const std::string& name) const {
    return schema == change_.old_schema &&
           (change_.kind == NameChange::Kind::kSchema || name == change_.old_name);
  }

  ast::NameList NewName(const std::string& name) const {
    return {change_.new_schema,
            change_.kind == NameChange::Kind::kSchema ? name : change_.new_name};
  }

  void EditTable(ast::FromTable& table) {
    if (!Matches(table.relation.schema, table.relation.name)) return;
    // Columns may be qualified by the old name: it stays as the alias.
    if (table.alias == nullptr && change_.kind == NameChange::Kind::kRelation &&
        change_.new_name != table.relation.name) {
      table.alias = std::make_unique<ast::Alias>();
      table.alias->name = table.relation.name;
    }
    const ast::NameList name = NewName(table.relation.name);
    table.relation.schema = name[0];
    table.relation.name = name[1];
    changed_ = true;
  }

  // 'schema.name', as nextval and casts to regclass have it.
  void EditRelationText(ast::Expr* expr) {
    if (const auto* cast = ast::TryAs<ast::Cast>(expr)) expr = cast->operand.get();
    auto* constant = ast::TryAs<ast::Constant>(expr);
    if (constant == nullptr || constant->constant_kind != ast::ConstantKind::kString) return;
    const auto parts = catalog::ParseQualifiedName(constant->text);
    if (!parts.ok() || parts->size() != 2 || !Matches((*parts)[0], (*parts)[1])) return;
    const ast::NameList name = NewName((*parts)[1]);
    constant->text = QuoteIdentifier(name[0]) + "." + QuoteIdentifier(name[1]);
    changed_ = true;
  }

  // A name behind its schema.
  void EditName(NameChange::Kind kind, ast::NameList& names) {
    const bool may_match = change_.kind == kind || change_.kind == NameChange::Kind::kSchema;
    if (!may_match || names.size() != 2 || !Matches(names[0], names[1])) return;
    names = NewName(names[1]);
    changed_ = true;
  }

  void EditType(ast::TypeName& type) {
    EditName(change_.has_row_type ? change_.kind : NameChange::Kind::kType, type.names);
  }

  ast::WalkStep Visit(ast::Expr& expr, bool in_query) {
    if (auto* cast = ast::TryAs<ast::Cast>(&expr)) {
      if (NamesRelations() && cast->type.names.back() == "regclass") {
        EditRelationText(cast->operand.get());
      }
    } else if (auto* call = ast::TryAs<ast::FunctionCall>(&expr)) {
      const std::string& name = call->name.back();
      const bool of_sequence = name == "nextval" || name == "currval" || name == "setval";
      if (NamesRelations() && of_sequence && !call->args.empty()) {
        EditRelationText(call->args[0].get());
      }
      if (IsMeant(expr)) EditName(NameChange::Kind::kRoutine, call->name);
    } else if (auto* collate = ast::TryAs<ast::Collate>(&expr)) {
      EditName(NameChange::Kind::kCollation, collate->collation);
    } else if (auto* op = ast::TryAs<ast::Operator>(&expr)) {
      if (IsMeant(expr)) EditName(NameChange::Kind::kOperator, op->op);
    } else if (auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
      EditColumn(*column, in_query);
    }
    return ast::WalkStep::kDescend;
  }

  bool IsMeant(const ast::Expr& call) const {
    return !calls_.has_value() || calls_->contains(&call);
  }

  void EditColumn(ast::ColumnRef& column, bool in_query) {
    if (!NamesRelations()) return;
    ast::NameList& names = column.names;
    const size_t qualifiers = names.size() - (column.star ? 0 : 1);
    if (qualifiers == 2 && Matches(names[0], names[1])) {
      names.erase(names.begin());
      changed_ = true;
    }
    // In a table's own expressions there is nothing else that a column could be of.
    if (!in_query && qualifiers == 1 && change_.kind == NameChange::Kind::kRelation &&
        names[0] == change_.old_name) {
      names.erase(names.begin());
      changed_ = true;
    }
  }

  const NameChange& change_;
  sql::PlannerContext* const context_;
  std::vector<sql::TableColumn> columns_;
  std::optional<sql::RoutineCalls> calls_;  // That may be meant; none: all by that name.
  bool changed_ = false;
};

// A view's use of one column by name.
class ColumnEditor {
 public:
  ColumnEditor(const catalog::Snapshot& snapshot, const catalog::Table& table,
               const std::string& old_name, const std::string& new_name)
      : snapshot_(snapshot), table_(table), old_name_(old_name), new_name_(new_name) {}

  // Whether the query changed; none: the name alone decides what it means.
  std::optional<bool> Edit(ast::SelectStatement& query) {
    ScanTables(query);
    if (aliases_.empty()) return false;
    bool mentions_old = false;
    bool unclear = query.op != ast::SetOperation::kNone || query.with != nullptr;
    for (const ast::FromPtr& item : query.from) unclear |= !IsPlain(*item);
    std::vector<ast::ColumnRef*> uses;
    ast::WalkExprs(query, [&](ast::Expr& expr) {
      auto* column = ast::TryAs<ast::ColumnRef>(&expr);
      if (column == nullptr || column->star || column->names.empty())
        return ast::WalkStep::kDescend;
      const std::string& name = column->names.back();
      const bool qualified = column->names.size() > 1;
      if (name == new_name_ && !qualified) unclear = true;
      if (name != old_name_) return ast::WalkStep::kDescend;
      mentions_old = true;
      const std::string& qualifier = qualified ? column->names[column->names.size() - 2] : name;
      const bool ours = qualified ? aliases_.count(qualifier) > 0 : true;
      if (qualified && ours && other_aliases_.count(qualifier) > 0) unclear = true;
      if (!qualified && others_have_old_) unclear = true;
      if (ours) uses.push_back(column);
      return ast::WalkStep::kDescend;
    });
    if (!mentions_old && !joins_by_name_) return false;
    if (unclear || joins_by_name_) return std::nullopt;
    for (ast::TargetItem& item : query.targets) {
      const bool renamed = std::find(uses.begin(), uses.end(), item.expr.get()) != uses.end();
      if (renamed && item.name.empty()) item.name = old_name_;
    }
    for (ast::ColumnRef* column : uses) {
      column->names.back() = new_name_;
      if (column->names.size() == 1 && aliases_.size() == 1) {
        column->names.insert(column->names.begin(), *aliases_.begin());
      }
    }
    return !uses.empty();
  }

 private:
  void ScanTables(ast::SelectStatement& query) {
    VisitAllTables(query, [this](ast::FromTable& from) {
      const catalog::Schema* schema = snapshot_.FindSchema(from.relation.schema);
      const catalog::Object* object =
          schema == nullptr ? nullptr : snapshot_.FindRelation(schema->oid, from.relation.name);
      const std::string& alias = from.alias != nullptr ? from.alias->name : from.relation.name;
      if (object != nullptr && object->oid == table_.oid) {
        aliases_.insert(alias);
        if (from.alias != nullptr && !from.alias->columns.empty()) joins_by_name_ = true;
        return;
      }
      other_aliases_.insert(alias);
      if (object != nullptr && object->kind() == catalog::ObjectKind::kTable &&
          static_cast<const catalog::Table*>(object)->FindColumn(old_name_) != nullptr) {
        others_have_old_ = true;
      }
    });
  }

  // Tables and joins of tables ON a condition: every column is some table's.
  bool IsPlain(const ast::FromItem& item) {
    if (item.kind == ast::FromKind::kTable) return true;
    const auto* join = ast::TryAs<ast::FromJoin>(&item);
    if (join == nullptr) return false;
    const auto& names = join->using_columns;
    if (join->natural || join->alias != nullptr ||
        std::find(names.begin(), names.end(), old_name_) != names.end()) {
      joins_by_name_ = true;
    }
    const bool left = IsPlain(*join->left);
    return IsPlain(*join->right) && left;
  }

  const catalog::Snapshot& snapshot_;
  const catalog::Table& table_;
  const std::string& old_name_;
  const std::string& new_name_;
  std::set<std::string> aliases_, other_aliases_;
  bool others_have_old_ = false;
  bool joins_by_name_ = false;
};

bool IsView(const catalog::Object& object) {
  return object.kind() == catalog::ObjectKind::kTable &&
         !static_cast<const catalog::Table&>(object).view_sql.empty();
}

Result<bool> EditView(NameEditor& names, catalog::Table& view) {
  HELIOS_TRY(ast::StatementPtr query, ParseStoredQuery(view.view_sql));
  if (!names.EditQuery(*query)) return false;
  view.view_sql = sql::Deparse(ast::As<ast::SelectStatement>(*query));
  return true;
}

}  // namespace

const catalog::Table* TableInTexts(const catalog::Snapshot& snapshot,
                                   const catalog::Object& object) {
  const bool is_table = object.kind() == catalog::ObjectKind::kTable;
  return snapshot.FindTable(is_table ? object.oid : catalog::TableOf(object));
}

std::vector<sql::TableColumn> ColumnsInTexts(const catalog::Snapshot& snapshot,
                                             const catalog::Object& object) {
  if (object.kind() == catalog::ObjectKind::kType) {
    return {{sql::kDomainValueName, static_cast<const catalog::UserType&>(object).base}};
  }
  const catalog::Table* table = TableInTexts(snapshot, object);
  if (table == nullptr) return {};
  std::vector<sql::TableColumn> columns;
  for (const catalog::Column& column : table->columns) {
    if (!column.dropped) columns.push_back({column.name, column.type});
  }
  return columns;
}

namespace {

// Whether other functions or operators still have the old name.
bool IsShared(const catalog::Snapshot& snapshot, const NameChange& change) {
  const catalog::Schema* const schema = snapshot.FindSchema(change.old_schema);
  if (schema == nullptr || change.called == kInvalidOid) return false;
  if (change.kind == NameChange::Kind::kRoutine) {
    return !snapshot.FindRoutines(schema->oid, change.old_name).empty();
  }
  return std::ranges::any_of(
      catalog::OperatorsOfUsers(snapshot, change.old_name),
      [schema](const catalog::UserOperator* op) { return op->schema == schema->oid; });
}

}  // namespace

Status FollowNameChange(DdlEditor& editor, const NameChange& change) {
  sql::PlannerContext context = editor.catalog().MakePlannerContext();
  NameEditor names(change, IsShared(editor.current(), change) ? &context : nullptr);
  const ExprEdit edit = [&names](ast::Expr& expr, SqlType) { return names.EditExpr(expr); };
  const std::string& old_name =
      change.kind == NameChange::Kind::kSchema ? change.old_schema : change.old_name;
  std::vector<std::shared_ptr<catalog::Object>> edited;
  for (const auto& [oid, object] : editor.current().objects()) {
    if (!MayMention(*object, old_name)) continue;
    std::shared_ptr<catalog::Object> copy = editor.CopyObject(oid);
    names.SetColumns(ColumnsInTexts(editor.current(), *object));
    HELIOS_TRY(bool changed, EditTexts(edit, *copy));
    const bool keeps_names = change.has_row_type && IsView(*copy) &&
                             sql::BindsLate(static_cast<const catalog::Table&>(*copy));
    if (IsView(*copy) && !keeps_names) {
      HELIOS_TRY(const bool view_changed, EditView(names, static_cast<catalog::Table&>(*copy)));
      changed |= view_changed;
    }
    const QueryEdit edit_body = [&](ast::SelectStatement& query) -> Result<bool> {
      return names.EditQuery(query, static_cast<const catalog::Routine*>(copy.get()));
    };
    HELIOS_TRY(const bool body_changed, EditBody(edit_body, *copy));
    changed |= body_changed;
    const bool is_renamed = change.kind == NameChange::Kind::kRelation &&
                            copy->name == change.new_name && change.new_name != change.old_name;
    const QueryEdit edit_query = [&](ast::SelectStatement& query) -> Result<bool> {
      const bool edited = names.EditQuery(query);
      if (is_renamed) HELIOS_TRY(RenameRow(change.old_name, change.new_name, query));
      return edited || is_renamed;
    };
    HELIOS_TRY(const bool policies_changed, EditPolicies(editor.current(), edit_query, *copy));
    changed |= policies_changed;
    if (changed) edited.push_back(std::move(copy));
  }
  for (std::shared_ptr<catalog::Object>& object : edited) editor.Put(std::move(object));
  return Status::Ok();
}

Status PutUnderNewName(DdlEditor& editor, std::shared_ptr<const catalog::Object> object) {
  const catalog::Object& before = *editor.current().Find(object->oid);
  const catalog::ObjectKind kind = object->kind();
  NameChange change;
  change.kind = kind == catalog::ObjectKind::kType        ? NameChange::Kind::kType
                : kind == catalog::ObjectKind::kRoutine   ? NameChange::Kind::kRoutine
                : kind == catalog::ObjectKind::kCollation ? NameChange::Kind::kCollation
                : kind == catalog::ObjectKind::kOperator  ? NameChange::Kind::kOperator
                                                          : NameChange::Kind::kRelation;
  change.old_schema = editor.current().FindSchema(before.schema)->name;
  change.old_name = before.name;
  change.new_schema = editor.current().FindSchema(object->schema)->name;
  change.new_name = object->name;
  if (kind == catalog::ObjectKind::kRoutine || kind == catalog::ObjectKind::kOperator) {
    change.called = object->oid;
  }
  change.has_row_type = kind == catalog::ObjectKind::kTable;
  editor.Put(std::move(object));
  return catalog::TraitsOf(kind).is_in_texts ? FollowNameChange(editor, change) : Status::Ok();
}

Status FollowColumnChange(DdlEditor& editor, const catalog::Table& table,
                          const std::string& old_name, const std::string& new_name) {
  const ExprEdit edit = [&](ast::Expr& root, SqlType) {
    bool changed = false;
    ast::WalkExprs(root, [&](ast::Expr& expr) {
      auto* column = ast::TryAs<ast::ColumnRef>(&expr);
      if (column != nullptr && !column->star && column->names.back() == old_name) {
        column->names.back() = new_name;
        changed = true;
      }
      return ast::WalkStep::kDescend;
    });
    return changed;
  };
  const auto edit_query_of = [&](std::string_view user) -> QueryEdit {
    return [&, user](ast::SelectStatement& query) -> Result<bool> {
      const auto edited = ColumnEditor(editor.current(), table, old_name, new_name).Edit(query);
      if (edited.has_value()) return *edited;
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot rename column \"{}\" because a {} uses it by its name", old_name, user);
    };
  };
  const QueryEdit edit_policy = edit_query_of("policy");
  const QueryEdit edit_body = edit_query_of("function");
  std::vector<std::shared_ptr<catalog::Object>> edited;
  std::vector<Oid> own = table.indexes;
  own.push_back(table.oid);
  for (const auto* statistics : catalog::StatisticsOf(editor.current(), table.oid)) {
    own.push_back(statistics->oid);
  }
  for (const auto* entry : catalog::PublishedTablesOf(editor.current(), table.oid)) {
    own.push_back(entry->oid);
  }
  for (const Oid oid : own) {
    std::shared_ptr<catalog::Object> copy = editor.CopyObject(oid);
    HELIOS_TRY(const bool changed, EditTexts(edit, *copy));
    HELIOS_TRY(const bool policies_changed, EditPolicies(editor.current(), edit_policy, *copy));
    if (changed || policies_changed) edited.push_back(std::move(copy));
  }
  for (const catalog::Object* object : editor.current().UsersOf(table.oid)) {
    const Oid oid = object->oid;
    if (oid == table.oid) continue;
    std::shared_ptr<catalog::Object> user = editor.CopyObject(oid);
    HELIOS_TRY(const bool policies_changed, EditPolicies(editor.current(), edit_policy, *user));
    HELIOS_TRY(const bool body_changed, EditBody(edit_body, *user));
    if (policies_changed || body_changed) edited.push_back(std::move(user));
    if (!IsView(*object)) continue;
    const auto& uses = static_cast<const catalog::Table&>(*object).depends_on;
    if (std::find(uses.begin(), uses.end(), table.oid) == uses.end()) continue;
    auto view = editor.Copy<catalog::Table>(oid);
    HELIOS_TRY(ast::StatementPtr query, ParseStoredQuery(view->view_sql));
    ColumnEditor columns(editor.current(), table, old_name, new_name);
    const std::optional<bool> changed = columns.Edit(ast::As<ast::SelectStatement>(*query));
    if (!changed.has_value()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot rename column \"{}\" because view \"{}\" uses it by its name", old_name,
                   view->name)
          .Hint("Drop the view and create it again after the column is renamed.");
    }
    if (!*changed) continue;
    view->view_sql = sql::Deparse(ast::As<ast::SelectStatement>(*query));
    edited.push_back(std::move(view));
  }
  for (std::shared_ptr<catalog::Object>& object : edited) editor.Put(std::move(object));
  return Status::Ok();
}

namespace {

// Edits of stored text that bind it to know what it means.
struct MeaningEdit {
  std::function<bool(const std::vector<sql::TableColumn>&, SqlType, ast::Expr&)> expression;
  std::function<bool(ast::Statement&, sql::PlannerContext&)> query;
};

Status EditByMeaning(DdlEditor& editor, const MeaningEdit& edit, sql::PlannerContext& context) {
  std::vector<std::shared_ptr<catalog::Object>> edited;
  for (const auto& [oid, object] : editor.current().objects()) {
    if (!catalog::TraitsOf(object->kind()).has_texts) continue;
    const std::vector<sql::TableColumn> columns = ColumnsInTexts(editor.current(), *object);
    const ExprEdit edit_expression = [&](ast::Expr& expr, SqlType expected) {
      return edit.expression(columns, expected, expr);
    };
    std::shared_ptr<catalog::Object> copy = editor.CopyObject(oid);
    HELIOS_TRY(bool changed, EditTexts(edit_expression, *copy));
    if (IsView(*copy)) {
      auto& view = static_cast<catalog::Table&>(*copy);
      HELIOS_TRY(ast::StatementPtr query, ParseStoredQuery(view.view_sql));
      if (edit.query(*query, context)) {
        view.view_sql = sql::Deparse(ast::As<ast::SelectStatement>(*query));
        changed = true;
      }
    }
    const QueryEdit edit_query = [&](ast::SelectStatement& query) -> Result<bool> {
      return edit.query(query, context);
    };
    HELIOS_TRY(const bool policies_changed, EditPolicies(editor.current(), edit_query, *copy));
    const QueryEdit edit_body = [&](ast::SelectStatement& query) -> Result<bool> {
      sql::BodyContext inside(static_cast<const catalog::Routine&>(*object), query, context);
      return edit.query(query, inside.planner());
    };
    HELIOS_TRY(const bool body_changed, EditBody(edit_body, *copy));
    if (changed || policies_changed || body_changed) edited.push_back(std::move(copy));
  }
  for (std::shared_ptr<catalog::Object>& object : edited) editor.Put(std::move(object));
  return Status::Ok();
}

}  // namespace

Status FollowFieldChange(SessionCatalog& catalog, DdlEditor& editor,
                         const sql::FieldRename& rename) {
  sql::PlannerContext context = catalog.MakePlannerContext();
  return EditByMeaning(
      editor,
      {[&](const std::vector<sql::TableColumn>& columns, SqlType, ast::Expr& expr) {
         return sql::RenameField(rename, columns, expr, context);
       },
       [&](ast::Statement& query, sql::PlannerContext& own) {
         return sql::RenameField(rename, query, own);
       }},
      context);
}

Status FollowLabelChange(SessionCatalog& catalog, DdlEditor& editor,
                         std::shared_ptr<const catalog::UserType> renamed) {
  catalog::Editor with_type(catalog.Current());
  with_type.Put(std::move(renamed));
  const catalog::CatalogTypeLookup lookup(with_type.Finish(0), catalog.SearchPath());
  TextFormat format = catalog.state().settings().text_format();
  format.lookup = &lookup;
  HELIOS_TRY(RenameInBounds(editor, lookup));
  sql::PlannerContext context = catalog.MakePlannerContext();
  return EditByMeaning(
      editor,
      {[&](const std::vector<sql::TableColumn>& columns, SqlType expected, ast::Expr& expr) {
         return sql::RenameLabels(format, columns, expected, expr, context);
       },
       [&](ast::Statement& query, sql::PlannerContext& own) {
         return sql::RenameLabels(format, query, own);
       }},
      context);
}

}  // namespace helios::compute
