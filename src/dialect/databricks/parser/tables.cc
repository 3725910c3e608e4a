// The words of Databricks' grammar, and what each leads to.
#include "dialect/databricks/databricks.h"
#include "dialect/databricks/parser/query_readers.h"
#include "dialect/databricks/parser/statements.h"

namespace helios::sql::dialect::databricks {

namespace {

Hooks OwnHooks() {
  Hooks hooks = warehouse::SharedHooks();
  hooks.read_table_option = RefuseTableOption;
  hooks.read_from_item = ReadOwnItem;
  hooks.read_special = ReadSpecialToken;
  hooks.read_target = ReadSelectItem;
  hooks.read_select_end = ReadSelectEnd;
  hooks.read_join = ReadOwnJoin;
  hooks.make_named = MakeColumnOfDefault;
  hooks.finish_relation = NameDefaultSchema;
  hooks.nulls_are_smallest = true;
  return hooks;
}

ast::StatementPtr RefusePipes(Parser& parser) {
  parser.Refuse("a query that begins with FROM");
  return ReadQueryStatement(parser);
}

std::span<const StatementRule> AllStatements() {
  static const std::vector<StatementRule> all = [] {
    std::vector<StatementRule> rules = {{Word::kFrom, RefusePipes}};
    rules.insert(rules.end(), Statements().begin(), Statements().end());
    return rules;
  }();
  return all;
}

}  // namespace

const warehouse::Formulas& FormulasOf() {
  static constexpr warehouse::FormulaRow kRows[] = {
#define HELIOS_FORMULA(names, parameters, text) {false, names, parameters, text},
#define HELIOS_MACRO(names, parameters, text) {true, names, parameters, text},
#include "dialect/databricks/functions/functions.def"
#undef HELIOS_MACRO
#undef HELIOS_FORMULA
  };
  static const warehouse::Formulas formulas(kFormulaSchema, kRows);
  return formulas;
}

const Syntax& SyntaxOf() {
  using enum Word;
  constexpr uint8_t kXorPower = 62, kAndBitsPower = 64;
  // Without << and >>, which would hide the ends of ARRAY<ARRAY<INT>>.
  static constexpr Word kSigns[] = {kNullSafeEquals, kEqualsEquals, kBang,      kTilde,
                                    kCaret,          kBar,          kAmpersand, kPipe};
  static constexpr Word kClauseWords[] = {kAnti, kCluster, kDistribute, kSemi, kSort};
  static constexpr Infix kInfixes[] = {
      {kEqualsEquals, power::kComparison, ReadComparison, "="},
      {kNullSafeEquals, power::kComparison, ReadNullSafeEquals},
      {kBar, power::kTerm, ReadOperator, "|"},
      {kCaret, kXorPower, ReadOperator, "#"},
      {kAmpersand, kAndBitsPower, ReadOperator, "&"},
      {kDiv, power::kProduct, warehouse::ReadOwnOperator, "div"},
      {kColon, warehouse::kStepPower, ReadJsonPath},
  };
  static constexpr Prefix kPrefixes[] = {
      {kBang, power::kNot, ReadNot},
      {kTilde, power::kSign, ReadPrefixOperator, "~"},
      {kColon, power::kOperand, ReadNamedMarker},
      {.word = kExists, .read = ReadExistsOrCall, .needs_parenthesis = true},
  };
  static const warehouse::FlavoredSyntax syntax(
      {.signs = kSigns,
       .infixes = kInfixes,
       .prefixes = kPrefixes,
       .statements = AllStatements(),
       .clause_words = kClauseWords},
      OwnHooks(),
      {warehouse::Vendor::kDatabricks, FormulasOf, ReadCastType, ReadSessionCall, ReadSchemaView});
  return syntax;
}

}  // namespace helios::sql::dialect::databricks
