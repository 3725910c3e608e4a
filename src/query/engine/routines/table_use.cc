// A body is looked at word by word, whatever its language. Statements begin with words that no
// plain expression has. FROM is one too, except in a few forms of expressions. Other words may name
// routines, which are looked at in the same way.

#include "query/engine/routines/table_use.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/catalog/derived_data.h"
#include "common/catalog/user_operator.h"
#include "query/sql/dialect_registry.h"

namespace helios::compute {
namespace {

constexpr auto kStatementWords = std::to_array<std::string_view>(
    {"alter",   "analyze", "call",   "cluster",  "copy",   "create", "delete", "drop",    "execute",
     "fetch",   "grant",   "insert", "lock",     "merge",  "move",   "open",   "perform", "refresh",
     "reindex", "revoke",  "table",  "truncate", "update", "vacuum", "values", "with"});
// Of RAISE. Without one of them it ends the statement, and nobody can tell when it came.
constexpr auto kMessageLevels =
    std::to_array<std::string_view>({"debug", "log", "info", "notice", "warning"});

bool IsWordStart(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c & 0x80) != 0;
}
bool IsWordPart(char c) { return IsWordStart(c) || (c >= '0' && c <= '9') || c == '$'; }

// The words of a body in lower case, without comments and the texts of constants. A constant in
// dollar quotes counts as words: it may be a statement.
class Words {
 public:
  explicit Words(std::string_view text) : text_(text) {}

  // Empty: the end.
  std::string Next() {
    while (at_ < text_.size()) {
      if (Skips("--")) {
        at_ = std::min(text_.find('\n', at_), text_.size());
      } else if (Skips("/*")) {
        SkipComment();
      } else if (text_[at_] == '\'') {
        SkipConstant();
      } else if (text_[at_] == '"') {
        return QuotedName();
      } else if (IsWordStart(text_[at_])) {
        return Word();
      } else {
        ++at_;
      }
    }
    return "";
  }

 private:
  bool Skips(std::string_view sign) {
    if (!text_.substr(at_).starts_with(sign)) return false;
    at_ += sign.size();
    return true;
  }
  void SkipComment() {
    for (int depth = 1; depth > 0 && at_ < text_.size();) {
      if (Skips("/*")) {
        ++depth;
      } else if (Skips("*/")) {
        --depth;
      } else {
        ++at_;
      }
    }
  }
  void SkipConstant() {
    const bool is_behind_e = at_ > 0 && (text_[at_ - 1] == 'e' || text_[at_ - 1] == 'E');
    const bool has_escapes = is_behind_e && (at_ == 1 || !IsWordPart(text_[at_ - 2]));
    for (++at_; at_ < text_.size() && text_[at_] != '\''; ++at_) {
      if (has_escapes && text_[at_] == '\\') ++at_;
    }
    ++at_;
  }
  std::string QuotedName() {
    const size_t end = std::min(text_.find('"', at_ + 1), text_.size());
    std::string name(text_.substr(at_ + 1, end - at_ - 1));
    at_ = end + 1;
    return name.empty() ? "\"" : name;
  }
  std::string Word() {
    std::string word;
    for (; at_ < text_.size() && IsWordPart(text_[at_]); ++at_) {
      const char c = text_[at_];
      word += c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
    }
    return word;
  }

  const std::string_view text_;
  size_t at_ = 0;
};

class Search {
 public:
  explicit Search(const catalog::Snapshot& snapshot) {
    for (const auto& [oid, object] : snapshot.objects()) {
      if (object->kind() == catalog::ObjectKind::kRoutine) {
        by_name_[object->name].push_back(static_cast<const catalog::Routine*>(object.get()));
      } else if (object->kind() == catalog::ObjectKind::kOperator) {
        operators_.push_back(static_cast<const catalog::UserOperator*>(object.get()));
      }
    }
  }

  bool Finds(const catalog::Routine& routine) {
    if (!seen_.insert(routine.oid).second) return false;  // Somebody looks at it already.
    const bool is_sql = routine.language == "sql";
    if (sql::IsPsmLanguage(routine.language)) return true;
    if (!is_sql && routine.language != "plpgsql") return false;
    const std::string& body =
        routine.analyzed_body.empty() ? routine.body : routine.analyzed_body.text;
    return FindsStatement(body, is_sql) || FindsRoutine(body) || FindsOperator(body);
  }

 private:
  // `is_sql`: the first SELECT is the body itself.
  static bool FindsStatement(std::string_view body, bool is_sql) {
    Words words(body);
    std::string before, before_that;
    for (std::string word = words.Next(); !word.empty(); word = words.Next()) {
      if (std::ranges::count(kStatementWords, word) > 0) return true;
      if (before == "raise" && std::ranges::count(kMessageLevels, word) > 0) return true;
      if (word == "select" && !std::exchange(is_sql, false)) return true;
      // IS DISTINCT FROM, extract(year FROM ...), trim(both FROM ...).
      const bool is_plain =
          before == "distinct" || before_that == "extract" || before_that == "trim";
      if (word == "from" && !is_plain) return true;
      before_that = std::exchange(before, std::move(word));
    }
    return false;
  }

  bool FindsRoutine(std::string_view body) {
    Words words(body);
    for (std::string word = words.Next(); !word.empty(); word = words.Next()) {
      const auto named = by_name_.find(word);
      if (named == by_name_.end()) continue;
      for (const catalog::Routine* routine : named->second) {
        if (Finds(*routine)) return true;
      }
    }
    return false;
  }

  bool FindsOperator(std::string_view body) {
    return std::ranges::any_of(operators_, [&](const catalog::UserOperator* one) {
      if (body.find(one->name) == std::string_view::npos) return false;
      for (const auto& [name, routines] : by_name_) {
        for (const catalog::Routine* routine : routines) {
          if (routine->oid == one->function && Finds(*routine)) return true;
        }
      }
      return false;
    });
  }

  std::unordered_map<std::string_view, std::vector<const catalog::Routine*>> by_name_;
  std::vector<const catalog::UserOperator*> operators_;
  std::set<Oid> seen_;
};

struct Known : catalog::DerivedData::Item {
  explicit Known(bool uses) : uses_tables(uses) {}
  const bool uses_tables;
};

}  // namespace

bool MayUseTables(const catalog::Routine& routine,
                  const std::shared_ptr<const catalog::Snapshot>& snapshot) {
  catalog::DerivedData* const derived = catalog::DerivedOf(snapshot);
  const void* const source = &routine.body;
  if (derived != nullptr) {
    if (const auto known = derived->Find(source)) {
      return static_cast<const Known&>(*known).uses_tables;
    }
  }
  const bool uses_tables = Search(*snapshot).Finds(routine);
  if (derived != nullptr) derived->Keep(source, std::make_shared<Known>(uses_tables));
  return uses_tables;
}

}  // namespace helios::compute
