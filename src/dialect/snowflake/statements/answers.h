// What a query has given, statement by statement, and how clients find it by an id.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/json.h"
#include "dialect/snowflake/statements/rows.h"
#include "protocol/gateway/query.h"

namespace helios::protocol::snowflake {

struct Services;

// Drivers tell by it whether rows are a result, a count or an order to move files.
enum class StatementType : int32_t {
  kSelect = 0x1000,
  kInsert = 0x3100,
  kUpdate = 0x3200,
  kDelete = 0x3300,
  kMerge = 0x3400,
  kCopy = 0x3600,
  kSet = 0x4100,
  kUse = 0x4300,
  kShow = 0x4400,
  kDescribe = 0x4500,
  kList = 0x4701,
  kTransaction = 0x5000,
  kDdl = 0x6000,
  kGet = 0x7101,
  kPut = 0x7102,
  kRemove = 0x7103,
  kCall = 0x9000,
  kScript = 0xA000,
};

struct Answer {
  StatementType type = StatementType::kDdl;
  gateway::ResultPtr result;  // Has columns. Null for PUT and GET.
  JsonBuilder transfer;       // Of those two.
  RowStyle style;
  uint64_t row_count_max = UINT64_MAX;
  std::vector<Oid> bind_types;  // Of a statement that is only described.
};

// The ids of the statements of a script, which is a query of several. They differ from the query's
// own in the last four digits. Thread safety: all calls, from any thread.
class ScriptIds {
 public:
  static constexpr size_t kStatementCountMax = 0xffff;
  static std::string IdOf(std::string_view query_id, size_t index);

  void Add(const std::string& query_id);
  void Remove(const std::string& query_id);
  // The query's id and the statement's index. None: it is no id of a script's statement.
  std::optional<std::pair<std::string, size_t>> Find(std::string_view id) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::string, std::less<>> query_ids_;  // By what the ids share.
};

// The API's note on a query. Thread safety: all calls, from any thread.
class Answers {
 public:
  explicit Answers(std::shared_ptr<Services> services) : services_(std::move(services)) {}
  ~Answers();
  Answers(const Answers&) = delete;

  // Before the first answer.
  void MakeScript(const std::string& query_id);
  // That of a script as a whole comes last.
  void Add(Answer answer);
  bool is_script() const;
  size_t size() const;
  // Requires: there is one.
  Answer at(size_t index) const;

 private:
  const std::shared_ptr<Services> services_;
  mutable std::mutex mutex_;  // Guards all below.
  std::string script_id_;
  std::vector<Answer> answers_;
};

// A query, or one statement of a script.
struct FoundQuery {
  std::string id;
  gateway::QueryPtr query;
  std::optional<size_t> statement;

  const Answers& answers() const { return *query->note<Answers>(); }
  // Of its answer. The error is the query's own, or 55000 while it runs.
  Result<size_t> AnswerIndex() const;
};
// 34000 when this user has none of this id.
Result<FoundQuery> FindQuery(Services& services, std::string_view id, Oid role);

}  // namespace helios::protocol::snowflake
