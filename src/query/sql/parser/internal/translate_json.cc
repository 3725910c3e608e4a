// The forms of SQL/JSON.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

Translator::JsonPtr Translator::NewJson(JsonForm form, const ::JsonOutput* output,
                                        int byte_offset) {
  auto json = std::make_unique<JsonCall>();
  json->form = form;
  json->location = At(byte_offset);
  if (output == nullptr) return json;
  json->returning = TypeOrNull(output->typeName);
  json->returns_format = HasFormat(output->returning->format);
  return json;
}

bool Translator::HasFormat(const ::JsonFormat* format) {
  if (format == nullptr) return false;
  if (format->encoding > JS_ENC_UTF8)
    Unsupported("a JSON encoding other than UTF8", format->location);
  return format->format_type != JS_FORMAT_DEFAULT;
}

ExprPtr Translator::Formatted(ExprPtr value, const ::JsonFormat* format) {
  if (!HasFormat(format)) return value;
  JsonPtr json = NewJson(JsonForm::kFormatted, nullptr, format->location);
  json->args.push_back(std::move(value));
  return json;
}

ExprPtr Translator::JsonValue(const ::JsonValueExpr* node) {
  return Formatted(Expression(node->raw_expr), node->format);
}

JsonFallback Translator::Fallback(const ::JsonBehavior* node) {
  using enum JsonOutcome;
  // In the order of JsonBehaviorType.
  constexpr JsonOutcome kOutcomes[] = {kNull,       kError,       kEmptyArray,
                                       kTrue,       kFalse,       kUnknown,
                                       kEmptyArray, kEmptyObject, JsonOutcome::kDefault};
  if (node == nullptr) return {};
  return {kOutcomes[node->btype], Expression(node->expr)};
}

ExprList Translator::Passing(Nodes nodes) {
  ExprList list;
  for (const Node* node : nodes) {
    auto named = std::make_unique<NamedArgument>();
    named->name = pg::As<::JsonArgument>(node)->name;
    named->value = JsonValue(pg::As<::JsonArgument>(node)->val);
    list.push_back(std::move(named));
  }
  return list;
}

ExprPtr Translator::JsonAggregate(JsonPtr json, const ::JsonAggConstructor& node) {
  auto call = std::make_unique<FunctionCall>();
  call->location = json->location;
  call->name = {"pg_catalog",
                json->form == JsonForm::kObjectAggregate ? "json_object_agg" : "json_agg"};
  if (json->unique_keys) call->name.back() += "_unique";
  if (json->absent_on_null) call->name.back() += "_strict";
  call->args = std::exchange(json->args, {});
  call->order_by = Sorts(node.agg_order);
  call->filter = Expression(node.agg_filter);
  if (node.over != nullptr) {
    call->over = std::make_unique<WindowSpec>(Window(*node.over));
    call->over->is_reference = !call->over->name.empty();
  }
  json->args.push_back(std::move(call));
  return json;
}

ExprPtr Translator::JsonArrayOfQuery(const ::JsonArrayQueryConstructor& node) {
  auto rows = std::make_unique<FromSubquery>();
  rows->query = TranslateStatement(node.query);
  const auto* query = TryAs<SelectStatement>(rows->query.get());
  if (query != nullptr && query->targets.size() > 1) {
    Fail(Error(ErrorCode::kSyntaxError).Message("subquery must return only one column"),
         node.location);
  }
  rows->alias = std::make_unique<Alias>(Alias{"q", {"a"}});
  auto column = std::make_unique<ColumnRef>();
  column->names = {"q", "a"};
  JsonPtr gather = NewJson(JsonForm::kArrayAggregate, node.output, node.location);
  gather->absent_on_null = node.absent_on_null;
  gather->args.push_back(Formatted(std::move(column), node.format));
  auto select = std::make_unique<SelectStatement>();
  select->targets.emplace_back().expr = JsonAggregate(std::move(gather), {});
  select->from.push_back(std::move(rows));
  auto subquery = std::make_unique<Subquery>();
  subquery->query = std::move(select);
  JsonPtr json = NewJson(JsonForm::kArrayOfQuery, nullptr, node.location);
  json->args.push_back(std::move(subquery));
  return json;
}

ExprPtr Translator::JsonQuery(const ::JsonFuncExpr& node) {
  const JsonForm form = node.op == JSON_EXISTS_OP  ? JsonForm::kExists
                        : node.op == JSON_QUERY_OP ? JsonForm::kQuery
                                                   : JsonForm::kValue;
  JsonPtr json = NewJson(form, node.output, node.location);
  json->args.push_back(JsonValue(node.context_item));
  json->path = Expression(node.pathspec);
  json->passing = Passing(node.passing);
  json->wrapping = static_cast<JsonWrapping>(node.wrapper);
  json->quoting = static_cast<JsonQuoting>(node.quotes);
  json->on_empty = Fallback(node.on_empty);
  json->on_error = Fallback(node.on_error);
  return json;
}

