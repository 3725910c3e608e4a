#include "dialect/mysql/procedural/program.h"

#include "common/catalog/routine.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/procedural/program_reader.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kModesLine = "-- sql_mode=";

}  // namespace

ProgramKind KindOf(const catalog::Routine& routine) {
  if (routine.is_procedure()) {
    return routine.name.ends_with(kEventSuffix) ? ProgramKind::kEvent : ProgramKind::kProcedure;
  }
  return routine.result.oid == type_oid::kTrigger ? ProgramKind::kTrigger : ProgramKind::kFunction;
}

std::string StoredProgram(std::string_view written, Modes modes) {
  return fmt::format("{}{}\n{}", kModesLine, NamesOf(modes), written);
}

std::string_view WrittenProgram(std::string_view stored) {
  const size_t end = stored.find('\n');
  const bool has_modes = stored.starts_with(kModesLine) && end != std::string_view::npos;
  return has_modes ? stored.substr(end + 1) : stored;
}

Result<Program> ReadProgram(std::string_view stored, ProgramKind kind) {
  const std::string_view written = WrittenProgram(stored);
  Modes modes = DefaultModes();
  if (written.size() != stored.size()) {
    const size_t length = stored.size() - written.size() - kModesLine.size() - 1;
    HELIOS_TRY(modes, ReadModes(stored.substr(kModesLine.size(), length)));
  }
  Parser parser(written, SyntaxOf(modes), LexisOf(modes));
  Program program = ProgramReader(parser, kind).Read();
  if (!parser.AtEnd()) parser.Fail();
  HELIOS_TRY(parser.error());
  program.describe = [](const ErrorInfo& error) { return DescribeError(error, {}); };
  return program;
}

const std::string* UserVariableOf(const ast::Expr& expr) {
  const auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
  if (call == nullptr || call->name != ast::NameList{kSchema, "user_variable"} ||
      call->args.size() != 1) {
    return nullptr;
  }
  const auto* const name = ast::TryAs<ast::Constant>(call->args[0].get());
  return name == nullptr ? nullptr : &name->text;
}

}  // namespace helios::sql::mysql
