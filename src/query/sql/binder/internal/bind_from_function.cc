// Functions in FROM.
#include <algorithm>
#include <map>

#include "common/types/array.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/binder/internal/document_forms.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/inline_routine.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/binder/internal/whole_row.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

// The view that shows what a call gives, or null: PostgreSQL has these views over the functions, we
// have only the views.
const char* ViewOfFunction(const ast::FromFunction& item) {
  if (item.functions.size() != 1 || item.with_ordinality) return nullptr;
  const auto* call = ast::TryAs<ast::FunctionCall>(item.functions[0].call.get());
  if (call == nullptr || !call->args.empty() || call->name.size() > 2) return nullptr;
  if (call->name.size() == 2 && call->name[0] != "pg_catalog") return nullptr;
  static constexpr std::pair<std::string_view, const char*> kViews[] = {
      {"pg_available_extensions", "pg_available_extensions"},
      {"pg_cursor", "pg_cursors"},
      {"pg_prepared_statement", "pg_prepared_statements"},
      {"pg_show_all_settings", "pg_settings"},
      {"pg_timezone_abbrevs", "pg_timezone_abbrevs"},
      {"pg_timezone_names", "pg_timezone_names"},
  };
  for (const auto& [function, view] : kViews) {
    if (call->name.back() == function) return view;
  }
  return nullptr;
}

// unnest(a, b) is ROWS FROM (unnest(a), unnest(b)); null: the item is not such a call.
const ast::FunctionCall* AsManyUnnests(const ast::FromFunctionItem& item) {
  const auto* call = ast::TryAs<ast::FunctionCall>(item.call.get());
  if (call == nullptr || call->name.back() != "unnest" || call->args.size() < 2) return nullptr;
  return call;
}

using Definition = std::vector<ast::FunctionColumn>;

// Functions that read text into types which only the call knows.
bool PopulatesRecord(const plan::TableFunctionNode::Call& call) {
  if (call.function != nullptr) return call.function->name.starts_with("json");
  if (call.scalar->kind != expr::ExprKind::kFunction) return false;
  const std::string_view name = expr::As<expr::FunctionExpr>(*call.scalar).function->name;
  return name.starts_with("json") || name == "hstore.populate_record";
}

// What a function in FROM returns, as PostgreSQL tells it for column definition lists.
enum class Returns : uint8_t { kScalar, kOutParameters, kComposite, kRecord };

Status ListError(const Definition& list, const char* message, const char* hint = "") {
  return Error(ErrorCode::kSyntaxError)
      .Message("{}", message)
      .Hint("{}", hint)
      .Position(PositionOf(list.front().location));
}

// Only for a bare record does the query say what is in it, and then it must.
Status CheckList(const ast::FromFunctionItem& item, const Definition& list, Returns returns) {
  if (list.empty()) {
    if (returns != Returns::kRecord) return Status::Ok();
    return Error(ErrorCode::kSyntaxError)
        .Message("a column definition list is required for functions returning \"record\"")
        .Position(PositionOf(item.call->location));
  }
  switch (returns) {
    case Returns::kRecord:
      return Status::Ok();
    case Returns::kOutParameters:
      return ListError(list,
                       "a column definition list is redundant for a function with OUT parameters");
    case Returns::kComposite:
      return ListError(list,
                       "a column definition list is redundant for a function returning a named "
                       "composite type");
    case Returns::kScalar:
      break;
  }
  return ListError(list,
                   "a column definition list is only allowed for functions returning \"record\"");
}

// The list behind the whole item can only be that of its one function.
Status CheckItemList(const ast::FromFunction& item) {
  if (item.columns.empty()) return Status::Ok();
  for (const ast::FromFunctionItem& function : item.functions) {
    if (function.columns.empty()) continue;
    return ListError(item.columns,
                     "multiple column definition lists are not allowed for the same function");
  }
  if (item.functions.size() > 1) {
    return ListError(item.columns,
                     "ROWS FROM() with multiple functions cannot have a column definition list",
                     "Put a separate column definition list for each function inside ROWS FROM().");
  }
  if (AsManyUnnests(item.functions[0]) != nullptr) {
    return ListError(item.columns,
                     "UNNEST() with multiple arguments cannot have a column definition list",
                     "Use separate UNNEST() calls inside ROWS FROM(), and attach a column "
                     "definition list to each one.");
  }
  if (item.with_ordinality) {
    return ListError(item.columns, "WITH ORDINALITY cannot be used with a column definition list",
                     "Put the column definition list inside ROWS FROM().");
  }
  return Status::Ok();
}