ExprPtr Translator::JsonConstructor(const Node* node) {
  JsonPtr json;
  const auto add_pair = [&](const ::JsonKeyValue* pair) {
    json->args.push_back(Expression(pair->key));
    json->args.push_back(JsonValue(pair->value));
  };
  switch (pg::TagOf(node)) {
    case T_JsonObjectConstructor: {
      const auto& source = *pg::As<::JsonObjectConstructor>(node);
      json = NewJson(JsonForm::kObject, source.output, source.location);
      json->absent_on_null = source.absent_on_null;
      json->unique_keys = source.unique;
      for (const Node* pair : Nodes(source.exprs)) add_pair(pg::As<::JsonKeyValue>(pair));
      return json;
    }
    case T_JsonArrayConstructor: {
      const auto& source = *pg::As<::JsonArrayConstructor>(node);
      json = NewJson(JsonForm::kArray, source.output, source.location);
      json->absent_on_null = source.absent_on_null;
      for (const Node* item : Nodes(source.exprs))
        json->args.push_back(JsonValue(pg::As<::JsonValueExpr>(item)));
      return json;
    }
    case T_JsonObjectAgg: {
      const auto& source = *pg::As<::JsonObjectAgg>(node);
      json = NewJson(JsonForm::kObjectAggregate, source.constructor->output,
                     source.constructor->location);
      json->absent_on_null = source.absent_on_null;
      json->unique_keys = source.unique;
      add_pair(source.arg);
      return JsonAggregate(std::move(json), *source.constructor);
    }
    case T_JsonArrayAgg: {
      const auto& source = *pg::As<::JsonArrayAgg>(node);
      json = NewJson(JsonForm::kArrayAggregate, source.constructor->output,
                     source.constructor->location);
      json->absent_on_null = source.absent_on_null;
      json->args.push_back(JsonValue(source.arg));
      return JsonAggregate(std::move(json), *source.constructor);
    }
    case T_JsonArrayQueryConstructor:
      return JsonArrayOfQuery(*pg::As<::JsonArrayQueryConstructor>(node));
    default:
      return nullptr;
  }
}

ExprPtr Translator::JsonOf(const Node* node) {
  JsonPtr json;
  switch (pg::TagOf(node)) {
    case T_JsonIsPredicate: {
      const auto& source = *pg::As<::JsonIsPredicate>(node);
      json = NewJson(JsonForm::kIsJson, nullptr, source.location);
      json->item = static_cast<JsonItem>(source.item_type);
      json->unique_keys = source.unique_keys;
      json->args.push_back(Expression(source.expr));
      return json;
    }
    case T_JsonParseExpr: {
      const auto& source = *pg::As<::JsonParseExpr>(node);
      json = NewJson(JsonForm::kParse, nullptr, source.location);
      json->unique_keys = source.unique_keys;
      json->args.push_back(JsonValue(source.expr));
      return json;
    }
    case T_JsonScalarExpr:
      json = NewJson(JsonForm::kScalar, nullptr, pg::As<::JsonScalarExpr>(node)->location);
      json->args.push_back(Expression(pg::As<::JsonScalarExpr>(node)->expr));
      return json;
    case T_JsonSerializeExpr: {
      const auto& source = *pg::As<::JsonSerializeExpr>(node);
      json = NewJson(JsonForm::kSerialize, source.output, source.location);
      json->args.push_back(JsonValue(source.expr));
      return json;
    }
    case T_JsonFuncExpr:
      return JsonQuery(*pg::As<::JsonFuncExpr>(node));
    default:
      return JsonConstructor(node);
  }
}

ExprList Translator::JsonColumns(Nodes nodes) {
  // In the order of JsonTableColumnType.
  constexpr JsonForm kForms[] = {JsonForm::kOrdinality, JsonForm::kValue, JsonForm::kExists,
                                 JsonForm::kQuery, JsonForm::kTable};
  ExprList columns;
  if (IsTooDeep()) return columns;
  for (const Node* node : nodes) {
    const auto& source = *pg::As<::JsonTableColumn>(node);
    JsonPtr column = NewJson(kForms[source.coltype], nullptr, source.location);
    column->name = pg::Str(source.coltype == JTC_NESTED ? source.pathspec->name : source.name);
    column->returning = TypeOrNull(source.typeName);
    column->returns_format = HasFormat(source.format);
    if (source.pathspec != nullptr) column->path = Expression(source.pathspec->string);
    if (source.coltype != JTC_EXISTS) column->wrapping = static_cast<JsonWrapping>(source.wrapper);
    column->quoting = static_cast<JsonQuoting>(source.quotes);
    column->on_empty = Fallback(source.on_empty);
    column->on_error = Fallback(source.on_error);
    column->columns = JsonColumns(source.columns);
    columns.push_back(std::move(column));
  }
  return columns;
}

FromPtr Translator::JsonTableOf(const ::JsonTable& node) {
  JsonPtr json = NewJson(JsonForm::kTable, nullptr, node.location);
  json->args.push_back(JsonValue(node.context_item));
  json->path = Expression(node.pathspec->string);
  json->name = pg::Str(node.pathspec->name);
  json->passing = Passing(node.passing);
  json->columns = JsonColumns(node.columns);
  json->on_error = Fallback(node.on_error);
  return FromCall(std::move(json), node.alias, node.lateral);
}

}  // namespace helios::sql
