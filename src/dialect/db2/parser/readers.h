// What the tables of DB2's grammar lead to. Errors are the parser's.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "dialect/common/parser/expressions.h"

namespace helios::sql::dialect::db2 {

// --- types.cc

// A type in PostgreSQL's words.
struct TypeText {
  enum class Kind : uint8_t { kOther, kInteger, kDecimal, kDateTime };
  std::string text;
  Kind kind = Kind::kOther;
  int64_t scale = 0;  // kDecimal
};
TypeText ReadTypeText(Parser& parser);
TypeText DecimalText(int64_t precision, int64_t scale);
// As DB2 casts: digits that do not fit are cut off, not rounded.
ast::ExprPtr MakeDb2Cast(Parser& parser, ast::ExprPtr value, const TypeText& type);

// --- calls.cc

// An expression of PostgreSQL, with the arguments in the place of $1 to $9.
ast::ExprPtr SpellOut(Parser& parser, const std::string& text, ast::ExprList arguments);
ast::ExprPtr ReadDb2Call(Parser& parser, ast::NameList name, int location);
// CURRENT DATE, CURRENT_SCHEMA, USER and the other special registers.
ast::ExprPtr ReadRegister(Parser& parser, const Prefix& prefix);
// The setting that keeps a register of the client, as CLIENT_WRKSTNNAME. Empty: it is none.
std::string SettingOfRegister(std::string_view name);

// --- catalog_views.cc

// The SQL expression that shows a stored name as DB2's clients see it.
std::string ShownName(std::string_view stored);
// A table of SYSIBM or SYSCAT. Null: none is here.
ast::FromPtr ReadCatalogView(Parser& parser);

// --- statements.cc, definitions.cc

std::span<const StatementRule> StatementRules();
ast::StatementPtr ReadCreateObject(Parser& parser);
ast::StatementPtr ReadAlterTable(Parser& parser);
ast::StatementPtr ReadDropObject(Parser& parser);
ast::StatementPtr ReadRenameObject(Parser& parser);
ast::StatementPtr ReadTruncateTable(Parser& parser);

}  // namespace helios::sql::dialect::db2
