// The forms of SQL/JSON.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/stack.h"
#include "common/expr/sql_json.h"
#include "common/types/json/json.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/document_forms.h"
#include "query/sql/binder/internal/stored_names.h"

namespace helios::sql::binder {

namespace {

namespace t = type_oid;
namespace flag = expr::json_flag;
using ast::JsonForm;
using ast::JsonOutcome;

bool IsJsonType(Oid type) { return type == t::kJson || type == t::kJsonb; }

Status JsonError(ErrorCode code, const ast::Expr& at, std::string_view message) {
  return Error(code).Message("{}", message).Position(PositionOf(at.location));
}

bool AllowsOutcome(JsonForm form, JsonOutcome outcome) {
  switch (outcome) {
    case JsonOutcome::kNotGiven:
    case JsonOutcome::kError:
      return true;
    case JsonOutcome::kNull:
    case JsonOutcome::kDefault:
      return form == JsonForm::kValue || form == JsonForm::kQuery;
    case JsonOutcome::kEmptyArray:
      return form == JsonForm::kQuery || form == JsonForm::kTable;
    case JsonOutcome::kEmptyObject:
      return form == JsonForm::kQuery;
    default:
      return form == JsonForm::kExists;
  }
}

Result<int32_t> FlagsOf(const ast::JsonCall& json, JsonForm form) {
  if (!AllowsOutcome(form, json.on_empty.outcome))
    return JsonError(ErrorCode::kSyntaxError, json, "invalid ON EMPTY behavior");
  if (!AllowsOutcome(form, json.on_error.outcome))
    return JsonError(ErrorCode::kSyntaxError, json, "invalid ON ERROR behavior");
  if (json.quoting == ast::JsonQuoting::kOmit && json.wrapping > ast::JsonWrapping::kNone) {
    return JsonError(ErrorCode::kSyntaxError, json,
                     "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is used");
  }
  const std::pair<bool, int32_t> choices[] = {
      {json.absent_on_null, flag::kAbsentOnNull},
      {json.unique_keys, flag::kUniqueKeys},
      {form == JsonForm::kExists, flag::kExists},
      {form == JsonForm::kValue, flag::kValue},
      {json.wrapping == ast::JsonWrapping::kAlways, flag::kWraps},
      {json.wrapping == ast::JsonWrapping::kConditional, flag::kWrapsSeveral},
      {json.quoting == ast::JsonQuoting::kOmit, flag::kOmitsQuotes},
      {json.on_empty.outcome == JsonOutcome::kError, flag::kErrorOnEmpty},
      {json.on_error.outcome == JsonOutcome::kError, flag::kErrorOnError},
      {json.item == ast::JsonItem::kObject, flag::kOnlyObject},
      {json.item == ast::JsonItem::kArray, flag::kOnlyArray},
      {json.item == ast::JsonItem::kScalar, flag::kOnlyScalar},
  };
  int32_t flags = 0;
  for (const auto& [is_set, bit] : choices) flags |= is_set ? bit : 0;
  return flags;
}

class JsonBinder : FormBinder {
 public:
  using FormBinder::FormBinder;

  Result<ExprPtr> Bind(const ast::JsonCall& json) {
    switch (json.form) {
      case JsonForm::kArrayOfQuery:
        return BindExpr(context_, *json.args[0], scope_);
      case JsonForm::kIsJson:
        return BindPredicate(json);
      case JsonForm::kScalar: {
        HELIOS_TRY(ExprPtr value, BindPlain(*json.args[0]));
        return Call("to_json", std::move(value));
      }
      case JsonForm::kFormatted:
      case JsonForm::kParse:
      case JsonForm::kSerialize:
        return BindConversion(json);
      case JsonForm::kObject:
      case JsonForm::kArray:
        return BindConstructor(json);
      case JsonForm::kObjectAggregate:
      case JsonForm::kArrayAggregate: {
        // Only for its type: the call binds it again.
        HELIOS_TRY(const ExprPtr last, BindPlain(*AggregateOf(json)->args.back()));
        HELIOS_TRY(ExprPtr value, BindExpr(context_, *json.args[0], scope_));
        return Return(std::move(value), json, last->type.oid == t::kJsonb ? t::kJsonb : t::kJson);
      }
      default: {
        HELIOS_TRY(ExprPtr document, BindDocument(*json.args[0], t::kJsonb));
        HELIOS_TRY(variables_, BindVariables(json));
        return BindQuery(json, std::move(document));
      }
    }
  }

