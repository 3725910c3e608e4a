// CREATE and ALTER of functions and procedures.

#include "query/sql/routines.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "common/base/error_reasons.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/field_options.h"
#include "common/types/io.h"
#include "common/types/polymorphic_type.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/routines/library_functions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/routine_names.h"
#include "query/session/access/schema_usage.h"
#include "query/session/session_parts.h"
#include "query/session/settings/routine_settings.h"
#include "query/session/settings/session_settings.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/stored/statements.h"

namespace helios::compute {

namespace {

using catalog::Routine;
using catalog::RoutineArgument;

constexpr size_t kArgumentsMax = 100;

Error Invalid() { return Error(ErrorCode::kInvalidFunctionDefinition); }

RoutineArgument::Mode ModeOf(ast::ParameterMode mode) {
  switch (mode) {
    case ast::ParameterMode::kIn:
      return RoutineArgument::Mode::kIn;
    case ast::ParameterMode::kOut:
      return RoutineArgument::Mode::kOut;
    case ast::ParameterMode::kInOut:
      return RoutineArgument::Mode::kInOut;
    case ast::ParameterMode::kVariadic:
      return RoutineArgument::Mode::kVariadic;
    case ast::ParameterMode::kTable:
      return RoutineArgument::Mode::kTable;
  }
  return RoutineArgument::Mode::kIn;
}

// Reads a statement into a routine.
class Definition {
 public:
  Definition(SessionParts& session, Routine* routine)
      : catalog_(session.catalog()), routine_(*routine) {}

  Status Read(const ast::CreateFunctionStatement& statement) {
    if (statement.parameters.size() > kArgumentsMax) {
      return Error(ErrorCode::kTooManyArguments)
          .Message("functions cannot have more than {} arguments", kArgumentsMax);
    }
    for (const ast::FunctionParameter& parameter : statement.parameters) {
      HELIOS_TRY(AddArgument(parameter));
    }
    HELIOS_TRY(CheckArguments());
    HELIOS_TRY(ReadResult(statement.returns.get()));
    routine_.rows = routine_.returns_set ? 1000 : 0;
    HELIOS_TRY(ReadOptions(statement.options));
    routine_.dialect = statement.dialect;
    routine_.declared_result = statement.declared_result;
    routine_.chains_ownership = statement.chains_ownership;
    HELIOS_TRY(ReadBody(statement));
    return CheckArguments();  // With what depends on the language.
  }

  // The options that ALTER may change too.
  Status ReadOptions(const std::vector<ast::Option>& options) {
    std::set<std::string_view> given;
    for (const ast::Option& option : options) {
      if (option.name != "set" && !given.insert(option.name).second) {
        return Error(ErrorCode::kSyntaxError).Message("conflicting or redundant options");
      }
      HELIOS_TRY(ReadOption(option));
    }
    return Status::Ok();
  }

 private:
  Status AddArgument(const ast::FunctionParameter& parameter) {
    RoutineArgument argument;
    argument.name = parameter.name;
    argument.mode = ModeOf(parameter.mode);
    argument.declared_type = parameter.declared_type;
    if (parameter.type.set_of) {
      return Invalid().Message("{}s cannot accept set arguments", Word());
    }
    HELIOS_TRY(argument.type, ResolveDeclaredType(catalog_, parameter.type));
    argument.type.typmod = -1;  // As in PostgreSQL, f(varchar(5)) takes any varchar.
    HELIOS_TRY(RequireTypeUsage(catalog_, argument.type.oid));
    const TypeInfo* type = FindType(argument.type.oid);
    if (type != nullptr && type->is_pseudo && !IsPolymorphicType(type->oid) &&
        !(type->oid == type_oid::kRecord && routine_.language != "sql")) {
      return Invalid().Message("{}s cannot accept type {}", Word(), type->sql_name);
    }
    if (argument.mode == RoutineArgument::Mode::kVariadic &&
        ElementTypeOf(argument.type.oid, &catalog_.Lookup()) == kInvalidOid &&
        argument.type.oid != type_oid::kAnyArray &&
        argument.type.oid != type_oid::kAnyCompatibleArray) {
      return Invalid().Message("VARIADIC parameter must be an array");
    }
    if (parameter.default_value != nullptr) {
      if (!argument.is_input()) {
        return Invalid().Message("only input parameters can have default values");
      }
      HELIOS_TRY(argument.default_sql, ReadDefault(*parameter.default_value, argument));
    }
    routine_.arguments.push_back(std::move(argument));
    return Status::Ok();
  }

