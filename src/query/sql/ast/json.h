// The functions and predicates of SQL/JSON.
#pragma once

#include "query/sql/ast/expr.h"

namespace helios::sql::ast {

enum class JsonForm : uint8_t {
  kFormatted,  // An argument with FORMAT JSON.
  kIsJson,
  kParse,
  kScalar,
  kSerialize,
  kObject,  // The arguments are keys and values in turn.
  kArray,
  kArrayOfQuery,     // The argument is a sub-select with JSON_ARRAYAGG.
  kObjectAggregate,  // The argument is the call of the aggregate, as for the next.
  kArrayAggregate,
  kExists,
  kQuery,
  kValue,
  kTable,       // JSON_TABLE, in a FromFunction. Among columns: NESTED PATH.
  kOrdinality,  // A column.
};

enum class JsonItem : uint8_t { kAny, kObject, kArray, kScalar };
enum class JsonWrapping : uint8_t { kNotGiven, kNone, kConditional, kAlways };
enum class JsonQuoting : uint8_t { kNotGiven, kKeep, kOmit };
enum class JsonOutcome : uint8_t {
  kNotGiven,
  kNull,
  kError,
  kTrue,
  kFalse,
  kUnknown,
  kEmptyArray,
  kEmptyObject,
  kDefault
};

// ON EMPTY or ON ERROR.
struct JsonFallback {
  JsonOutcome outcome = JsonOutcome::kNotGiven;
  ExprPtr value;  // kDefault

  HELIOS_AST_FIELDS(JsonFallback, outcome, value)
};

struct JsonCall : ExprOf<ExprKind::kJsonCall> {
  JsonForm form = JsonForm::kFormatted;
  ExprList args;     // With a path: the document. A column has none.
  ExprPtr path;      // Null in a column: its name is the key.
  ExprList passing;  // Each a NamedArgument.
  std::unique_ptr<TypeName> returning;
  bool returns_format = false;  // FORMAT JSON stands behind the type.
  bool absent_on_null = false;
  bool unique_keys = false;
  JsonItem item = JsonItem::kAny;  // kIsJson
  JsonWrapping wrapping = JsonWrapping::kNotGiven;
  JsonQuoting quoting = JsonQuoting::kNotGiven;
  JsonFallback on_empty;
  JsonFallback on_error;
  std::string name;  // Of a column; of the path of a kTable.
  ExprList columns;  // kTable: each a JsonCall.

  HELIOS_AST_FIELDS(JsonCall, form, args, path, passing, returning, returns_format, absent_on_null,
                    unique_keys, item, wrapping, quoting, on_empty, on_error, name, columns)
};

// The function's keyword, in lower case; empty: the form has none.
constexpr std::string_view KeywordOf(JsonForm form) {
  constexpr std::string_view kKeywords[] = {"",
                                            "",
                                            "json",
                                            "json_scalar",
                                            "json_serialize",
                                            "json_object",
                                            "json_array",
                                            "json_array",
                                            "json_objectagg",
                                            "json_arrayagg",
                                            "json_exists",
                                            "json_query",
                                            "json_value",
                                            "json_table"};
  const auto index = static_cast<size_t>(form);
  return index < std::size(kKeywords) ? kKeywords[index] : "";
}

// Null unless it is JSON_OBJECTAGG or JSON_ARRAYAGG.
inline const FunctionCall* AggregateOf(const JsonCall& json) {
  const bool is_aggregate =
      json.form == JsonForm::kObjectAggregate || json.form == JsonForm::kArrayAggregate;
  return is_aggregate ? TryAs<FunctionCall>(json.args[0].get()) : nullptr;
}

}  // namespace helios::sql::ast