// Binds one item of FROM, of one function or of several side by side.
class FromFunctionBinder {
 public:
  FromFunctionBinder(BindContext& context, const ast::FromFunction& item, QueryScope& scope)
      : context_(context),
        types_(context.types()),
        columns_(context.columns()),
        item_(item),
        scope_(scope) {}

  Result<NodePtr> Bind();

 private:
  Result<NodePtr> BindAsView(const char* view);
  Status BindCalls();
  // Appends the call and its columns' names.
  Status BindItem(const ast::FromFunctionItem& item, const Definition& definition);
  // Null when the item calls no set-returning function.
  Result<std::unique_ptr<PendingSet>> BindSet(const ast::FromFunctionItem& item);
  Status AddSet(const ast::FromFunctionItem& item, PendingSet set, const Definition& definition,
                const std::string& name);
  Status AddScalar(const ast::FromFunctionItem& item, const Definition& definition,
                   const std::string& name);
  Returns ReturnsOf(Oid type) const;
  Status DefineColumns(const Definition& definition, plan::TableFunctionNode::Call* call);
  // Gives a NULL::record, from which a function of JSON takes the shape of its rows, that of the
  // list.
  void GiveShape(const Definition& definition, std::span<const SqlType> types, ExprPtr* base);
  Status AddColumns(ScopeRelation* relation);
  // The fields of a composite value as columns.
  Status AddFields(const catalog::UserType& type, uint32_t whole, ScopeRelation* relation);
  Result<NodePtr> FinishNode();

  BindContext& context_;
  TypeRules& types_;
  BoundColumns& columns_;
  const ast::FromFunction& item_;
  QueryScope& scope_;
  std::unique_ptr<plan::TableFunctionNode> node_ = std::make_unique<plan::TableFunctionNode>();
  std::vector<std::string> names_;                          // Of all calls' columns.
  std::map<size_t, std::pair<Oid, int16_t>> named_fields_;  // Those that are a field of a type.
  std::string first_name_;                                  // Of the first function.
  std::vector<std::pair<uint32_t, ExprPtr>> fields_;
};

Result<NodePtr> FromFunctionBinder::BindAsView(const char* view) {
  ast::FromTable table;
  table.location = item_.location;
  table.relation.schema = "pg_catalog";
  table.relation.name = view;
  table.relation.location = item_.location;
  auto alias = std::make_unique<ast::Alias>();
  if (item_.alias != nullptr) {
    *alias = *item_.alias;
  } else {
    alias->name = ast::As<ast::FunctionCall>(*item_.functions[0].call).name.back();
  }
  if (std::string_view(view) == "pg_available_extensions") {
    // The view has a column more than the function.
    HELIOS_TRY(auto statements, Parse("SELECT name, default_version, comment "
                                      "FROM pg_catalog.pg_available_extensions"));
    ast::FromSubquery subquery;
    subquery.location = item_.location;
    subquery.query = std::move(statements[0].statement);
    subquery.alias = std::move(alias);
    return FromBinder(context_, scope_).BindSubquery(subquery);
  }
  table.alias = std::move(alias);
  return FromBinder(context_, scope_).BindTable(table);
}

Returns FromFunctionBinder::ReturnsOf(Oid type) const {
  if (type == t::kRecord) return Returns::kRecord;
  return types_.IsComposite(types_.BaseType(type)) ? Returns::kComposite : Returns::kScalar;
}

Status FromFunctionBinder::DefineColumns(const Definition& definition,
                                         plan::TableFunctionNode::Call* call) {
  call->column_types.clear();
  for (const ast::FunctionColumn& column : definition) {
    if (column.type.set_of) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("column \"{}\" cannot be declared SETOF", column.name)
          .Position(PositionOf(column.location));
    }
    HELIOS_TRY(const SqlType type, context_.ResolveType(column.type));
    const TypeInfo* builtin = FindType(type.oid);
    const bool is_record = type.oid == t::kRecord || type.oid == t::kRecordArray;
    if (builtin != nullptr && !is_record && (builtin->is_pseudo || type.oid == t::kUnknown)) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("column \"{}\" has pseudo-type {}", column.name, builtin->sql_name);
    }
    for (const ast::FunctionColumn& other : definition) {
      if (&other == &column) break;
      if (other.name != column.name) continue;
      return Error(ErrorCode::kDuplicateColumn)
          .Message("column name \"{}\" specified more than once", column.name);
    }
    call->column_types.push_back(type);
    names_.push_back(column.name);
  }
  return Status::Ok();
}

