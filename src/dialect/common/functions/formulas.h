// The functions of Snowflake and Databricks as tables. README.md says how a row is written.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/expr.h"

namespace helios::sql::dialect::warehouse {

enum class Vendor : uint8_t { kSnowflake, kDatabricks };

struct FormulaRow {
  // The parser puts a macro in place of its call. The binder chooses a formula by types.
  bool is_macro = false;
  std::string_view names;       // With | between them.
  std::string_view parameters;  // With blanks between them.
  std::string_view text;        // Empty: the rules make the call themselves.
};

struct FormulaParameter {
  std::string_view kind;   // "text": the argument is converted. "?text": it must be one.
  std::string_view units;  // Of "unit=day,week": with commas between them. Empty: any.
  std::optional<std::string_view> fallback;  // Of "int:1": the literal that stands for none.
};

struct Formula {
  bool Takes(size_t argument_count) const {
    return argument_count >= required_count && (is_variadic || argument_count <= parameters.size());
  }
  // Requires: Takes more than `index`.
  const FormulaParameter& ParameterAt(size_t index) const {
    return parameters[std::min(index, parameters.size() - 1)];
  }

  FormulaRow row;
  std::vector<FormulaParameter> parameters;
  size_t required_count = 0;
  bool is_variadic = false;  // The last parameter takes one argument or more.
  ast::ExprPtr tree;         // Of a formula that is no macro. Null: it is still to be read.
};

// Thread safety: any thread. Lifetime: the rows outlive it.
class Formulas {
 public:
  // The dialect's own rows, which come before the shared ones.
  Formulas(std::string_view schema, std::span<const FormulaRow> own);

  std::string_view schema() const { return schema_; }
  const std::vector<std::unique_ptr<Formula>>& all() const { return all_; }
  // In the order in which they are tried.
  std::span<const Formula* const> Named(std::string_view name) const;
  // The tree of a row's text, with the schemas of its calls. All of it is at `location`.
  Result<ast::ExprPtr> Read(std::string_view text, int location) const;

 private:
  void Add(const FormulaRow& row);

  const std::string schema_;
  std::vector<std::unique_ptr<Formula>> all_;
  std::map<std::string_view, std::vector<const Formula*>> by_name_;
};

// Makes `count` items of each item of a list that is the parameter with the number `first`.
void SpreadParameter(ast::Expr& tree, int first, int count);

// The one name of a part of dates that has many: "day" of "dd". Empty: there is no such part.
std::string_view UnitNamed(std::string_view written, Vendor vendor);

// The pieces of a text between its separators.
std::vector<std::string_view> SplitAt(std::string_view text, char separator);

}  // namespace helios::sql::dialect::warehouse
