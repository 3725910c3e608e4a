#include "dialect/mysql/procedural/routines.h"

#include "dialect/common/parser/expressions.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/procedural/program_reader.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

ProgramKind TakeKind(Parser& parser) {
  const ProgramKind kind = parser.Is(Word::kProcedure)  ? ProgramKind::kProcedure
                           : parser.Is(Word::kFunction) ? ProgramKind::kFunction
                           : parser.Is(Word::kTrigger)  ? ProgramKind::kTrigger
                                                        : ProgramKind::kEvent;
  parser.Advance();
  return kind;
}

// Reads the program, and makes the routine of it.
std::unique_ptr<ast::CreateFunctionStatement> ReadRoutine(Parser& parser, ProgramReader& reader,
                                                          ProgramKind kind, ast::NameList name) {
  auto create = Make<ast::CreateFunctionStatement>(parser.location());
  const size_t begin = parser.token().begin;
  Program program = reader.Read();
  create->name = std::move(name);
  create->procedure = kind == ProgramKind::kProcedure || kind == ProgramKind::kEvent;
  for (size_t i = 0; i < program.parameter_count; ++i) {
    ProgramVariable& parameter = program.variables[i];
    create->parameters.push_back(
        {.name = parameter.name, .type = std::move(parameter.type), .mode = parameter.mode});
  }
  if (!create->procedure) {
    create->returns = std::make_unique<ast::TypeName>(kind == ProgramKind::kTrigger
                                                          ? dialect::MakeType("trigger", -1)
                                                          : std::move(program.result.type));
  }
  create->options.push_back(dialect::MakeOption("language", kProgramLanguage));
  create->options.push_back({.name = "as",
                             .value_kind = ast::OptionValueKind::kList,
                             .list = {StoredProgram(parser.TextSince(begin), program.modes)}});
  create->options.push_back({.name = "security",
                             .value_kind = ast::OptionValueKind::kBoolean,
                             .boolean = !program.runs_as_invoker});
  return create;
}

// BEFORE INSERT ON t FOR EACH ROW …
void ReadTrigger(Parser& parser, ast::NameList* name, ast::SeriesStatement* series) {
  const bool is_before = parser.Take(Word::kBefore);
  if (!is_before) parser.Expect(Word::kAfter);
  const Word event = parser.token().word;
  if (!parser.Take(Word::kInsert) && !parser.Take(Word::kUpdate)) parser.Expect(Word::kDelete);
  parser.Expect(Word::kOn);
  auto trigger = Make<ast::CreateTriggerStatement>(series->location);
  trigger->relation = parser.ReadRelation();
  parser.Expect(Word::kFor, Word::kEach);
  parser.Expect(Word::kRow);
  TriggerPlace place;
  if (parser.Is("follows") || parser.Is("precedes")) {
    place.precedes = parser.Is("precedes");
    parser.Advance();
    place.other = parser.ReadText();
  }
  trigger->name = name->back();
  if (name->size() == 1 && !trigger->relation.schema.empty()) {
    name->insert(name->begin(), trigger->relation.schema);
  }
  name->back() += kTriggerSuffix;
  series->parts.push_back(MakeRequireNoTrigger(*name, series->skips_duplicate));
  ProgramReader reader(parser, ProgramKind::kTrigger);
  reader.set_rows({event != Word::kDelete, event != Word::kInsert, is_before});
  auto function = ReadRoutine(parser, reader, ProgramKind::kTrigger, *name);
  if (parser.has_failed()) return;
  function->or_replace = true;  // That of a trigger whose table has gone.
  series->main = series->parts.size();
  series->parts.push_back(std::move(function));
  trigger->timing = is_before ? ast::TriggerTiming::kBefore : ast::TriggerTiming::kAfter;
  trigger->on_insert = event == Word::kInsert;
  trigger->on_update = event == Word::kUpdate;
  trigger->on_delete = event == Word::kDelete;
  trigger->for_each_row = true;
  trigger->function = *name;
  series->parts.push_back(MakePlacedTrigger(std::move(trigger), place));
}

}  // namespace

bool BeginsRoutine(const Parser& parser) {
  return parser.Is(Word::kProcedure) || parser.Is(Word::kFunction) || parser.Is(Word::kTrigger) ||
         parser.Is(Word::kEvent);
}

ast::StatementPtr ReadCreateRoutine(Parser& parser, const std::string& definer, int location) {
  auto series = Make<ast::SeriesStatement>(location);
  series->commits = true;
  const ProgramKind kind = TakeKind(parser);
  if (parser.Take(Word::kIf)) {
    parser.Expect(Word::kNot, Word::kExists);
    series->skips_duplicate = true;
  }
  ast::NameList name = parser.ReadNames();
  if (name.size() > 2) parser.FailBefore();
  if (kind == ProgramKind::kTrigger) {
    ReadTrigger(parser, &name, series.get());
  } else {
    if (kind == ProgramKind::kEvent) name.back() += kEventSuffix;
    ProgramReader reader(parser, kind);
    series->parts.push_back(ReadRoutine(parser, reader, kind, name));
    if (kind == ProgramKind::kEvent)
      series->parts.push_back(MakeChangeEvent(name, reader.TakeSchedule()));
  }
  const bool is_procedure = kind == ProgramKind::kProcedure || kind == ProgramKind::kEvent;
  if (!definer.empty()) {
    series->parts.push_back(MakeSetDefiner(
        is_procedure ? ast::ObjectType::kProcedure : ast::ObjectType::kFunction, name, definer));
  }
  return series;
}

ast::StatementPtr ReadDropRoutine(Parser& parser, int location) {
  auto drop = Make<ast::DropStatement>(location);
  const ProgramKind kind = TakeKind(parser);
  drop->if_exists = parser.Take(Word::kIf);
  if (drop->if_exists) parser.Expect(Word::kExists);
  ast::NameList name = parser.ReadNames();
  auto series = Make<ast::SeriesStatement>(location);
  series->commits = true;
  if (kind == ProgramKind::kTrigger) {
    name.back() += kTriggerSuffix;
    series->parts.push_back(MakeDropTrigger(name, drop->if_exists));
    return series;
  }
  if (kind == ProgramKind::kEvent) name.back() += kEventSuffix;
  drop->object_type =
      kind == ProgramKind::kFunction ? ast::ObjectType::kFunction : ast::ObjectType::kProcedure;
  drop->objects.emplace_back().names = std::move(name);
  series->parts.push_back(std::move(drop));
  return series;
}

}  // namespace helios::sql::mysql
