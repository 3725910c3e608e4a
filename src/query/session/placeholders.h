#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// A client's names and constants in a statement that the server writes, where SQL takes no
// parameter. The parser reads only their placeholders. They enter the finished tree.
//
// Thread safety: as a value type.
class Placeholders {
 public:
  // These give what stands for the text in the statement: "@0" and '@0', with the quotes. A name is
  // cut to 63 bytes, as SQL cuts it.
  std::string AddName(std::string_view name);
  std::string AddConstant(std::string_view text);

  // 22021 for a text that SQL cannot hold.
  Status FillIn(sql::ast::Statement& statement) const;
  // The statement for logs and statistics.
  std::string Show(std::string_view statement) const;

  auto operator<=>(const Placeholders&) const = default;

 private:
  size_t Add(std::string_view text);
  // Null: it is no placeholder.
  const std::string* Find(std::string_view placeholder) const;

  std::vector<std::string> texts_;
};

}  // namespace helios::compute
