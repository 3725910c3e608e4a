// CREATE PROCEDURE and CREATE FUNCTION. Each becomes a routine in PL/pgSQL whose body begins with
// the definition as comments.
//
// A procedure is read from these comments and run as a batch, so its own body only refuses. A
// function runs inside of statements: its steps are written out as a loop over their numbers.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/routine_source.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr DeparseOptions kOnOneLine = {.multiline = false};

std::unique_ptr<ast::CreateFunctionStatement> MakeRoutine(std::string_view definition,
                                                          std::string_view code) {
  auto create = std::make_unique<ast::CreateFunctionStatement>();
  create->options = {MakeOption("language", "plpgsql"),
                     {.name = "as",
                      .value_kind = ast::OptionValueKind::kList,
                      .list = {BodyWithSource(kRoutineMark, definition, code)}}};
  return create;
}

// As PL/pgSQL cuts it.
std::string NameOfVariable(const std::string& name) { return std::string(TruncateName(name)); }

std::string TypeOfVariable(const DataType& type) {
  return Deparse(StoredTypeName(type)) +
         (type.kind >= TypeKind::kChar && type.kind <= TypeKind::kNVarChar
              ? fmt::format(" COLLATE pg_catalog.{}", kCollation)
              : "");
}

// The statement with the names of variables for its parameters.
ast::StatementPtr WithNames(const Sql& sql) {
  auto query = Make<ast::Subquery>(-1);
  query->query = ast::Clone(*sql.statement);
  ast::ExprPtr root = std::move(query);
  ast::ReplaceExprs(root, [&sql](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    return parameter == nullptr
               ? nullptr
               : MakeColumn({NameOfVariable(sql.parameters[parameter->number - 1])}, -1);
  });
  return std::move(ast::As<ast::Subquery>(*root).query);
}

std::string ValueText(const Sql& sql, const DataType* type) {
  const ast::StatementPtr query = WithNames(sql);
  ast::ExprPtr value = std::move(ast::As<ast::SelectStatement>(*query).targets[0].expr);
  if (type != nullptr) value = MakeConversion(std::move(value), *type);
  return Deparse(*value, kOnOneLine);
}

// Variables keep their values if there is no row, and get those of the last one otherwise.
std::string AssignmentText(const Program& program, const AssignStep& step) {
  const ast::StatementPtr query = WithNames(step.sql);
  std::string assignments;
  for (size_t i = 0; i < step.variables.size(); ++i) {
    ast::TargetItem& item = ast::As<ast::SelectStatement>(*query).targets[i];
    item.expr = MakeConversion(std::move(item.expr), program.variables.at(step.variables[i]));
    item.name = fmt::format("value_{}", i);
    assignments +=
        fmt::format("{} := \"(row)\".{}; ", QuoteIdentifier(step.variables[i]), item.name);
  }
  return fmt::format("FOR \"(row)\" IN {} LOOP {}END LOOP;", Deparse(*query, kOnOneLine),
                     assignments);
}

std::string StepText(Parser& parser, const Program& program, const Step& step,
                     const DataType& result) {
  if (const auto* const jump = std::get_if<JumpStep>(&step.action)) {
    const std::string go = fmt::format("\"(step)\" := {}; CONTINUE;", jump->target);
    if (jump->unless.statement == nullptr) return go;
    return fmt::format("IF ({}) IS NOT TRUE THEN {} END IF;", ValueText(jump->unless, nullptr), go);
  }
  const auto* const assign = std::get_if<AssignStep>(&step.action);
  if (assign != nullptr && !assign->is_select) {
    const std::string& name = assign->variables[0];
    return fmt::format("{} := {};", QuoteIdentifier(name),
                       ValueText(assign->sql, &program.variables.at(name)));
  }
  if (assign != nullptr && assign->for_each_row.empty() && !assign->needs_one_row) {
    return AssignmentText(program, *assign);
  }
  const auto* const value = std::get_if<ValueStep>(&step.action);
  if (value != nullptr && value->kind == ValueStep::Kind::kReturn &&
      value->sql.statement != nullptr) {
    return fmt::format("RETURN {};", ValueText(value->sql, &result));
  }
  parser.Refuse(fmt::format("the statement in line {} of a function", step.line));
  return "";
}

std::string ScalarCode(Parser& parser, const DataType& result) {
  const Program& program = ReaderOf(parser).program;
  std::string code = "DECLARE \"(step)\" integer := 0; \"(row)\" record;";
  for (const auto& [name, type] : program.variables) {
    if (std::ranges::count(program.parameters, name, &Parameter::name) > 0) continue;
    code += fmt::format(" {} {};", QuoteIdentifier(name), TypeOfVariable(type));
  }
  code += "\nBEGIN LOOP\n";
  for (size_t i = 0; i < program.steps.size() && !parser.has_failed(); ++i) {
    if (program.steps[i].handler != Step::kNone) parser.Refuse("TRY in a function");
    code += fmt::format("IF \"(step)\" <= {} THEN {} END IF;\n", i,
                        StepText(parser, program, program.steps[i], result));
  }
  return code + "RETURN NULL; END LOOP; END";
}

