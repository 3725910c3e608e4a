#include "query/engine/known_statements.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/io.h"
#include "query/engine/session_impl.h"
#include "query/sql/plan/partition_scan_node.h"

namespace helios::compute {

KnownStatements::Entry* KnownStatements::Find(const std::string& text) {
  const auto found = entries_.find(text);
  if (found != entries_.end()) return &found->second;
  if (entries_.size() == kEntriesMax) entries_.clear();
  entries_.emplace(text, Entry());
  return nullptr;
}

namespace {

// Whether the node reads a partitioned table by a whole primary key: which partition has the row is
// found when the statement runs.
bool ReadsPartitionByKey(const sql::plan::Node& root) {
  const auto below_projections = [](const sql::plan::Node* node) {
    while (node->kind == sql::plan::NodeKind::kProject) node = node->children[0].get();
    return node;
  };
  const auto* partitions = sql::plan::AsPartitionScan(*below_projections(&root));
  if (partitions == nullptr || partitions->levels.empty()) return false;
  return std::ranges::all_of(partitions->children, [&](const sql::plan::NodePtr& child) {
    const sql::plan::Node& node = *below_projections(child.get());
    if (node.kind != sql::plan::NodeKind::kScan) return false;
    const auto& scan = static_cast<const sql::plan::ScanNode&>(node);
    return scan.index == nullptr && scan.bounds.size() == 1 && !scan.bounds[0].equal.empty() &&
           scan.bounds[0].equal.size() == scan.layout->key_columns.size();
  });
}

// With more rows, the way to them may depend on which they are.
constexpr uint64_t kRangeRowsMax = 100;

// Whether the node reads one range of a table's primary key, or the first rows of a range of an
// index, and has to drop none of them: no other way is better, whatever the constants are.
bool ReadsKeyRange(const sql::plan::Node& root) {
  using sql::plan::NodeKind;
  const sql::plan::Node* node = &root;
  while (node->kind == NodeKind::kProject || node->kind == NodeKind::kLimit ||
         node->kind == NodeKind::kSort || node->kind == NodeKind::kAggregate ||
         node->kind == NodeKind::kLockRows || node->kind == NodeKind::kGather) {
    node = node->children[0].get();
  }
  if (node->kind != NodeKind::kScan) return false;
  const auto& scan = static_cast<const sql::plan::ScanNode&>(*node);
  if (scan.bounds.size() != 1 || scan.nearest.has_value() || scan.entries != nullptr) return false;
  const sql::plan::ScanNode::Bound& bound = scan.bounds[0];
  // min and max leave out NULLs.
  const bool drops_rows = scan.filter != nullptr && scan.filter->kind != expr::ExprKind::kIsNull;
  if (bound.equal.empty() || bound.any != nullptr || drops_rows) return false;
  if (scan.limit != 0) return scan.limit <= kRangeRowsMax;
  return scan.index == nullptr && scan.estimated_rows <= static_cast<double>(kRangeRowsMax);
}

// In other modes the same text may be another statement. No text has a zero byte.
void AddModes(sql::Modes modes, std::string* key) {
  if (modes != sql::Modes()) *key += fmt::format("{}m{}", '\0', modes.bits);
}

}  // namespace

bool KnownStatements::HasTimeWord(std::string_view text) {
  const auto is_name_part = [](char c) { return IsAsciiLetter(c) || c == '_' || (c & 0x80) != 0; };
  const std::string lower = AsciiLower(text);
  for (const std::string_view word : {"now", "today", "tomorrow", "yesterday"}) {
    for (size_t at = lower.find(word); at != std::string::npos; at = lower.find(word, at + 1)) {
      const size_t end = at + word.size();
      const bool is_whole = (at == 0 || !is_name_part(lower[at - 1])) &&
                            (end == lower.size() || !is_name_part(lower[end]));
      // now() is asked each time.
      if (is_whole && !lower.substr(end).starts_with("(")) return true;
    }
  }
  return false;
}

bool KnownStatements::IsWorthKeeping(const PreparedStatement& prepared) {
  if (IsAboutTransaction(prepared)) return true;
  if (prepared.plan == nullptr || HasTimeWord(prepared.text)) return false;
  const sql::plan::Plan& plan = *prepared.plan;
  if (plan.point.has_value()) return true;
  const sql::plan::Node& root = *plan.root;
  const bool changes_rows =
      root.kind == sql::plan::NodeKind::kUpdate || root.kind == sql::plan::NodeKind::kDelete;
  const sql::plan::Node& reads = changes_rows ? *root.children[0] : root;
  if (plan.subplans.empty() && (ReadsPartitionByKey(reads) || ReadsKeyRange(reads))) return true;
  return root.kind == sql::plan::NodeKind::kInsert && plan.subplans.empty() &&
         root.children.size() == 1 && root.children[0]->kind == sql::plan::NodeKind::kValues;
}

// BEGIN, COMMIT and ROLLBACK frame most transactions. None: the text has to be parsed.
std::optional<Portal> SessionImpl::BindTransactionStatement(std::string_view sql) {
  constexpr size_t kTextBytesMax = 32;
  constexpr std::string_view kWords[] = {"begin", "commit", "rollback", "start", "end"};
  const auto begins_with = [sql](std::string_view word) {
    return EqualsIgnoringCase(sql.substr(0, word.size()), word);
  };
  if (sql.size() > kTextBytesMax || std::ranges::none_of(kWords, begins_with)) return std::nullopt;
  std::string key(sql);
  AddModes(state_.modes(), &key);
  KnownStatements::Entry* const entry = known_.Find(key);
  if (entry == nullptr || entry->is_rejected) return std::nullopt;
  if (entry->prepared == nullptr) {
    Result<sql::ast::StatementPtr> parsed = state_.dialect().ReadOnlyStatement(sql, state_.modes());
    auto prepared = std::make_shared<PreparedStatement>();
    if (parsed.ok()) prepared->statement = std::move(*parsed);
    entry->is_rejected = !KnownStatements::IsAboutTransaction(*prepared);
    if (entry->is_rejected) return std::nullopt;
    entry->prepared = std::move(prepared);
  }
  if (!EnsureCurrent(entry->prepared->statement.get()).ok()) return std::nullopt;
  Portal portal;
  portal.prepared = entry->prepared;
  return portal;
}

// None: the text has to be parsed. No error is told here, because error positions count in the
// client's text.
std::optional<Portal> SessionImpl::BindKnown(std::string_view sql) {
  if (block_.has_failed() || state_.cancellation().ends_session()) return std::nullopt;
  std::optional<sql::NormalizedStatement> normalized =
      state_.dialect().Normalize(sql, state_.modes());
  if (!normalized.has_value()) return BindTransactionStatement(sql);
  std::vector<Oid> types;
  for (const sql::LiftedConstant& constant : normalized->constants) types.push_back(constant.type);
  // The same text with numbers of other types is another statement.
  std::string key = normalized->text;
  for (const Oid type : types) key += fmt::format(",{}", type);
  AddModes(state_.modes(), &key);
  KnownStatements::Entry* const entry = known_.Find(key);
  if (entry == nullptr || entry->is_rejected) return std::nullopt;
  if (!EnsureCurrent(nullptr).ok() || !catalog_.Rebase().ok()) return std::nullopt;
  if (entry->prepared != nullptr && !runner_.IsCurrent(*entry->prepared)) entry->prepared.reset();
  if (entry->prepared == nullptr) {
    if (!catalog_.CatchUp().ok()) return std::nullopt;
    entry->prepared = PrepareKnown(normalized->text, types);
  } else {
    catalog_.DeferCatchUp();
  }
  if (entry->prepared == nullptr) {
    entry->is_rejected = true;
    return std::nullopt;
  }
  Portal portal;
  const std::vector<Oid>& wanted = entry->prepared->description.parameter_types;
  for (size_t index = 0; index < wanted.size(); ++index) {
    const std::string& text = normalized->constants[index].text;
    Result<Value> value = ParseTextValue({wanted[index]}, text, text_format());
    if (!value.ok()) return std::nullopt;
    portal.parameters.push_back(std::move(*value));
  }
  portal.prepared = entry->prepared;
  portal.is_as_described = true;
  return portal;
}

// Null: not worth it.
std::shared_ptr<PreparedStatement> SessionImpl::PrepareKnown(const std::string& text,
                                                             std::span<const Oid> types) {
  // Clients are told each time of identifiers that are too long.
  const sql::Dialect& dialect = state_.dialect();
  if (!dialect.FindCutNames(text, state_.modes()).empty()) return nullptr;
  Result<sql::ast::StatementPtr> parsed = dialect.ReadOnlyStatement(text, state_.modes());
  if (!parsed.ok() || *parsed == nullptr) return nullptr;
  Result<std::shared_ptr<PreparedStatement>> prepared =
      MakePrepared(text, std::move(*parsed), types);
  if (!prepared.ok() || !KnownStatements::IsWorthKeeping(**prepared) ||
      (*prepared)->description.parameter_types.size() != types.size()) {
    return nullptr;
  }
  (*prepared)->is_known = true;
  return std::move(*prepared);
}

// Null: it comes for the first time, or is not worth it.
KnownStatements::Entry* SessionImpl::FindParsed(std::string_view sql, std::span<const Oid> types) {
  constexpr size_t kTextBytesMax = 4096;
  const bool may_run = !block_.has_failed() && !state_.cancellation().ends_session();
  if (sql.size() > kTextBytesMax || !may_run) return nullptr;
  // No text has a zero byte.
  std::string key(sql);
  for (const Oid type : types) key += fmt::format("{}{}", '\0', type);
  AddModes(state_.modes(), &key);
  KnownStatements::Entry* const entry = parsed_.Find(key);
  return entry == nullptr || entry->is_rejected ? nullptr : entry;
}

// Null: it has to be planned.
Result<std::shared_ptr<PreparedStatement>> SessionImpl::PrepareAgain(
    KnownStatements::Entry* entry) {
  const std::shared_ptr<PreparedStatement> known = entry->prepared;
  if (known == nullptr) return known;
  HELIOS_TRY(EnsureCurrent(known->statement.get()));
  // An older snapshot may have to do without an index.
  if (state_.txn().isolation != Isolation::kReadCommitted) {
    return std::shared_ptr<PreparedStatement>();
  }
  if (KnownStatements::IsAboutTransaction(*known) || runner_.IsCurrent(*known)) return known;
  entry->prepared.reset();
  return std::shared_ptr<PreparedStatement>();
}

}  // namespace helios::compute