  Result<catalog::Definition> ReadDefault(const ast::Expr& value, const RoutineArgument& argument) {
    sql::PlannerContext context = catalog_.MakePlannerContext();
    const SqlType expected = IsPolymorphicType(argument.type.oid) ? SqlType{} : argument.type;
    HELIOS_TRY(sql::BoundTableExpression bound,
               sql::BindTableExpression(value, "", {}, sql::ExpressionPurpose::kDefault, expected,
                                        argument.name, context));
    std::ranges::copy(bound.sql.UsedObjects(), std::back_inserter(routine_.depends_on));
    return std::move(bound.sql);
  }

  Status CheckArguments() const {
    std::set<std::string_view> inputs, outputs;
    bool has_default = false;
    bool has_variadic = false;
    for (const RoutineArgument& argument : routine_.arguments) {
      if (argument.is_input()) {
        if (has_variadic) {
          return Invalid().Message("VARIADIC parameter must be the last input parameter");
        }
        has_variadic = argument.mode == RoutineArgument::Mode::kVariadic;
        if (has_default && argument.default_sql.empty()) {
          return Invalid().Message(
              "input parameters after one with a default value must also have defaults");
        }
        has_default |= !argument.default_sql.empty();
      }
      if (argument.name.empty()) continue;
      const bool repeated =
          (argument.is_input() && !inputs.insert(argument.name).second) ||
          (argument.is_output() && !outputs.insert(argument.name).second) ||
          (routine_.language == "plpgsql" && argument.mode == RoutineArgument::Mode::kTable &&
           inputs.contains(argument.name));
      if (repeated) {
        return Invalid().Message("parameter name \"{}\" used more than once", argument.name);
      }
    }
    return Status::Ok();
  }

  Status ReadResult(const ast::TypeName* returns) {
    const std::vector<const RoutineArgument*> outputs = routine_.Outputs();
    SqlType implied{type_oid::kVoid, -1};
    if (outputs.size() == 1) implied = outputs[0]->type;
    if (outputs.size() > 1 || (routine_.is_procedure() && !outputs.empty())) {
      implied = {type_oid::kRecord, -1};
    }
    if (returns == nullptr) {
      if (!routine_.is_procedure() && outputs.empty()) {
        return Invalid().Message("function result type must be specified");
      }
      routine_.result = implied;
    } else {
      HELIOS_TRY(routine_.result, ResolveDeclaredType(catalog_, *returns));
      routine_.result.typmod = -1;
      routine_.returns_set = returns->set_of;
      HELIOS_TRY(RequireTypeUsage(catalog_, routine_.result.oid));
      if (!outputs.empty() && routine_.result.oid != implied.oid) {
        return Invalid().Message("function result type must be {} because of OUT parameters",
                                 FormatType(implied, &catalog_.Lookup()));
      }
    }
    return CheckPolymorphicResult(outputs);
  }

  Status CheckPolymorphicResult(const std::vector<const RoutineArgument*>& outputs) const {
    const bool takes = std::ranges::any_of(routine_.arguments, [](const RoutineArgument& argument) {
      return argument.is_input() && IsPolymorphicType(argument.type.oid);
    });
    const bool gives_one = IsPolymorphicType(routine_.result.oid);
    const bool gives_parts =
        outputs.size() > 1 && std::ranges::any_of(outputs, [](const RoutineArgument* output) {
          return IsPolymorphicType(output->type.oid);
        });
    if ((gives_one || gives_parts) && !takes) {
      return Invalid()
          .Message("cannot determine result data type")
          .Detail("A result of a polymorphic type requires an input of one.");
    }
    return Status::Ok();
  }

  Status ReadOption(const ast::Option& option) {
    const std::string& name = option.name;
    if (routine_.is_procedure() && (name == "volatility" || name == "strict" || name == "cost" ||
                                    name == "rows" || name == "leakproof" || name == "parallel")) {
      return Invalid().Message("invalid attribute in procedure definition");
    }
    if (name == "as" || name == "language") return Status::Ok();  // ReadBody.
    if (name == "volatility") {
      routine_.volatility = option.text[0];
    } else if (name == "strict") {
      routine_.strict = option.boolean;
    } else if (name == "security") {
      routine_.security_definer = option.boolean;
    } else if (name == "leakproof") {
      if (option.boolean && !catalog_.state().IsSuperuser()) {
        return Error(ErrorCode::kInsufficientPrivilege)
            .Message("only superuser can define a leakproof function");
      }
      routine_.leakproof = option.boolean;
    } else if (name == "cost" || name == "rows") {
      return ReadEstimate(option);
    } else if (name == "parallel") {
      return ReadParallel(option.text);
    } else if (name == "set") {
      return ReadSetting(option);
    } else {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the attribute \"{}\" of functions is not supported", name);
    }
    return Status::Ok();
  }

