// What a dialect is to the shared parser: tables of words, and functions for what it has alone.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "query/sql/ast/dml.h"
#include "query/sql/lexer/lexer.h"

namespace helios::sql::dialect {

class Parser;

// How strongly words bind their operands; more binds more strongly. Dialects may use what lies
// between.
namespace power {
inline constexpr uint8_t kAny = 0, kOr = 10, kAnd = 20, kNot = 30, kComparison = 40,
                         kPredicate = 50,  // LIKE, IN, BETWEEN
    kTerm = 60,                            // What BETWEEN and LIKE compare.
    kSum = 70, kProduct = 80, kSign = 100, kOperand = 120;
}  // namespace power

// An operator between two operands, or behind one. `read` is called behind the operator's word, and
// reads what follows it.
struct Infix {
  using Read = ast::ExprPtr (*)(Parser& parser, ast::ExprPtr left, const Infix& infix,
                                int location);
  Word word = Word::kNoWord;
  uint8_t power = 0;
  Read read = nullptr;
  std::string_view name = {};    // Of the operator or function in the tree.
  std::string_view schema = {};  // Of one that means something else than PostgreSQL's.
  Word next = Word::kNoWord;     // Without this word behind it, it is no operator.
};

// An expression that begins with a word of the grammar. `read` is called at the word. `power`:
// where the expression may stand: an operand of something that binds more strongly is none.
struct Prefix {
  using Read = ast::ExprPtr (*)(Parser& parser, const Prefix& prefix);
  Word word = Word::kNoWord;
  uint8_t power = power::kOperand;
  Read read = nullptr;
  std::string_view name = {};
  std::string_view schema = {};
  bool needs_parenthesis = false;  // Without one the word is a name, or nothing.
};

// A statement that begins with the word, at which `read` is called.
struct StatementRule {
  using Read = ast::StatementPtr (*)(Parser& parser);
  Word word = Word::kNoWord;
  Read read = nullptr;
};

// What the dialect alone has, where others have nothing. Each function may be null.
struct Hooks {
  // Behind SELECT: DISTINCT, TOP and the like. False: there is no more of them.
  bool (*read_select_option)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // INTO behind the select list.
  void (*read_into)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // Behind the clauses of a query: LIMIT, FOR UPDATE.
  void (*read_query_end)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // Behind a table's name and alias: hints. True: one was there, and an alias may follow.
  bool (*read_table_option)(Parser& parser, ast::FromTable* table) = nullptr;
  // What FROM holds beside tables, sub-selects and functions; null: none of that is here.
  ast::FromPtr (*read_from_item)(Parser& parser) = nullptr;
  // The call of a function, behind its name and the parenthesis.
  ast::ExprPtr (*read_call)(Parser& parser, ast::NameList name, int location) = nullptr;
  // A literal with a word before it: DATE '2024-01-31'. Null: the word is a name.
  ast::ExprPtr (*read_literal)(Parser& parser) = nullptr;
  // A `?`, @a, @@a, x'1F', or what else the lexer finds.
  ast::ExprPtr (*read_special)(Parser& parser) = nullptr;
  // What an item of a select list without an alias is called; `text`: as it is written. Empty:
  // what PostgreSQL calls it.
  std::string (*name_target)(const ast::Expr& expr, std::string_view text) = nullptr;
  // Says where the text makes no sense any more.
  std::string (*explain_syntax_error)(std::string_view text, size_t byte_offset) = nullptr;
  // ORDER BY puts NULLs before all values.
  bool nulls_are_smallest = false;
  // The standard's forms that MySQL lacks: FULL JOIN, NULLS FIRST, VALUES without ROW, LATERAL
  // before a function, and a sub-select without an alias.
  bool has_standard_queries = false;
  // A dotted name that is written as something else: IDENTIFIER('a.b'). False: none is here.
  bool (*read_names)(Parser& parser, ast::NameList* names) = nullptr;
  // What a dotted name stands for that is no column: sequence.NEXTVAL. Null: it is a column.
  ast::ExprPtr (*make_named)(const ast::NameList& names, int location) = nullptr;
  // Makes the name of a table what the catalog has.
  void (*finish_relation)(ast::RelationName* relation) = nullptr;
  // Reads one item of a select list, and appends what it stands for.
  void (*read_target)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // What follows GROUP BY.
  void (*read_groups)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // Behind HAVING and WINDOW, before set operations: QUALIFY.
  void (*read_select_end)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // Behind an item of FROM and its alias: PIVOT, SAMPLE. Gives the item that results.
  ast::FromPtr (*read_item_end)(Parser& parser, ast::FromPtr item) = nullptr;
  // A join of the dialect's own, which takes the place of `left`. False: none is here.
  bool (*read_join)(Parser& parser, ast::FromPtr* left) = nullptr;
  // Sees each WITH when it has been read.
  void (*finish_with)(ast::WithClause* with) = nullptr;
  // Between WHERE and GROUP BY: CONNECT BY.
  void (*read_filter_end)(Parser& parser, ast::SelectStatement* select) = nullptr;
  // Sees each query when its last clause has been read, perhaps more than once.
  void (*finish_query)(Parser& parser, ast::SelectStatement* query) = nullptr;
  // Behind a name without a parenthesis. Gives what the name stands for: ROWNUM, a(+).
  ast::ExprPtr (*read_column_end)(Parser& parser, std::unique_ptr<ast::ColumnRef> column,
                                  bool is_quoted) = nullptr;
  // DUAL is left to read_from_item. Else FROM DUAL is the same as no FROM.
  bool dual_is_table = false;
  bool empty_text_is_null = false;
};

struct Syntax {
  struct Tables {
    std::span<const Word> signs;
    std::span<const Word> reserved;
    std::span<const Infix> infixes;
    std::span<const Prefix> prefixes;
    std::span<const StatementRule> statements;
    // Names that begin a clause. So they are an alias only behind AS.
    std::span<const Word> clause_words = {};
  };
  Syntax(const Tables& tables, const Hooks& hooks);
  Syntax(const Syntax&) = delete;

  // The roles of a word. Null: it has none.
  struct Role {
    const Infix* infix = nullptr;
    const Prefix* prefix = nullptr;
    StatementRule::Read statement = nullptr;
    bool is_reserved = false;
    bool begins_clause = false;
  };
  const Role& RoleOf(Word word) const { return roles_[static_cast<size_t>(word)]; }
  const Lexer::Signs& signs() const { return signs_; }

  const Hooks hooks;

 private:
  std::array<Role, kWordCount> roles_ = {};
  Lexer::Signs signs_ = {};
};

}  // namespace helios::sql::dialect
