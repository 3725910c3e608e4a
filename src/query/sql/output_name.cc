#include "query/sql/output_name.h"

#include "query/sql/binder/internal/target_list.h"

namespace helios::sql {

std::optional<std::string> OutputNameOf(const ast::Expr& expr) {
  std::string name = binder::TargetName(expr);
  if (name == "?column?") return std::nullopt;
  return name;
}

}  // namespace helios::sql