Result<std::unique_ptr<PendingSet>> FromFunctionBinder::BindSet(const ast::FromFunctionItem& item) {
  const auto* written = ast::TryAs<ast::FunctionCall>(item.call.get());
  if (const auto* json = ast::TryAs<ast::JsonCall>(item.call.get()))
    written = AsUserCall(context_, *json);
  if (written == nullptr) return nullptr;
  CallBinder call(context_, *written, scope_);
  if (expr::TableFunctionsNamed(RegisteredName(written->name, context_.lookup())).empty() &&
      !call.MayBeRoutineSet()) {
    return nullptr;
  }
  HELIOS_TRY(ResolvedCall resolved, call.Resolve());
  if (resolved.callable.table == nullptr) return nullptr;
  // The set machinery of select lists works out the column types.
  const Temporarily clause(scope_.clause, Clause::kSelect);
  HELIOS_TRY(call.BindSet(std::move(resolved)));
  auto set = std::make_unique<PendingSet>(std::move(scope_.sets.back()));
  scope_.sets.pop_back();
  return set;
}

Status FromFunctionBinder::AddSet(const ast::FromFunctionItem& item, PendingSet set,
                                  const Definition& definition, const std::string& name) {
  plan::TableFunctionNode::Call call;
  call.function = set.function;
  call.arguments = std::move(set.arguments);
  call.column_types = std::move(set.column_types);
  const auto& own_names = set.function->column_names;
  const size_t own_count = call.column_types.size();
  HELIOS_TRY(CheckList(item, definition,
                       own_count == 0   ? Returns::kRecord
                       : own_count == 1 ? ReturnsOf(call.column_types[0].oid)
                                        : Returns::kOutParameters));
  if (!definition.empty()) {
    HELIOS_TRY(DefineColumns(definition, &call));
    call.expand_record = own_count == 1;
    if (own_count == 1 && PopulatesRecord(call)) {
      GiveShape(definition, call.column_types, &call.arguments[0]);
    }
    // Functions that find their columns by name (json_to_record) get the names as one more
    // argument.
    if (own_count == 0) {
      ArrayBuilder column_names(t::kText);
      for (const ast::FunctionColumn& column : definition) column_names.AddBytes(column.name);
      call.arguments.push_back(std::make_unique<expr::ConstantExpr>(
          Value::Bytes({t::kTextArray}, column_names.Finish())));
    }
  } else {
    for (size_t i = 0; i < own_count; ++i) {
      const bool has_own = i < own_names.size() && !own_names[i].empty();
      names_.push_back(has_own          ? own_names[i]
                       : own_count == 1 ? name
                                        : "column" + std::to_string(i + 1));
    }
  }
  node_->calls.push_back(std::move(call));
  return Status::Ok();
}

Status FromFunctionBinder::AddScalar(const ast::FromFunctionItem& item,
                                     const Definition& definition, const std::string& name) {
  plan::TableFunctionNode::Call call;
  const size_t set_count = scope_.sets.size();
  HELIOS_TRY(call.scalar, BindExpr(context_, *item.call, scope_));
  if (scope_.sets.size() != set_count) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("set-returning functions must appear at top level of FROM")
        .Position(PositionOf(item.call->location));
  }
  HELIOS_TRY(call.scalar, types_.ResolveUnknown(std::move(call.scalar)));
  const SqlType type = call.scalar->type;
  const Oid base = types_.BaseType(type.oid);
  const catalog::UserType* user = context_.snapshot().FindUserType(base);
  const RoutineFunction* routine = RoutineOf(*call.scalar);
  if (routine != nullptr && !routine->fields.empty()) {
    HELIOS_TRY(CheckList(item, definition, Returns::kOutParameters));
    call.expand_record = true;
    for (const auto& [field, field_type] : routine->fields) {
      call.column_types.push_back(field_type);
      names_.push_back(field);
    }
    node_->calls.push_back(std::move(call));
    return Status::Ok();
  }
  // The fields of ROW(...) itself are known.
  const bool is_known_row = call.scalar->kind == expr::ExprKind::kRow && type.oid == t::kRecord;
  HELIOS_TRY(CheckList(
      item, definition,
      is_known_row && !definition.empty() ? Returns::kOutParameters : ReturnsOf(type.oid)));
  if (!definition.empty()) {
    call.expand_record = true;
    HELIOS_TRY(DefineColumns(definition, &call));
    if (PopulatesRecord(call)) GiveShape(definition, call.column_types, &call.scalar->children[0]);
  } else if (user != nullptr && types_.IsComposite(base)) {
    call.expand_record = true;
    if (base != type.oid && PopulatesRecord(call)) {
      // The condition of a domain is about the whole value, which no column has.
      HELIOS_TRY(call.scalar, types_.AskDomains(std::move(call.scalar)));
    }
    for (const catalog::Column& column : user->fields) {
      call.column_types.push_back(column.type);
      named_fields_[names_.size()] = {user->oid, column.number};
      names_.push_back(column.name);
    }
  } else {
    call.column_types.push_back(type);
    const bool has_own_name = routine != nullptr && !routine->table.column_names.empty();
    names_.push_back(has_own_name ? routine->table.column_names[0] : name);
  }
  node_->calls.push_back(std::move(call));
  return Status::Ok();
}

