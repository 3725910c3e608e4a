// SET, USE and DO. Each becomes a query whose functions do the work, since values are expressions:
// SET sql_mode = concat(@@sql_mode, ',ANSI_QUOTES').
#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/parser/own_statements.h"
#include "dialect/mysql/system_views/variables.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeText;
using dialect::ReadExpr;

namespace {

class SetList {
 public:
  explicit SetList(int location)
      : perform_(Make<ast::PerformStatement>(location)),
        select_(Make<ast::SelectStatement>(location)) {}

  void Add(ast::ExprPtr call) { select_->targets.emplace_back().expr = std::move(call); }
  void SetVariable(std::string_view name, ast::ExprPtr value, std::string_view scope,
                   int location) {
    Add(MakeCall({kSchema, "set_system_variable"}, location, MakeText(std::string(name), location),
                 AsText(std::move(value)), MakeText(std::string(scope), location)));
  }
  // A statement for when the variables are set.
  void RunAfter(ast::StatementPtr statement) { after_ = std::move(statement); }
  ast::StatementPtr TakeAfter() { return std::move(after_); }
  ast::StatementPtr Take() {
    perform_->query = std::move(select_);
    return std::move(perform_);
  }

 private:
  std::unique_ptr<ast::PerformStatement> perform_;
  std::unique_ptr<ast::SelectStatement> select_;
  ast::StatementPtr after_;
};

// Words are texts here, as in `SET character_set_client = utf8mb4`. Null: DEFAULT.
ast::ExprPtr ReadSetting(Parser& parser) {
  const int location = parser.location();
  if (parser.Take(Word::kDefault)) return nullptr;
  for (const Word word : {Word::kOn, Word::kAll, Word::kBinary, Word::kRow, Word::kSystem}) {
    const bool is_alone = parser.Is(word) && !parser.IsAhead(Word::kLeftParen);
    if (is_alone && parser.Take(word)) return MakeText(AsciiUpper(TextOf(word)), location);
  }
  ast::ExprPtr value = ReadExpr(parser);
  const auto* const column = ast::TryAs<ast::ColumnRef>(value.get());
  if (column != nullptr && column->names.size() == 1) return MakeText(column->names[0], location);
  return value;
}

const SystemVariable* FindVariable(Parser& parser, std::string_view name) {
  const SystemVariable* const variable = FindSystemVariable(name);
  if (variable == nullptr) {
    parser.Fail(Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting)
                    .Message("Unknown system variable '{}'", name));
  } else if (variable->scope == VariableScope::kConstant) {
    parser.Fail(Error(ErrorCode::kObjectNotInPrerequisiteState, ErrorReason::kReadOnlySetting)
                    .Message("Variable '{}' is a read only variable", variable->name));
  }
  return variable;
}

void ReadEquals(Parser& parser) {
  if (!parser.Take(Word::kAssign)) parser.Expect(Word::kEquals);
}

void ReadSystemSetting(Parser& parser, std::string_view name, std::string_view scope, int location,
                       SetList* list) {
  const SystemVariable* const variable = FindVariable(parser, name);
  if (variable == nullptr) return;
  if (variable->name == "foreign_key_checks") list->RunAfter(MakeAllWaiting());
  ReadEquals(parser);
  ast::ExprPtr value = ReadSetting(parser);
  if (value == nullptr) {
    list->Add(MakeCall({kSchema, "reset_system_variable"}, location,
                       MakeText(std::string(variable->name), location),
                       MakeText(std::string(scope), location)));
    return;
  }
  list->SetVariable(variable->name, std::move(value), scope, location);
}

// SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci
void ReadNames(Parser& parser, int location, SetList* list) {
  const bool is_default = parser.Take(Word::kDefault);
  const std::string charset = is_default ? "utf8mb4" : ReadCharsetName(parser);
  std::string collation;
  if (parser.Take(Word::kCollate)) collation = ReadCharsetName(parser);
  for (const std::string_view name :
       {"character_set_client", "character_set_results", "character_set_connection"}) {
    list->SetVariable(name, MakeText(charset, location), "session", location);
  }
  if (collation.empty()) return;
  list->SetVariable("collation_connection", MakeText(collation, location), "session", location);
}

void ReadCharacterSet(Parser& parser, int location, SetList* list) {
  const bool is_default = parser.Take(Word::kDefault);
  const std::string charset = is_default ? "utf8mb4" : parser.ReadText();
  for (const std::string_view name : {"character_set_client", "character_set_results"}) {
    list->SetVariable(name, MakeText(charset, location), "session", location);
  }
}

// SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY. Without a scope it is about
// the next transaction alone.
void ReadTransactionModes(Parser& parser, std::string_view scope, int location, SetList* list) {
  dialect::ReadList(parser, [&] {
    if (parser.Take(Word::kRead)) {
      const bool is_read_only = parser.Take(Word::kOnly);
      if (!is_read_only) parser.Expect(Word::kWrite);
      list->SetVariable("transaction_read_only", MakeText(is_read_only ? "ON" : "OFF", location),
                        scope, location);
      return;
    }
    parser.Expect(Word::kIsolation, Word::kLevel);
    const char* level = "SERIALIZABLE";
    if (parser.Take(Word::kRepeatable)) {
      parser.Expect(Word::kRead);
      level = "REPEATABLE-READ";
    } else if (parser.Take(Word::kRead)) {
      const bool is_committed = parser.Take(Word::kCommitted);
      if (!is_committed) parser.Expect(Word::kUncommitted);
      level = is_committed ? "READ-COMMITTED" : "READ-UNCOMMITTED";
    } else {
      parser.Expect(Word::kSerializable);
    }
    list->SetVariable("transaction_isolation", MakeText(level, location), scope, location);
  });
}

// @a, or @@session.a. False: neither is here.
bool ReadVariableWithSign(Parser& parser, int location, SetList* list) {
  if (parser.Is(TokenKind::kVariable)) {
    const std::string name = AsciiLower(parser.token().value);
    parser.Advance();
    ReadEquals(parser);
    ast::ExprPtr value = ReadExpr(parser);
    const auto* const constant = ast::TryAs<ast::Constant>(value.get());
    if (value->kind == ast::ExprKind::kParameter ||
        (constant != nullptr && constant->constant_kind == ast::ConstantKind::kNull)) {
      value = dialect::MakeCast(std::move(value), "text", location);
    }
    list->Add(MakeCall({kSchema, "set_user_variable"}, location, MakeText(name, location),
                       std::move(value)));
    return true;
  }
  if (!parser.Is(TokenKind::kSystemVariable)) return false;
  std::string name = AsciiLower(parser.token().value);
  std::string scope = "next";
  const size_t dot = name.find('.');
  if (dot != std::string::npos) {
    scope = name.substr(0, dot);
    name.erase(0, dot + 1);
  }
  const bool is_known = scope == "next" || scope == "session" || scope == "local" ||
                        scope == "global" || scope == "persist" || scope == "persist_only";
  if (!is_known) parser.Fail();
  parser.Advance();
  ReadSystemSetting(parser, name, scope == "local" ? "session" : scope, location, list);
  return true;
}

std::string_view ReadScope(Parser& parser) {
  if (parser.Take(Word::kGlobal)) return "global";
  if (parser.Take(Word::kSession) || parser.Take(Word::kLocal)) return "session";
  if (parser.Take(Word::kPersist)) return "persist";
  if (parser.Take(Word::kPersistOnly)) return "persist_only";
  return "";
}

void ReadItem(Parser& parser, SetList* list) {
  const int location = parser.location();
  if (ReadVariableWithSign(parser, location, list)) return;
  const std::string_view scope = ReadScope(parser);
  if (parser.Take(Word::kTransaction)) {
    ReadTransactionModes(parser, scope.empty() ? "next" : scope, location, list);
  } else if (scope.empty() && parser.Take(Word::kNames)) {
    ReadNames(parser, location, list);
  } else if (scope.empty() &&
             (parser.Take(Word::kCharset) || parser.Take(Word::kCharacter, Word::kSet))) {
    ReadCharacterSet(parser, location, list);
  } else {
    const std::string name = parser.ReadNames().back();
    ReadSystemSetting(parser, name, scope.empty() ? "session" : scope, location, list);
  }
}

}  // namespace

void SkipSetting(Parser& parser) {
  SetList list(parser.location());
  ReadItem(parser, &list);
}

ast::StatementPtr ReadSet(Parser& parser) {
  SetList list(parser.location());
  parser.Expect(Word::kSet);
  if (parser.Is(Word::kPassword) || parser.Is(Word::kRole) || parser.IsAhead(Word::kRole)) {
    parser.Refuse("SET of passwords and roles");
  }
  dialect::ReadList(parser, [&] { ReadItem(parser, &list); });
  ast::StatementPtr after = list.TakeAfter();
  if (after == nullptr) return list.Take();
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->parts.push_back(list.Take());
  series->parts.push_back(std::move(after));
  return series;
}

ast::StatementPtr MakePerform(ast::ExprPtr call) {
  SetList list(call->location);
  list.Add(std::move(call));
  return list.Take();
}

ast::StatementPtr ReadUse(Parser& parser) {
  parser.Expect(Word::kUse);
  return MakeUse(parser.ReadName());
}

ast::StatementPtr ReadDo(Parser& parser) {
  SetList list(parser.location());
  parser.Expect(Word::kDo);
  dialect::ReadList(parser, [&] { list.Add(ReadExpr(parser)); });
  return list.Take();
}

}  // namespace helios::sql::mysql
