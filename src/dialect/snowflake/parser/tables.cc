// The words of Snowflake's grammar, and what each leads to.
#include "dialect/snowflake/parser/query_readers.h"
#include "dialect/snowflake/parser/statements.h"
#include "dialect/snowflake/snowflake.h"

namespace helios::sql::dialect::snowflake {

namespace {

Hooks OwnHooks() {
  Hooks hooks = warehouse::SharedHooks();
  hooks.read_table_option = RefuseTableOption;
  hooks.read_from_item = ReadOwnItem;
  hooks.read_special = ReadSpecialToken;
  hooks.read_target = ReadSelectItem;
  hooks.read_select_end = ReadSelectEnd;
  hooks.read_join = ReadAsOfJoin;
  hooks.finish_with = FindRecursion;
  hooks.read_names = ReadOwnNames;
  hooks.make_named = ReadNextValue;
  return hooks;
}

}  // namespace

const warehouse::Formulas& FormulasOf() {
  static constexpr warehouse::FormulaRow kRows[] = {
#define HELIOS_FORMULA(names, parameters, text) {false, names, parameters, text},
#define HELIOS_MACRO(names, parameters, text) {true, names, parameters, text},
#include "dialect/snowflake/functions/functions.def"
#undef HELIOS_MACRO
#undef HELIOS_FORMULA
  };
  static const warehouse::Formulas formulas(kFormulaSchema, kRows);
  return formulas;
}

const Syntax& SyntaxOf() {
  using enum Word;
  static constexpr Word kSigns[] = {kLeftBrace, kRightBrace};
  static constexpr Word kClauseWords[] = {kAsof,           kConnect, kMatchCondition,
                                          kMatchRecognize, kSample,  kStart};
  static constexpr Infix kInfixes[] = {
      {kColon, warehouse::kStepPower, warehouse::ReadField},
      {kCollate, warehouse::kStepPower, ReadCollation},
  };
  static constexpr Prefix kPrefixes[] = {
      {kLeftBracket, power::kOperand, ReadArrayLiteral},
      {kLeftBrace, power::kOperand, ReadObjectLiteral},
      {kColon, power::kOperand, ReadNumberedMarker},
  };
  static const warehouse::FlavoredSyntax syntax(
      {.signs = kSigns,
       .infixes = kInfixes,
       .prefixes = kPrefixes,
       .statements = Statements(),
       .clause_words = kClauseWords},
      OwnHooks(),
      {warehouse::Vendor::kSnowflake, FormulasOf, ReadCastType, ReadSessionCall, ReadSchemaView});
  return syntax;
}

}  // namespace helios::sql::dialect::snowflake