  Status ReadEstimate(const ast::Option& option) {
    double value = 0;
    const char* const end = option.text.data() + option.text.size();
    const bool is_number = std::from_chars(option.text.data(), end, value).ptr == end;
    const bool is_cost = option.name == "cost";
    if (!is_number || value <= 0) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("{} must be positive", is_cost ? "COST" : "ROWS");
    }
    if (!is_cost && !routine_.returns_set) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("ROWS is not applicable when function does not return a set");
    }
    (is_cost ? routine_.cost : routine_.rows) = value;
    return Status::Ok();
  }

  Status ReadParallel(std::string_view word) {
    for (const std::string_view known : {"unsafe", "restricted", "safe"}) {
      if (word != known) continue;
      routine_.parallel = known[0];
      return Status::Ok();
    }
    return Error(ErrorCode::kSyntaxError)
        .Message("parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
  }

  Status ReadSetting(const ast::Option& option) {
    const std::string name = LowerSettingName(option.text);
    if (option.action == ast::OptionAction::kDrop) {  // RESET, or SET … TO DEFAULT.
      if (name.empty()) {
        routine_.settings.clear();
        return Status::Ok();
      }
      HELIOS_TRY(CheckForgottenSetting(catalog_, name));
      routine_.settings.erase(name);
      return Status::Ok();
    }
    std::string value;
    if (option.value_kind == ast::OptionValueKind::kNone) {  // FROM CURRENT
      HELIOS_TRY(value, ShowSetting(catalog_, name));
    }
    for (const std::string& part : option.list) {
      if (!value.empty()) value += ", ";
      value += name == "search_path" ? QuoteIdentifier(part) : part;
    }
    if (!catalog::IsFieldSetting(name)) HELIOS_TRY(CheckKeptSetting(catalog_, name, value));
    routine_.settings[name] = value;
    return Status::Ok();
  }

  Status ReadBody(const ast::CreateFunctionStatement& statement) {
    const ast::Option* as = nullptr;
    routine_.language.clear();
    for (const ast::Option& option : statement.options) {
      if (option.name == "as") as = &option;
      if (option.name == "language") routine_.language = option.text;
    }
    if (routine_.language.empty()) {
      if (!statement.has_body) return Invalid().Message("no language specified");
      routine_.language = "sql";
    }
    std::ranges::transform(routine_.language, routine_.language.begin(),
                           [](unsigned char c) { return std::tolower(c); });
    HELIOS_TRY(CheckLanguage());
    catalog::MoveSettingsToFields(&routine_);
    if (routine_.language == "sql") HELIOS_TRY(sql::RulesOfBody(routine_));
    const Oid result = routine_.result.oid;
    if (routine_.language == "sql" &&
        (result == type_oid::kTrigger || result == catalog::kEventTriggerType)) {
      return Invalid().Message("SQL functions cannot return type {}", FindType(result)->sql_name);
    }
    if (statement.has_body) return ReadAnalyzedBody(statement, as != nullptr);
    if (as == nullptr || as->list.empty()) return Invalid().Message("no function body specified");
    if (as->list.size() > 1) {
      return Invalid().Message("only one AS item needed for language \"{}\"", routine_.language);
    }
    routine_.body = as->list[0];
    return Status::Ok();
  }

  Status CheckLanguage() const {
    const std::string& language = routine_.language;
    if (language == "sql" || language == "plpgsql" || sql::IsPsmLanguage(language))
      return Status::Ok();
    if (language == "internal" || language == "c") {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("functions in language \"{}\" are not supported", language);
    }
    return Error(ErrorCode::kUndefinedObject).Message("language \"{}\" does not exist", language);
  }

  // RETURN expression and BEGIN ATOMIC: what names mean is settled now.
  Status ReadAnalyzedBody(const ast::CreateFunctionStatement& statement, bool has_text) {
    if (routine_.language != "sql") {
      return Invalid().Message("inline SQL function body only valid for language SQL");
    }
    if (has_text) return Invalid().Message("duplicate function body specified");
    routine_.returns_expression = statement.returns_expression;
    routine_.binds_late = statement.binds_late;
    std::vector<SqlType> types;
    for (const Oid type : routine_.InputTypes()) {
      if (IsPolymorphicType(type)) {
        return Invalid().Message(
            "SQL function with unquoted function body cannot have polymorphic arguments");
      }
      types.push_back({type, -1});
    }
    for (const ast::StatementPtr& part : statement.body) {
      const sql::VariableNames names = sql::ArgumentNames(routine_, types, *part);
      sql::PlannerContext context = catalog_.MakePlannerContext();
      context.variables = &names;
      for (const SqlType& type : types) context.parameter_types.push_back(type.oid);
      HELIOS_TRY(context.view_rules, sql::RulesOfBody(routine_));
      HELIOS_TRY(sql::ViewDefinition query,
                 routine_.binds_late ? sql::AnalyzeView(*part, {}, context, {.binds_late = true})
                                     : sql::AnalyzeBodyStatement(*part, context));
      if (routine_.binds_late) query.depends_on = query.sql.UsedObjects();
      HELIOS_TRY(CheckSchemas(catalog_, query.privileges));
      sql::AppendStatement(query.sql, &routine_.analyzed_body);
      std::vector<Oid>& used = routine_.depends_on;
      used.insert(used.end(), query.depends_on.begin(), query.depends_on.end());
    }
    return Status::Ok();
  }

  const char* Word() const { return routine_.is_procedure() ? "procedure" : "function"; }

  SessionCatalog& catalog_;
  Routine& routine_;
};

