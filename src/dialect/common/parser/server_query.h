// The queries behind SHOW and system views, in PostgreSQL's dialect. Their text is the server's
// alone. What a client has written enters the finished tree, as constants.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "dialect/common/parser/parser.h"

namespace helios::sql::dialect {

// Thread safety: none.
class QueryValues {
 public:
  // Gives the parameter that stands for the text in the query: "$1".
  std::string Add(std::string text);
  // Replaces the parameters by constants.
  void FillIn(ast::Statement& query) const;

 private:
  std::vector<std::string> texts_;
};

// A dotted name as a value that regclass and its like read, or the setting search_path.
std::string NameAsValue(const ast::NameList& names);

Result<std::unique_ptr<ast::SelectStatement>> ParseServerQuery(const std::string& sql,
                                                               const QueryValues& values = {});
// The same, with errors as the parser's.
std::unique_ptr<ast::SelectStatement> MakeServerSelect(Parser& parser, const std::string& sql,
                                                       const QueryValues& values = {});
// As a table: see FromSubquery::of_server.
std::unique_ptr<ast::FromSubquery> MakeServerTable(Parser& parser, const std::string& sql,
                                                   std::string alias, int location,
                                                   const QueryValues& values = {});

}  // namespace helios::sql::dialect