// Behind RETURNS TABLE. Gives the code.
std::string ReadTableCode(Parser& parser, Definition* definition) {
  parser.Expect(Word::kReturn);
  const Sql query = TakeSql(parser, ReadQueryStatement(parser));
  if (parser.has_failed()) return "";
  definition->sample = ast::Clone(*query.statement);
  ast::ReplaceExprs(*definition->sample, [&](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    if (parameter == nullptr) return nullptr;
    auto null = Make<ast::Cast>(-1);
    null->operand = MakeNull(-1);
    null->type = StoredTypeName(
        ReaderOf(parser).program.variables.at(query.parameters[parameter->number - 1]));
    return null;
  });
  const std::string text = Deparse(*WithNames(query), kOnOneLine);
  return fmt::format("#variable_conflict use_column\nBEGIN RETURN QUERY {}; END", text);
}

void ReadFunction(Parser& parser, size_t begin, Definition* definition) {
  definition->name = ReadTableName(parser);
  parser.Expect(Word::kLeftParen);
  ReadParameters(parser);
  parser.Expect(Word::kRightParen);
  parser.Expect("returns");
  if (parser.Is(TokenKind::kVariable)) parser.Refuse("a function that fills a table variable");
  const bool gives_table = parser.Take(Word::kTable);
  const DataType result = gives_table ? DataType() : ReadDataType(parser, 1);
  if (parser.Take(Word::kWith) && !parser.Take("schemabinding")) {
    RefuseWord(parser, "a function WITH");
  }
  parser.Take(Word::kAs);
  ReaderOf(parser).is_stored = true;
  if (!gives_table) ReadSteps(parser);
  const std::string code =
      gives_table ? ReadTableCode(parser, definition) : ScalarCode(parser, result);
  auto create = MakeRoutine(parser.TextSince(begin), code);
  for (const Parameter& parameter : ReaderOf(parser).program.parameters) {
    create->parameters.push_back({NameOfVariable(parameter.name), StoredTypeName(parameter.type)});
  }
  if (!gives_table) {
    create->returns = std::make_unique<ast::TypeName>(StoredTypeName(result));
    create->declared_result = TextOf(result);
  }
  create->options.push_back(MakeOption("volatility", "stable"));
  definition->statement = std::move(create);
}

}  // namespace

std::string DefinitionInBody(std::string_view body) { return SourceInBody(kRoutineMark, body); }

void ReadParameters(Parser& parser) {
  if (!parser.Is(TokenKind::kVariable)) return;
  ReadList(parser, [&] {
    if (!parser.Is(TokenKind::kVariable)) parser.Fail();
    Parameter parameter{.name = AsciiLower(parser.token().text)};
    parser.Advance();
    parser.Take(Word::kAs);
    parameter.type = ReadDataType(parser, 1);
    if (parser.Take(Word::kEquals)) {
      ast::ExprList value;
      value.push_back(ReadPlainValue(parser));
      parameter.fallback = TakeSql(parser, SelectValues(std::move(value)));
    }
    parameter.is_output = parser.Take("output") || parser.Take(Word::kOut);
    DeclareVariable(parser, parameter.name, parameter.type);
    ReaderOf(parser).program.parameters.push_back(std::move(parameter));
  });
}

ast::RelationName ReadProcedureRest(Parser& parser) {
  ast::RelationName name = ReadTableName(parser);
  if (name.name.starts_with('#')) parser.Refuse("a temporary procedure", name.location);
  const bool has_parenthesis = parser.Take(Word::kLeftParen);
  ReadParameters(parser);
  if (has_parenthesis) parser.Expect(Word::kRightParen);
  if (parser.Take(Word::kWith) && !parser.Take("recompile")) RefuseWord(parser, "a procedure WITH");
  parser.Expect(Word::kAs);
  ReadSteps(parser);
  return name;
}

void ReadRoutine(Parser& parser, size_t begin, Definition* definition) {
  Reader& reader = ReaderOf(parser);
  definition->kind = Definition::Kind::kCreateRoutine;
  definition->object =
      parser.Is(Word::kFunction) ? ast::ObjectType::kFunction : ast::ObjectType::kProcedure;
  // Its body is the rest of the batch.
  if (reader.statement_count > 1 || !reader.program.variables.empty()) {
    return FailWith(parser, 111,
                    fmt::format("'CREATE/ALTER {}' must be the first statement in a query batch.",
                                AsciiUpper(WordOf(definition->object))),
                    parser.location());
  }
  parser.Advance();
  if (definition->object == ast::ObjectType::kFunction) {
    ReadFunction(parser, begin, definition);
  } else {
    definition->name = ReadProcedureRest(parser);
    auto create = MakeRoutine(parser.TextSince(begin),
                              "BEGIN RAISE feature_not_supported USING MESSAGE = "
                              "'only T-SQL can call this procedure'; END");
    create->procedure = true;
    definition->statement = std::move(create);
  }
  reader.is_stored = false;
  reader.program = Program();
}

}  // namespace helios::sql::dialect::tsql
