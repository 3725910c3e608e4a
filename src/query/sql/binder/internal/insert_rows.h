#pragma once

#include <span>
#include <vector>

#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/bound_query.h"
#include "query/sql/binder/internal/dml_target.h"

namespace helios::sql::binder {

// Binds the rows that INSERT, or MERGE, puts into a table: one value for each layout column, with
// defaults where the statement has none.
class InsertRows {
 public:
  // `names`: the columns listed; may be empty.
  InsertRows(BindContext& context, TargetBinder& targets, const Target& target,
             const std::vector<ast::AssignmentTarget>& names, ast::Overriding overriding)
      : context_(context),
        targets_(targets),
        target_(target),
        names_(names),
        overriding_(overriding) {}

  // Finds the columns that are listed, or without a list all that the statement sees. First of all.
  Status FindColumns();
  // Their positions.
  const std::vector<uint32_t>& columns() const { return columns_; }

  // The source of INSERT; null: DEFAULT VALUES.
  Result<NodePtr> Bind(const ast::SelectStatement* source, CteScope* ctes, QueryScope& scope);
  // VALUES; without rows, DEFAULT VALUES.
  Result<NodePtr> BindValues(std::span<const ast::ExprList> rows, QueryScope& scope);
  Result<NodePtr> BindSelect(const ast::SelectStatement& source, CteScope* ctes, QueryScope& scope);
  // How many values each row of VALUES gives.
  size_t width() const { return width_; }

  // Whether Rules::ReplaceNull is asked.
  void set_replaces_nulls(bool replaces) { replaces_nulls_ = replaces; }
  // Whether BindSelect takes the columns that are named as those of its query.
  void set_by_name(bool by_name) { by_name_ = by_name; }

 private:
  bool replaces_nulls_ = false;
  bool by_name_ = false;

  // A value as it is written; `bound` is null unless `t.*` has given it.
  struct GivenValue {
    const ast::Expr* written;
    ExprPtr bound;
  };
  using GivenRow = std::vector<GivenValue>;

  Status FindColumnsOf(const BoundQuery& query);
  Result<GivenRow> ExpandStars(const ast::ExprList& row, QueryScope& scope);
  Status CheckWidth(const GivenRow& row) const;
  Result<std::vector<ExprPtr>> BindRow(GivenRow row, QueryScope& scope);
  // Whether a value may be given for the column; with OVERRIDING USER VALUE it is ignored.
  Status CheckWritable(uint32_t position, bool* use_default) const;
  // The value as that of the i-th column listed, of which only a part may be named.
  Status Add(size_t i, ExprPtr value, QueryScope& scope, ExprPtr* slot);
  Status FillDefaults(std::vector<ExprPtr>* row);
  std::vector<uint32_t> NewIds();

  BindContext& context_;
  TargetBinder& targets_;
  const Target& target_;
  const std::vector<ast::AssignmentTarget>& names_;
  const ast::Overriding overriding_;
  std::vector<uint32_t> columns_;
  size_t width_ = 0;
};

// VALUES without any clause.
bool IsPlainValues(const ast::SelectStatement& select);

}  // namespace helios::sql::binder
