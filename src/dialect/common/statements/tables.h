// The words that Snowflake's and Databricks' grammars share.
#pragma once

#include <memory>
#include <vector>

#include "dialect/common/functions/formulas.h"
#include "dialect/common/parser/parser.h"
#include "dialect/common/parser/syntax.h"

namespace helios::sql::dialect::warehouse {

// What binds more strongly than a sign: casts, paths and subscripts.
inline constexpr uint8_t kStepPower = 110;

// What the shared readers ask of the dialect whose text they read.
struct Flavor {
  Vendor vendor;
  const Formulas& (*formulas)();
  // The type behind `::` or AS, and the cast of the value to it.
  ast::ExprPtr (*read_cast)(Parser& parser, ast::ExprPtr value, bool is_try, int location);
  // As statements.h of each dialect has them.
  ast::ExprPtr (*read_session_call)(Parser& parser, std::string_view name, int location);
  ast::FromPtr (*read_schema_view)(Parser& parser, const ast::RelationName& relation);
};

// The shared tables with a dialect's own. An entry of the dialect replaces a shared one.
struct JoinedTables {
  JoinedTables() = default;
  explicit JoinedTables(const Syntax::Tables& own);

  std::vector<Word> all_signs, all_reserved, all_clause_words;
  std::vector<Infix> all_infixes;
  std::vector<Prefix> all_prefixes;
};

// Thread safety: any thread. Lifetime: the dialect's statements outlive it.
struct FlavoredSyntax : private JoinedTables, Syntax {
  FlavoredSyntax(const Syntax::Tables& own, const Hooks& own_hooks, const Flavor& own_flavor);
  // For a dialect that calls the shared readers, and has none of the shared words.
  struct Alone {};
  FlavoredSyntax(Alone, const Syntax::Tables& own, const Hooks& own_hooks, const Flavor& own_flavor)
      : Syntax(own, own_hooks), flavor(own_flavor) {}

  const Flavor flavor;
};

// The hooks that both dialects have alike.
Hooks SharedHooks();

// Requires: the parser's syntax is a FlavoredSyntax.
inline const Flavor& FlavorOf(const Parser& parser) {
  return static_cast<const FlavoredSyntax&>(parser.syntax()).flavor;
}
inline bool IsSnowflake(const Parser& parser) {
  return FlavorOf(parser).vendor == Vendor::kSnowflake;
}

}  // namespace helios::sql::dialect::warehouse