  Result<DocumentTable> BindTable(const ast::JsonCall& json) {
    DocumentTable table;
    table.call.function = expr::JsonTableFunction();
    HELIOS_TRY(table.call.arguments.emplace_back(), BindDocument(*json.args[0], t::kJsonb));
    HELIOS_TRY(variables_, BindVariables(json));
    HELIOS_TRY(table.call.arguments.emplace_back(), BindVariables(json));
    HELIOS_TRY(const int32_t flags, FlagsOf(json, json.form));
    table.call.arguments.push_back(Literal(Value::Int4(flags)));
    HELIOS_TRY(AddPath(json, -1, &table));
    return table;
  }

 private:
  // Whether values of the type have the same text in all sessions.
  bool HasFixedText(Oid type) const {
    return IsText(type) || IsJsonType(type) || IsIntegerType(type) || type == t::kNumeric ||
           type == t::kBool || type == t::kUuid || type == t::kFloat8 || type == t::kFloat4 ||
           type == t::kTextArray;
  }

  Result<ExprPtr> BindText(const ast::Expr& written) {
    HELIOS_TRY(ExprPtr value, BindPlain(written));
    if (value->type.oid != t::kBytea) return value;
    return Call("convert_from", std::move(value), Literal(Value::Text("UTF8")));
  }

  Result<ExprPtr> BindDocument(const ast::Expr& written, Oid type) {
    HELIOS_TRY(ExprPtr value, BindText(written));
    return Convert(std::move(value), {type});
  }

  Result<ExprPtr> BindPredicate(const ast::JsonCall& json) {
    HELIOS_TRY(ExprPtr value, BindText(*json.args[0]));
    if (!IsText(value->type.oid) && !IsJsonType(value->type.oid)) {
      return JsonError(
          ErrorCode::kDatatypeMismatch, json,
          fmt::format("cannot use type {} in IS JSON predicate", types_.Name(value->type.oid)));
    }
    HELIOS_TRY(value, Convert(std::move(value), {t::kText}));
    HELIOS_TRY(const int32_t flags, FlagsOf(json, json.form));
    return Call("syntax.is_json", std::move(value), Literal(Value::Int4(flags)));
  }

  Result<ExprPtr> BindConversion(const ast::JsonCall& json) {
    HELIOS_TRY(ExprPtr value, BindText(*json.args[0]));
    if (json.form == JsonForm::kFormatted && IsJsonType(value->type.oid)) return value;
    HELIOS_TRY(value, Convert(std::move(value), {t::kJson}));
    if (json.unique_keys) return Call("syntax.unique_json", std::move(value));
    return Return(std::move(value), json, json.form == JsonForm::kSerialize ? t::kText : t::kJson);
  }

  Result<ExprPtr> Construct(bool is_object, int32_t flags, std::vector<ExprPtr> values) {
    if (values.empty()) return Literal(Value::Bytes({t::kJson}, is_object ? "{}" : "[]"));
    std::string function = is_object ? "syntax.json_object" : "syntax.json_array";
    if (!std::ranges::all_of(
            values, [this](const ExprPtr& value) { return HasFixedText(value->type.oid); })) {
      function += "_stable";
    }
    values.insert(values.begin(), Literal(Value::Int4(flags)));
    return CallWith(function, std::move(values));
  }

  Result<ExprPtr> BindConstructor(const ast::JsonCall& json) {
    std::vector<ExprPtr> values;
    Oid type = t::kJson;
    for (const ast::ExprPtr& argument : json.args) {
      HELIOS_TRY(values.emplace_back(), BindPlain(*argument));
      if (values.back()->type.oid == t::kJsonb) type = t::kJsonb;
    }
    HELIOS_TRY(const int32_t flags, FlagsOf(json, json.form));
    HELIOS_TRY(ExprPtr value, Construct(json.form == JsonForm::kObject, flags, std::move(values)));
    return Return(std::move(value), json, type);
  }

  Result<SqlType> TypeOf(const ast::JsonCall& json, Oid usual) {
    if (json.returning == nullptr) return SqlType{usual};
    HELIOS_TRY(const SqlType type, context_.ResolveType(*json.returning));
    if (const TypeInfo* known = FindType(type.oid);
        known != nullptr && (known->is_pseudo || type.oid == t::kUnknown)) {
      return JsonError(ErrorCode::kFeatureNotSupported, json,
                       "returning pseudo-types is not supported in SQL/JSON functions");
    }
    return type;
  }

