#pragma once

#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/expr/expr.h"
#include "query/sql/plan/plan.h"

namespace helios::sql::binder {

// The fields of anonymous records, by the column that holds them.
class RecordShapes {
 public:
  using Fields = std::vector<std::pair<std::string, SqlType>>;
  Fields& operator[](uint32_t id) { return fields_[id]; }
  const Fields* Find(uint32_t id) const;
  // Of a parameter of the statement.
  void SetParameter(uint32_t slot, Fields fields) { parameters_[slot] = std::move(fields); }
  // Of a column, a parameter, a function's or a sub-select's value; null: not known.
  const Fields* Of(const expr::Expr& record, const std::vector<plan::NodePtr>& subplans) const;
  // Column `id` gets the value of the expression.
  void Note(uint32_t id, const expr::Expr& value);

  // Of a CASE or COALESCE of jsonb, the first result that is no constant. Else the value itself.
  static const expr::Expr& SourceOf(const expr::Expr& value);
  // What a dialect has declared that a jsonb holds (kDeclaredFunction); empty: nothing is noted.
  std::string_view DeclaredOf(const expr::Expr& value) const;
  // Column `id` gets the rows of a function with these arguments, which may be an array's elements.
  void NoteElements(uint32_t id, std::span<const expr::ExprPtr> arguments);
  // Column `id` has the values of the earlier column `from`.
  void NoteCopy(uint32_t id, uint32_t from) { origins_[id] = from; }
  // The first column that has the values of this one.
  uint32_t OriginOf(uint32_t id) const;

 private:
  std::unordered_map<uint32_t, uint32_t> origins_;
  std::unordered_map<uint32_t, std::string> declared_;
  std::unordered_map<uint32_t, Fields> fields_;
  std::unordered_map<uint32_t, Fields> parameters_;  // By slot.
};

}  // namespace helios::sql::binder
