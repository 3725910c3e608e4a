#include "dialect/snowflake/statements/answers.h"

#include <charconv>

#include "common/base/ascii.h"
#include "dialect/snowflake/statements/services.h"

namespace helios::protocol::snowflake {
namespace {

constexpr size_t kIdChars = 36;
constexpr size_t kSharedChars = 32;

std::optional<uint16_t> LastDigitsOf(std::string_view id) {
  if (id.size() != kIdChars) return std::nullopt;
  uint16_t number = 0;
  const auto read = std::from_chars(id.data() + kSharedChars, id.data() + kIdChars, number, 16);
  if (read.ptr != id.data() + kIdChars) return std::nullopt;
  return number;
}

}  // namespace

std::string ScriptIds::IdOf(std::string_view query_id, size_t index) {
  return fmt::format("{}{:04x}", query_id.substr(0, kSharedChars),
                     static_cast<uint16_t>(LastDigitsOf(query_id).value_or(0) + 1 + index));
}

void ScriptIds::Add(const std::string& query_id) {
  const std::lock_guard lock(mutex_);
  query_ids_[query_id.substr(0, kSharedChars)] = query_id;
}

void ScriptIds::Remove(const std::string& query_id) {
  const std::lock_guard lock(mutex_);
  query_ids_.erase(query_id.substr(0, kSharedChars));
}

std::optional<std::pair<std::string, size_t>> ScriptIds::Find(std::string_view id) const {
  const std::optional<uint16_t> digits = LastDigitsOf(id);
  const std::lock_guard lock(mutex_);
  const auto found = query_ids_.find(id.substr(0, kSharedChars));
  if (!digits.has_value() || found == query_ids_.end() || found->second == id) return std::nullopt;
  const auto index = static_cast<uint16_t>(*digits - LastDigitsOf(found->second).value_or(0) - 1);
  return std::pair(found->second, size_t{index});
}

Answers::~Answers() {
  if (!script_id_.empty()) services_->script_ids.Remove(script_id_);
}

void Answers::MakeScript(const std::string& query_id) {
  services_->script_ids.Add(query_id);
  const std::lock_guard lock(mutex_);
  script_id_ = query_id;
}

void Answers::Add(Answer answer) {
  const std::lock_guard lock(mutex_);
  answers_.push_back(std::move(answer));
}

bool Answers::is_script() const {
  const std::lock_guard lock(mutex_);
  return !script_id_.empty();
}

size_t Answers::size() const {
  const std::lock_guard lock(mutex_);
  return answers_.size();
}

Answer Answers::at(size_t index) const {
  const std::lock_guard lock(mutex_);
  HELIOS_CHECK(index < answers_.size());
  return answers_[index];
}

Result<size_t> FoundQuery::AnswerIndex() const {
  if (statement.has_value()) return *statement;
  if (!query->Wait(0)) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState).Message("query {} still runs", id);
  }
  HELIOS_TRY(query->status());
  return answers().size() - 1;
}

Result<FoundQuery> FindQuery(Services& services, std::string_view id, Oid role) {
  FoundQuery found{.id = AsciiLower(id)};
  const auto of_script = services.script_ids.Find(found.id);
  if (of_script.has_value()) found.statement = of_script->second;
  found.query =
      services.gateway.queries().Find(of_script.has_value() ? of_script->first : found.id, role);
  const bool is_ours = found.query != nullptr && found.query->note<Answers>() != nullptr;
  if (is_ours && (!found.statement.has_value() || *found.statement < found.answers().size())) {
    return found;
  }
  return Error(ErrorCode::kInvalidCursorName)
      .Message("Statement {} not found", id)
      .Detail("A result goes after an hour without use, when room is short, and at a restart.")
      .Hint("Run the query again.");
}

}  // namespace helios::protocol::snowflake