Status NameTaken(const Routine& routine) {
  return Error(ErrorCode::kDuplicateFunction, ErrorReason::kDuplicateRoutine)
      .Message("function \"{}\" already exists with same argument types", routine.name);
}

const Routine* FindSame(const catalog::Snapshot& snapshot, Oid schema, const Routine& wanted) {
  for (const Routine* routine : snapshot.FindRoutines(schema, wanted.name)) {
    if (routine->signature == wanted.signature) return routine;
  }
  return nullptr;
}

// What OR REPLACE may not change, since callers rely on it.
Status CheckReplacement(SessionCatalog& catalog, const Routine& before, const Routine& after) {
  const std::string shown =
      catalog.Lookup().NameOf(type_oid::kRegprocedure, before.oid).value_or(before.name);
  const std::string hint = fmt::format("Use DROP {} {} first.",
                                       before.is_procedure()   ? "PROCEDURE"
                                       : before.is_aggregate() ? "AGGREGATE"
                                                               : "FUNCTION",
                                       shown);
  if (before.routine_kind != after.routine_kind) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot change routine kind")
        .Detail("\"{}\" is {}.", before.name,
                before.is_procedure()   ? "a procedure"
                : before.is_aggregate() ? "an aggregate function"
                                        : "a function");
  }
  if (before.result.oid != after.result.oid || before.returns_set != after.returns_set) {
    return Invalid().Message("cannot change return type of existing function").Hint("{}", hint);
  }
  const std::vector<const RoutineArgument*> old_outputs = before.Outputs();
  const std::vector<const RoutineArgument*> outputs = after.Outputs();
  const bool same_row = std::ranges::equal(
      old_outputs, outputs, [](const RoutineArgument* a, const RoutineArgument* b) {
        return a->type.oid == b->type.oid && a->name == b->name;
      });
  if (!same_row && before.result.oid == type_oid::kRecord) {
    return Invalid()
        .Message("cannot change return type of existing function")
        .Detail("Row type defined by OUT parameters is different.")
        .Hint("{}", hint);
  }
  for (size_t i = 0; i < before.arguments.size() && i < after.arguments.size(); ++i) {
    const RoutineArgument& old_argument = before.arguments[i];
    if (!old_argument.is_input()) continue;
    if (!old_argument.name.empty() && old_argument.name != after.arguments[i].name) {
      return Invalid()
          .Message("cannot change name of input parameter \"{}\"", old_argument.name)
          .Hint("{}", hint);
    }
    if (!old_argument.default_sql.empty() && after.arguments[i].default_sql.empty()) {
      return Invalid()
          .Message("cannot remove parameter defaults from existing function")
          .Hint("{}", hint);
    }
  }
  return Status::Ok();
}

// Where the routine cannot take the place of its namesake, drops that and keeps its owner and
// grants.
Result<Oid> ReplaceNamesake(QueryRunner& runner, std::shared_ptr<Routine> routine) {
  SessionCatalog& catalog = runner.catalog();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto namesakes = snapshot->FindRoutines(routine->schema, routine->name);
  const Routine* old = FindSame(*snapshot, routine->schema, *routine);
  if (namesakes.empty() || (old != nullptr && CheckReplacement(catalog, *old, *routine).ok())) {
    return SaveRoutine(catalog, std::move(routine), /*or_replace=*/true);
  }
  if (old == nullptr && namesakes.size() > 1) {
    return Error(ErrorCode::kAmbiguousFunction)
        .Message("function name \"{}\" is not unique", routine->name);
  }
  if (old == nullptr) old = namesakes.front();
  HELIOS_TRY(RequireOwner(catalog, *old));
  HELIOS_TRY(routine->oid, catalog.NewOid());
  routine->owner = old->owner;
  routine->acl = old->acl;
  routine->comments = old->comments;
  DdlEditor editor(catalog);
  HELIOS_TRY(DropObjects(runner, editor, {old->oid}, /*cascade=*/false));
  editor.Put(routine);
  editor.Save();
  return routine->oid;
}

}  // namespace

