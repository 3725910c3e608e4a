// Oracle's types as the engine has them. Errors are the parser's.
//
// | Oracle                           | engine                        | declared type            |
// | NUMBER, NUMBER(p,s), INTEGER     | numeric, numeric(p,s), (38,0) |                          |
// | FLOAT(b), REAL, DOUBLE PRECISION | numeric                       | float(b)                 |
// | BINARY_FLOAT, BINARY_DOUBLE      | float4, float8                |                          |
// | VARCHAR2(n), CHAR(n)             | varchar(n), bpchar(n)         |                          |
// | NVARCHAR2(n), NCHAR(n)           | the same                      | nvarchar2, nchar         |
// | CLOB, NCLOB, LONG                | text                          | none, nclob, long        |
// | BLOB, RAW(n), LONG RAW           | bytea                         | none, raw(n), long raw   |
// | DATE                             | timestamp(0)                  |                          |
// | TIMESTAMP(p)                     | timestamp(p), at most 6       | timestamp, if p is 0     |
// | … WITH TIME ZONE, WITH LOCAL …   | timestamptz(p)                | none, local              |
// | INTERVAL DAY …, INTERVAL YEAR …  | interval                      | none, year to month      |
#pragma once

#include <string>

#include "dialect/common/parser/parser.h"

namespace helios::sql::dialect::oracle {

struct DataType {
  std::string text;           // In PostgreSQL's words.
  std::string declared = {};  // For catalog::Column::declared_type.
};

// VARCHAR2 and RAW may lack their length, and CHAR has none then, unless `needs_length`.
DataType ReadDataType(Parser& parser, bool needs_length);
ast::TypeName MakeTypeName(Parser& parser, const DataType& type, int location);
// As CAST does.
ast::ExprPtr MakeOracleCast(Parser& parser, ast::ExprPtr value, const DataType& type);

}  // namespace helios::sql::dialect::oracle