Status FromFunctionBinder::BindItem(const ast::FromFunctionItem& item,
                                    const Definition& definition) {
  const std::string name = TargetName(*item.call);
  if (first_name_.empty()) first_name_ = name;
  HELIOS_TRY(std::unique_ptr<PendingSet> set, BindSet(item));
  if (set == nullptr) return AddScalar(item, definition, name);
  return AddSet(item, std::move(*set), definition, name);
}

Status FromFunctionBinder::BindCalls() {
  const Temporarily lateral(scope_.lateral_active,
                            true);  // Functions are LATERAL without the word.
  const Temporarily clause(scope_.clause, Clause::kFromFunction);
  for (const ast::FromFunctionItem& item : item_.functions) {
    const Definition& definition = item.columns.empty() ? item_.columns : item.columns;
    const ast::FunctionCall* unnests = item.columns.empty() ? AsManyUnnests(item) : nullptr;
    if (unnests == nullptr) {
      HELIOS_TRY(BindItem(item, definition));
      continue;
    }
    for (const ast::ExprPtr& argument : unnests->args) {
      auto single = std::make_unique<ast::FunctionCall>();
      single->name = unnests->name;
      single->location = unnests->location;
      // Borrowed, not copied: what its names mean is noted by their place in the statement.
      ast::ExprPtr& borrowed = single->args.emplace_back(argument.get());
      ast::FromFunctionItem part;
      part.call = std::move(single);
      Status status = BindItem(part, definition);
      static_cast<void>(borrowed.release());
      HELIOS_TRY(std::move(status));
    }
  }
  return Status::Ok();
}

void FromFunctionBinder::GiveShape(const Definition& definition, std::span<const SqlType> types,
                                   ExprPtr* base) {
  if ((*base)->type.oid != t::kRecord || (*base)->kind != expr::ExprKind::kConstant) return;
  auto row = std::make_unique<expr::RowExpr>(SqlType{t::kRecord, -1});
  for (size_t i = 0; i < types.size(); ++i) {
    Value null = Value::Null(types[i]);
    null.SetPhysical(types_.Physical(types[i].oid));
    row->children.push_back(std::make_unique<expr::ConstantExpr>(std::move(null)));
    row->field_names.push_back(definition[i].name);
  }
  *base = types_.Typed(std::move(row));
}

Status FromFunctionBinder::AddFields(const catalog::UserType& type, uint32_t whole,
                                     ScopeRelation* relation) {
  for (const catalog::Column& field : type.fields) {
    HELIOS_TRY(ExprPtr value, SelectField(context_, columns_.Make(whole), field.name, -1));
    HELIOS_TRY(value, types_.AskDomains(std::move(value)));
    const uint32_t id = columns_.Add(field.name, field.type);
    relation->columns.push_back({field.name, id});
    if (RecordedNames* notes = context_.notes())
      notes->field_columns[id] = {type.oid, field.number};
    fields_.emplace_back(id, std::move(value));
  }
  return Status::Ok();
}