Status RequireFreeRoutineName(const catalog::Snapshot& snapshot, Oid schema,
                              const Routine& routine) {
  return FindSame(snapshot, schema, routine) == nullptr ? Status::Ok() : NameTaken(routine);
}

Result<Oid> SaveRoutine(SessionCatalog& catalog, std::shared_ptr<Routine> routine,
                        bool or_replace) {
  DdlEditor editor(catalog);
  if (const Routine* existing = FindSame(editor.current(), routine->schema, *routine)) {
    if (!or_replace) return NameTaken(*routine);
    HELIOS_TRY(RequireOwner(catalog, *existing));
    HELIOS_TRY(CheckReplacement(catalog, *existing, *routine));
    routine->oid = existing->oid;
    routine->owner = existing->owner;
    routine->acl = existing->acl;
    routine->comments = existing->comments;
  } else {
    HELIOS_TRY(routine->oid, catalog.NewOid());
    HELIOS_TRY(routine->owner, OwnerOfNew(catalog));
    ApplyDefaultPrivileges(catalog, routine.get());
    // Most of MySQL's run with their owner's rights, and nobody may call them unasked.
    if (sql::IsPsmLanguage(routine->language)) {
      // Whoever may call the function of a trigger may give it to another table.
      const bool is_trigger = routine->result.oid == type_oid::kTrigger;
      if (is_trigger || !routine->acl.has_value())
        routine->acl = DefaultAcl(routine->kind(), routine->owner);
      std::erase_if(*routine->acl,
                    [](const catalog::AclEntry& entry) { return entry.grantee == kInvalidOid; });
    }
  }
  const Oid oid = routine->oid;
  editor.Put(std::move(routine));
  editor.Save();
  return oid;
}

Status RunCreateFunction(SessionParts& session, const ast::CreateFunctionStatement& statement) {
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(const auto wrapper, WrapLibraryFunction(catalog, statement));
  if (wrapper != nullptr) return RunCreateFunction(session, *wrapper);
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.name));
  HELIOS_TRY(catalog.LockName(schema, statement.name.back() + "()"));
  auto routine = std::make_shared<Routine>();
  routine->name = statement.name.back();
  routine->schema = schema;
  routine->routine_kind =
      statement.procedure ? Routine::RoutineKind::kProcedure : Routine::RoutineKind::kFunction;
  HELIOS_TRY(Definition(session, routine.get()).Read(statement));
  // MySQL's routines are not overloaded.
  if (sql::IsPsmLanguage(routine->language) && !statement.or_replace) {
    for (const Routine* other : catalog.Current()->FindRoutines(schema, routine->name)) {
      if (other->routine_kind == routine->routine_kind) return NameTaken(*routine);
    }
  }
  routine->UpdateSignature();
  HELIOS_TRY(const Oid oid, statement.may_change_signature
                                ? ReplaceNamesake(session.runner(), std::move(routine))
                                : SaveRoutine(catalog, std::move(routine), statement.or_replace));
  // A body may call its own function, so that it is looked at when that is there.
  if (!catalog.state().settings().Bool("check_function_bodies")) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  SettingsInside unknown;
  const RoutineSettings settings(catalog, *snapshot->FindRoutine(oid), &unknown);
  HELIOS_TRY(settings.status());
  return session.CheckRoutine(oid);
}

Status RunAlterFunction(SessionParts& session, const ast::AlterFunctionStatement& statement) {
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(const Routine* found,
             RequireRoutine(catalog, statement.object_type, statement.function));
  HELIOS_TRY(RequireOwner(catalog, *found));
  if (found->is_aggregate()) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is an aggregate function", found->name);
  }
  DdlEditor editor(catalog);
  auto routine = editor.Copy<Routine>(found->oid);
  HELIOS_TRY(Definition(session, routine.get()).ReadOptions(statement.options));
  for (const auto& [name, value] : routine->settings) {
    if (!catalog::IsFieldSetting(name)) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("parameter \"{}\" can be set only when the routine is created", name);
  }
  editor.Put(std::move(routine));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
