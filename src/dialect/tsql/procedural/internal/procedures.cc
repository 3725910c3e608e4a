// EXEC: procedures of users and of the server, and their arguments.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/text.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "dialect/tsql/procedural/internal/interpreter.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/system_views/catalog_procedures.h"
#include "dialect/tsql/tsql.h"

namespace helios::tsql {

namespace {

constexpr int kDepthMax = 32;

// Of a procedure that RunNative has. Empty: it has none of this name.
std::string ParametersOfNative(std::string_view name) {
  if (name == "sp_rename")
    return "@objname nvarchar(1035), @newname sysname, @objtype sysname = NULL";
  const bool sets = name == "sp_addextendedproperty" || name == "sp_updateextendedproperty";
  if (!sets && name != "sp_dropextendedproperty") return "";
  std::string parameters = sets ? "@name sysname, @value nvarchar(max) = NULL" : "@name sysname";
  for (int level = 0; level < 3; ++level) {
    parameters +=
        fmt::format(", @level{0}type sysname = NULL, @level{0}name sysname = NULL", level);
  }
  return parameters;
}

// The property MS_Description of a table, a view or a column is its comment.
Status SetDescription(EngineSession& engine_session, const std::map<std::string, Value>& given,
                      bool drops) {
  const auto lower = [&given](const char* name) { return AsciiLower(TextIn(given.at(name))); };
  const bool is_of_column = lower("@level2type") == "column";
  if (lower("@name") != "ms_description" ||
      (lower("@level1type") != "table" && lower("@level1type") != "view") ||
      (!is_of_column && !lower("@level2type").empty())) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("extended properties are not supported, but MS_Description of tables and columns");
  }
  const std::string schema = lower("@level0name");
  HELIOS_TRY(const StoredTable table,
             FindTable(engine_session, {.schema = schema == "dbo" ? syntax::kDboSchema : schema,
                                        .name = lower("@level1name")}));
  const StoredColumn* const column = table.FindColumn(lower("@level2name"));
  if (is_of_column && column == nullptr)
    return syntax::Numbered(15135, "The column does not exist.");
  ast::NameList names = {table.schema, table.name};
  if (is_of_column) names.push_back(column->name);
  return engine_session.Execute(
      sql::dialect::MakeComment(is_of_column ? ast::ObjectType::kColumn : table.kind,
                                std::move(names), drops ? "" : TextIn(given.at("@value")), -1),
      "COMMENT");
}

}  // namespace

Result<Interpreter::Flow> Interpreter::Do(const syntax::CallStep& step) {
  HELIOS_TRY(Row values, Evaluate(step.sql));
  HELIOS_TRY(const Value name, expr::ConvertAsTSql(values[0], {type_oid::kText}));
  std::vector<Argument> arguments;
  arguments.reserve(step.arguments.size());
  for (size_t i = 0; i < step.arguments.size(); ++i) {
    const syntax::CallStep::Argument& written = step.arguments[i];
    arguments.push_back(
        {written.name, std::move(values[i + 1]), !written.output.empty(), written.is_default});
  }
  std::optional<int32_t> code;
  HELIOS_TRY(const Flow flow, Call(TextIn(name), arguments, &code));
  for (size_t i = 0; code.has_value() && i < arguments.size(); ++i) {
    if (arguments[i].is_output)
      HELIOS_TRY(frame_->Set(step.arguments[i].output, arguments[i].value));
  }
  if (code.has_value() && !step.result.empty())
    HELIOS_TRY(frame_->Set(step.result, Value::Int4(*code)));
  if (frame_->depth == 0 && flow != Flow::kThrow) HELIOS_TRY(Told(sink_->OnProcedureEnd(code)));
  return flow;
}

Result<Interpreter::Flow> Interpreter::Call(std::string_view written, std::span<Argument> arguments,
                                            std::optional<int32_t>* code) {
  HELIOS_TRY(const ast::RelationName name, syntax::ReadObjectName(written, database_));
  const std::string lower = AsciiLower(name.name);
  if (lower == "sp_executesql") {
    std::string texts[2];
    const size_t text_count = std::min<size_t>(arguments.size(), 2);
    if (text_count == 0) return syntax::Numbered(201, "sp_executesql expects a statement.");
    for (size_t i = 0; i < text_count; ++i) {
      HELIOS_TRY(const Value text, expr::ConvertAsTSql(arguments[i].value, {type_oid::kText}));
      texts[i] = TextIn(text);
    }
    HELIOS_TRY(const BatchPtr batch, Read(texts[0], texts[1]));
    return Enter(batch, arguments.subspan(text_count), code);
  }
  if (const std::optional<CatalogProcedure> own = FindCatalogProcedure(lower)) {
    HELIOS_TRY(const BatchPtr batch, Read(own->body, own->parameters));
    return Enter(batch, arguments, code);
  }
  if (const std::string parameters = ParametersOfNative(lower); !parameters.empty()) {
    HELIOS_TRY(const BatchPtr batch, Read("", parameters));
    return Enter(batch, arguments, code, lower);
  }
  HELIOS_TRY(const ast::RelationName meant, InOwnSchema(name));
  HELIOS_TRY(const std::optional<StoredObject> found, FindObject(engine_session_, meant));
  if (!found.has_value() || found->kind != ast::ObjectType::kProcedure || !name.catalog.empty()) {
    return syntax::Numbered(2812, fmt::format("Could not find stored procedure '{}'.", written));
  }
  if (!found->may_execute && found->owner != frame_->chain_owner) {
    engine_session_.session().LogError(
        Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kRoutineDenied)
            .Message("permission denied for procedure {}", found->name),
        TextOfStep());
    return syntax::Numbered(
        229, fmt::format("The EXECUTE permission was denied on the object '{}'.", found->name));
  }
  const std::string definition = syntax::DefinitionInBody(found->body);
  if (definition.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("EXEC of a procedure that is not written in T-SQL is not supported");
  }
  HELIOS_TRY(const BatchPtr procedure, Read(definition, "", /*is_procedure=*/true));
  return Enter(procedure, arguments, code, "", &*found);
}