  Result<ExprPtr> Return(ExprPtr value, const ast::JsonCall& json, Oid usual) {
    HELIOS_TRY(const SqlType type, TypeOf(json, usual));
    if (type.oid != t::kBytea) return Convert(std::move(value), type, CastContext::kAssignment);
    HELIOS_TRY(value, Convert(std::move(value), {t::kText}));
    return Call("convert_to", std::move(value), Literal(Value::Text("UTF8")));
  }

  Result<ExprPtr> BindVariables(const ast::JsonCall& json) {
    std::vector<ExprPtr> values;
    // Of two with one name the first counts, and jsonb keeps the last.
    for (auto variable = json.passing.rbegin(); variable != json.passing.rend(); ++variable) {
      values.push_back(Literal(Value::Text(ast::As<ast::NamedArgument>(**variable).name)));
      HELIOS_TRY(values.emplace_back(), BindPlain(**variable));
      if (types_.Category(values.back()->type.oid) != TypeCategory::kDateTime) continue;
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("PASSING a date or time is not supported")
          .Hint("Pass its text, and write $name.datetime() in the path.");
    }
    HELIOS_TRY(ExprPtr object, Construct(/*is_object=*/true, 0, std::move(values)));
    return Convert(std::move(object), {t::kJsonb});
  }

  Result<ExprPtr> BindPath(const ast::JsonCall& json) {
    ExprPtr path = Literal(Value::Bytes({t::kUnknown}, "$." + JsonString(json.name)));
    if (json.path != nullptr) {
      HELIOS_TRY(path, BindExpr(context_, *json.path, scope_));
    }
    return Convert(std::move(path), {t::kJsonpath});
  }

  Result<ExprPtr> BindFallback(const ast::JsonFallback& fallback, JsonForm form, SqlType type) {
    const JsonOutcome outcome = fallback.outcome;
    ExprPtr value = Literal(Value::Null({t::kUnknown}));
    if (outcome == JsonOutcome::kDefault) {
      HELIOS_TRY(value, BindExpr(context_, *fallback.value, scope_));
    } else if (outcome == JsonOutcome::kEmptyArray || outcome == JsonOutcome::kEmptyObject) {
      const bool has_braces = outcome == JsonOutcome::kEmptyObject || types_.IsArray(type.oid);
      value = Literal(Value::Bytes({t::kUnknown}, has_braces ? "{}" : "[]"));
    } else if (form == JsonForm::kExists && outcome != JsonOutcome::kUnknown) {
      const bool is_true = outcome == JsonOutcome::kTrue;
      value = Literal(type.oid == t::kInt4 ? Value::Bool(is_true)
                                           : Value::Bytes({t::kUnknown}, fmt::to_string(is_true)));
    }
    return Convert(std::move(value), type,
                   IsText(type.oid) ? CastContext::kAssignment : CastContext::kExplicit);
  }

  Result<ExprPtr> BindQuery(const ast::JsonCall& json, ExprPtr document) {
    JsonForm form = json.form;
    HELIOS_TRY(const SqlType declared, TypeOf(json, form == JsonForm::kExists  ? t::kBool
                                                    : form == JsonForm::kQuery ? t::kJsonb
                                                                               : t::kText));
    const SqlType type = types_.BaseType(declared);
    const bool is_column = json.args.empty();
    if (is_column && form == JsonForm::kValue &&
        (IsJsonType(type.oid) || types_.IsArray(type.oid) || types_.IsComposite(type.oid) ||
         json.wrapping != ast::JsonWrapping::kNotGiven ||
         json.quoting != ast::JsonQuoting::kNotGiven)) {
      form = JsonForm::kQuery;
    }
    if (form == JsonForm::kValue && json.returns_format) {
      return JsonError(ErrorCode::kSyntaxError, json,
                       "cannot specify FORMAT JSON in RETURNING clause of JSON_VALUE()");
    }
    HELIOS_TRY(const int32_t flags, FlagsOf(json, form));
    HELIOS_TRY(ExprPtr path, BindPath(json));
    HELIOS_TRY(ExprPtr on_empty, BindFallback(json.on_empty, form, type));
    HELIOS_TRY(ExprPtr on_error, BindFallback(json.on_error, form, type));
    const bool is_immutable = HasFixedText(type.oid) && !MayReadTimes(*path);
    HELIOS_TRY(ExprPtr value, Call(is_immutable ? "syntax.json_query" : "syntax.json_query_stable",
                                   std::move(document), std::move(path), variables_->Clone(),
                                   Literal(Value::Int4(flags)), Literal(Value::Int4(type.typmod)),
                                   std::move(on_empty), std::move(on_error)));
    HELIOS_TRY(value, types_.AskDomains(std::move(value)));
    return Convert(std::move(value), declared);
  }