Status FromFunctionBinder::AddColumns(ScopeRelation* relation) {
  size_t index = 0;
  for (const plan::TableFunctionNode::Call& call : node_->calls) {
    const bool is_single = call.column_types.size() == 1;
    for (const SqlType& type : call.column_types) {
      std::string name = names_[index++];
      const Oid base = types_.BaseType(type.oid);
      if (call.function != nullptr && is_single && types_.IsComposite(base)) {
        if (const auto* record = context_.snapshot().FindUserType(base)) {
          const uint32_t whole = columns_.Add(name, type);
          node_->ids.push_back(whole);
          HELIOS_TRY(AddFields(*record, whole, relation));
          continue;
        }
      }
      // A function with one unnamed column takes the alias for its column too.
      if (node_->calls.size() == 1 && is_single && item_.alias != nullptr &&
          item_.columns.empty() && item_.functions[0].columns.empty() && name == first_name_) {
        name = item_.alias->name;
      }
      const uint32_t id = columns_.Add(name, type);
      columns_.records().NoteElements(id, call.arguments);
      relation->columns.push_back({name, id});
      if (const auto field = named_fields_.find(index - 1);
          field != named_fields_.end() && context_.notes() != nullptr) {
        context_.notes()->field_columns[id] = field->second;
      }
      if (PopulatesRecord(call) && type.oid >= kFirstUserOid) {
        // These functions do not know the conditions of domains.
        const uint32_t read = columns_.Add(name, type);
        node_->ids.push_back(read);
        HELIOS_TRY(ExprPtr value, types_.AskDomains(columns_.Make(read)));
        fields_.emplace_back(id, std::move(value));
        continue;
      }
      node_->ids.push_back(id);
    }
  }
  if (item_.with_ordinality) {
    const uint32_t id = columns_.Add("ordinality", {t::kInt8, -1});
    relation->columns.push_back({"ordinality", id});
    node_->ids.push_back(id);
  }
  return Status::Ok();
}

Result<NodePtr> FromFunctionBinder::FinishNode() {
  HELIOS_TRY(NodePtr rows, InlineSetRoutine(context_, *node_));
  if (rows == nullptr) rows = std::move(node_);
  if (fields_.empty()) return rows;
  auto project = std::make_unique<plan::ProjectNode>();
  for (const uint32_t id : rows->ids) {
    project->ids.push_back(id);
    project->expressions.push_back(columns_.Make(id));
  }
  for (auto& [id, value] : fields_) {
    project->ids.push_back(id);
    project->expressions.push_back(std::move(value));
  }
  project->children.push_back(std::move(rows));
  return project;
}

Result<NodePtr> FromFunctionBinder::Bind() {
  HELIOS_TRY(CheckItemList(item_));
  if (const char* view = ViewOfFunction(item_)) {
    const ast::FromFunctionItem& call = item_.functions[0];
    HELIOS_TRY(CheckList(call, call.columns.empty() ? item_.columns : call.columns,
                         Returns::kOutParameters));
    return BindAsView(view);
  }
  node_->with_ordinality = item_.with_ordinality;
  HELIOS_TRY(BindCalls());
  ScopeRelation* relation = context_.NewRelation();
  relation->alias = first_name_;
  HELIOS_TRY(AddColumns(relation));
  HELIOS_TRY(ApplyAlias(item_.alias.get(), relation, item_.location));
  const bool is_defined = !item_.columns.empty() || !item_.functions[0].columns.empty();
  if (RecordedNames* notes = context_.notes(); notes != nullptr && !is_defined) {
    std::vector<std::string>& names = notes->function_columns[&item_];
    for (const ScopeColumn& column : relation->columns) names.push_back(column.name);
  }
  // A whole row of a scalar function is its value.
  if (relation->columns.size() == 1 && fields_.empty() && named_fields_.empty() && !is_defined &&
      relation->columns[0].name != relation->alias) {
    relation->columns.push_back({relation->alias, relation->columns[0].id});
    relation->hidden_count = 1;
  }
  HELIOS_TRY(AddRelation(context_, scope_, relation));
  return FinishNode();
}

}  // namespace

Result<NodePtr> BindFromFunction(BindContext& context, const ast::FromFunction& item,
                                 QueryScope& scope) {
  if (IsDocumentTable(item)) return BindDocumentTable(context, item, scope);
  if (ReadsFile(context, item)) return BindFromFile(context, item, scope);
  return FromFunctionBinder(context, item, scope).Bind();
}

}  // namespace helios::sql::binder