Status Interpreter::BindArguments(std::span<Argument> arguments,
                                  std::vector<const syntax::Parameter*>* bound) {
  const std::vector<syntax::Parameter>& parameters = frame_->program().parameters;
  std::vector<bool> is_given(parameters.size());
  for (size_t i = 0; i < arguments.size(); ++i) {
    const Argument& argument = arguments[i];
    const std::string name = AsciiLower(argument.name);
    size_t index = i;
    if (!name.empty() && (i >= parameters.size() || parameters[i].name != name)) {
      index = std::ranges::find(parameters, name, &syntax::Parameter::name) - parameters.begin();
    }
    if (index >= parameters.size()) {
      return name.empty()
                 ? syntax::Numbered(8144, "The procedure has got too many arguments.")
                 : syntax::Numbered(
                       8145, fmt::format("{} is not a parameter of the procedure.", argument.name));
    }
    const syntax::Parameter& parameter = parameters[index];
    if (argument.is_output && !parameter.is_output) {
      return syntax::Numbered(
          8162, fmt::format("The parameter \"{}\" is not declared as OUTPUT.", parameter.name));
    }
    bound->push_back(&parameter);
    is_given[index] = !argument.is_default;
    if (!argument.is_default) HELIOS_TRY(frame_->Set(parameter.name, argument.value));
  }
  for (size_t i = 0; i < parameters.size(); ++i) {
    if (is_given[i]) continue;
    if (parameters[i].fallback.statement == nullptr) {
      return syntax::Numbered(
          frame_->program().procedure.empty() ? 8178 : 201,
          fmt::format("The parameter '{}' is expected, but was not supplied.", parameters[i].name));
    }
    HELIOS_TRY(const Row value, Evaluate(parameters[i].fallback));
    HELIOS_TRY(frame_->Set(parameters[i].name, value[0]));
  }
  return Status::Ok();
}

Status Interpreter::RunNative(std::string_view name) {
  const std::map<std::string, Value>& given = frame_->variables;
  HELIOS_TRY(transactions_.BeforeStatement());
  HELIOS_TRY(transactions_.CheckWritable());
  if (name != "sp_rename")
    return SetDescription(engine_session_, given, name.starts_with("sp_drop"));
  return Rename(engine_session_, database_, TextIn(given.at("@objname")),
                TextIn(given.at("@newname")), AsciiLower(TextIn(given.at("@objtype"))));
}

Result<ast::RelationName> Interpreter::InOwnSchema(const ast::RelationName& name) {
  if (!name.schema.empty() || frame_->schema.empty()) return name;
  ast::RelationName own = name;
  own.schema = frame_->schema;
  HELIOS_TRY(const std::optional<StoredObject> found, FindObject(engine_session_, own));
  return found.has_value() ? own : name;
}

void Interpreter::Leave(Frame& frame) {
  for (const std::string& table : frame.tables) {
    // One that stays goes with the session, and the request has its own outcome.
    static_cast<void>(DropTemporaryTable(engine_session_, table).ok());
  }
  std::erase_if(cursors_, [&frame](const auto& cursor) { return cursor.first.first == &frame; });
  frame_ = frame.caller;
}

Result<Interpreter::Flow> Interpreter::Enter(const BatchPtr& batch, std::span<Argument> arguments,
                                             std::optional<int32_t>* code, std::string_view native,
                                             const StoredObject* procedure) {
  if (frame_->depth >= kDepthMax) {
    return syntax::Numbered(217,
                            fmt::format("Maximum nesting level exceeded (limit {}).", kDepthMax));
  }
  Frame frame(batch, frame_);
  if (procedure != nullptr) frame.schema = procedure->schema;
  if (procedure != nullptr && procedure->chains_ownership) frame.chain_owner = procedure->owner;
  frame_ = &frame;
  const Options outer = options_;
  const int open_count = transactions_.count();
  std::vector<const syntax::Parameter*> bound;
  Status status = BindArguments(arguments, &bound);
  if (status.ok() && !native.empty()) status = RunNative(native);
  const Result<Flow> flow = status.ok() ? Run(frame) : Result<Flow>(std::move(status));
  Leave(frame);
  options_ = outer;
  if (!flow.ok()) return flow;
  HELIOS_TRY(transactions_.ApplyOptions());
  if (*flow != Flow::kReturn) return *flow == Flow::kLeaveScope ? Flow::kOn : *flow;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (!arguments[i].is_output) continue;
    arguments[i].value = frame.variables.at(bound[i]->name);
    arguments[i].type = bound[i]->type;
  }
  *code = frame.program().procedure.empty() && frame.return_code == 0 ? error_number_
                                                                      : frame.return_code;
  if (frame.program().procedure.empty() || open_count == transactions_.count() ||
      options_.begins_transactions) {
    return Flow::kOn;
  }
  return Raise(
      {266, 16, 2,
       fmt::format("Transaction count after EXECUTE indicates a mismatching number of BEGIN and "
                   "COMMIT statements. Previous count = {}, current count = {}.",
                   open_count, transactions_.count()),
       frame.program().procedure},
      Reach::kNothing);
}

}  // namespace helios::tsql