  // The session's zone then takes part. A path prints its keys in quotes, and its methods without.
  static bool MayReadTimes(const expr::Expr& path) {
    if (path.kind != expr::ExprKind::kConstant) return true;
    const Value& text = expr::As<expr::ConstantExpr>(path).value;
    return !text.is_null() && (text.bytes().contains(".date") || text.bytes().contains(".time"));
  }

  // As in PostgreSQL, the columns of nested paths come behind the path's own.
  Status AddPath(const ast::JsonCall& json, int32_t parent, DocumentTable* table) {
    HELIOS_TRY(CheckStack());
    const auto index = static_cast<int32_t>(table->ids.size() / 2);
    table->call.arguments.push_back(Literal(Value::Int4(parent)));
    HELIOS_TRY(table->call.arguments.emplace_back(), BindPath(json));
    const ExprPtr item = table->AddInput(context_, t::kJsonb);
    const ExprPtr number = table->AddInput(context_, t::kInt4);
    for (const ast::ExprPtr& node : json.columns) {
      const auto& column = ast::As<ast::JsonCall>(*node);
      if (column.form == JsonForm::kTable) continue;
      ExprPtr& value = table->columns.emplace_back(column.name, number->Clone()).second;
      if (column.form != JsonForm::kOrdinality) {
        HELIOS_TRY(value, BindQuery(column, item->Clone()));
      }
    }
    for (const ast::ExprPtr& node : json.columns) {
      const auto& column = ast::As<ast::JsonCall>(*node);
      if (column.form == JsonForm::kTable) HELIOS_TRY(AddPath(column, index, table));
    }
    return Status::Ok();
  }

  ExprPtr variables_;
};

}  // namespace

const ast::FunctionCall* AsUserCall(BindContext& context, const ast::JsonCall& json) {
  const ast::NameList name = {std::string(KeywordOf(json.form))};
  if (context.planner().settings.postgresql_version > 15 || !context.SeesOverloads() ||
      name[0].empty() || RoutinesWritten(context, name).empty()) {
    return nullptr;
  }
  const bool is_array = json.form == JsonForm::kArray || json.form == JsonForm::kArrayAggregate;
  const bool has_pairs = !json.args.empty() && (json.form == JsonForm::kObject ||
                                                json.form == JsonForm::kObjectAggregate);
  if (has_pairs || json.form == JsonForm::kArrayOfQuery || json.returning != nullptr ||
      !json.passing.empty() || json.unique_keys || json.absent_on_null != is_array ||
      json.wrapping != ast::JsonWrapping::kNotGiven ||
      json.quoting != ast::JsonQuoting::kNotGiven ||
      json.on_empty.outcome != JsonOutcome::kNotGiven ||
      json.on_error.outcome != JsonOutcome::kNotGiven) {
    return nullptr;
  }
  auto holder = std::make_unique<ast::SelectStatement>();
  const ast::FunctionCall* const aggregate = AggregateOf(json);
  holder->where =
      aggregate != nullptr ? ast::Clone(*aggregate) : std::make_unique<ast::FunctionCall>();
  auto& call = ast::As<ast::FunctionCall>(*holder->where);
  call.name = name;
  call.location = json.location;
  if (aggregate == nullptr) {
    for (const ast::ExprPtr& argument : json.args) call.args.push_back(ast::Clone(*argument));
    if (json.path != nullptr) call.args.push_back(ast::Clone(*json.path));
  }
  context.Keep(std::move(holder));
  if (RecordedNames* notes = context.notes()) notes->forms_as_calls[&json] = &call;
  return &call;
}

Result<ExprPtr> BindJson(BindContext& context, const ast::JsonCall& json, QueryScope& scope) {
  if (const ast::FunctionCall* call = AsUserCall(context, json))
    return BindExpr(context, *call, scope);
  return JsonBinder(context, scope).Bind(json);
}

Result<DocumentTable> BindJsonTable(BindContext& context, const ast::JsonCall& json,
                                    QueryScope& scope) {
  return JsonBinder(context, scope).BindTable(json);
}

}  // namespace helios::sql::binder
