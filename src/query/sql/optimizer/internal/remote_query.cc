#include "query/sql/optimizer/internal/remote_query.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <span>
#include <utility>

#include "common/catalog/foreign_data.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::sql::optimizer {

namespace {

constexpr uint32_t kRemoteFetchRows = 1000;  // fetch_size, unless an option says otherwise.
// Projections over projections may double an expression again and again.
constexpr size_t kRemoteNodesMax = 100000;

size_t CountExprNodes(const expr::Expr& expr) {
  size_t count = 0;
  expr::Walk(expr, [&count](const expr::Expr&) { return ++count <= kRemoteNodesMax; });
  return count;
}

// A copy in which column i is inputs[i]. Null: it would be too large, or cannot be moved.
expr::ExprPtr Substitute(const expr::Expr& expr, std::span<const expr::ExprPtr> inputs) {
  if (expr::ContainsVolatile(expr) || expr::ContainsSubplan(expr)) return nullptr;
  size_t count = 0;
  expr::ExprPtr copy = expr::Rewrite(expr.Clone(), [&](expr::ExprPtr node) {
    if (node->kind != expr::ExprKind::kColumn || count > kRemoteNodesMax) return node;
    const expr::Expr& input = *inputs[expr::As<expr::ColumnExpr>(*node).index];
    if (input.kind != expr::ExprKind::kColumn) {
      count += CountExprNodes(input);
      return input.Clone();
    }
    expr::As<expr::ColumnExpr>(*node).index = expr::As<expr::ColumnExpr>(input).index;
    return node;
  });
  return count > kRemoteNodesMax ? nullptr : std::move(copy);
}

void Renumber(expr::ExprPtr& expr, const std::function<uint32_t(uint32_t)>& number_of) {
  expr = expr::Rewrite(std::move(expr), [&](expr::ExprPtr node) {
    if (node->kind != expr::ExprKind::kColumn) return node;
    uint32_t& index = expr::As<expr::ColumnExpr>(*node).index;
    index = number_of(index);
    return node;
  });
}

std::vector<expr::ExprPtr> Shifted(const std::vector<expr::ExprPtr>& exprs, size_t count) {
  std::vector<expr::ExprPtr> shifted;
  shifted.reserve(exprs.size());
  for (const expr::ExprPtr& expr : exprs) {
    Renumber(shifted.emplace_back(expr->Clone()),
             [count](uint32_t index) { return static_cast<uint32_t>(index + count); });
  }
  return shifted;
}

bool AreColumns(std::span<const expr::ExprPtr> exprs) {
  return std::ranges::all_of(
      exprs, [](const expr::ExprPtr& expr) { return expr->kind == expr::ExprKind::kColumn; });
}

expr::ExprPtr NullLike(const expr::Expr& expr) {
  Value null = Value::Null(expr.type);
  null.SetPhysical(expr.physical);
  return std::make_unique<expr::ConstantExpr>(std::move(null));
}

std::string RemoteClause(std::string_view word, const std::vector<std::string>& parts,
                         std::string_view separator) {
  return parts.empty() ? "" : fmt::format(" {} {}", word, fmt::join(parts, separator));
}

template <typename T>
void MoveAll(std::vector<T>& from, std::vector<T>* to) {
  for (T& one : from) to->push_back(std::move(one));
  from.clear();
}

std::string LockClause(const plan::ForeignRead& read) {
  if (read.is_target) return " FOR UPDATE";
  if (!read.lock.has_value()) return "";
  constexpr std::string_view kModes[] = {"KEY SHARE", "SHARE", "NO KEY UPDATE", "UPDATE"};
  return fmt::format(" FOR {}{}", kModes[static_cast<size_t>(*read.lock)],
                     read.wait == hidb::LockWait::kNoWait       ? " NOWAIT"
                     : read.wait == hidb::LockWait::kSkipLocked ? " SKIP LOCKED"
                                                                : "");
}

void TakeShape(const plan::Node& from, plan::Node* to) {
  to->types = from.types;
  to->physicals = from.physicals;
  to->names = from.names;
  to->ids = from.ids;
  to->estimated_rows = from.estimated_rows;
  to->estimated_cost = from.estimated_cost;
}

}  // namespace

RemoteQuery::RemoteQuery(const plan::ScanNode& scan, const catalog::Snapshot& snapshot,
                         uint32_t number, bool pushes, RemoteSql& sql)
    : sql_(&sql),
      number_(number),
      pushes_(pushes),
      read_(scan.foreign),
      alias_(scan.alias),
      relations_{scan.table_name},
      layout_(scan.layout) {
  const catalog::Table& table = *snapshot.FindTable(scan.table);
  server_ = table.foreign_server;
  fetch_size_ =
      catalog::CountOf(catalog::FindOption(snapshot, table, "fetch_size"), kRemoteFetchRows);
  if (catalog::HandlerOf(snapshot, server_) == catalog::WrapperCode::kFile) {
    file_table_ = std::make_shared<const catalog::Table>(table);
    pushes_ = false;
  }
  from_ = fmt::format("{} r{}", RemoteName(snapshot, table), number);
  std::vector<expr::ExprPtr> all;
  all.reserve(layout_->columns.size());
  for (const hidb::ColumnLayout& stored : layout_->columns) {
    const catalog::Column& column = *table.FindColumn(static_cast<int16_t>(stored.id));
    all.push_back(AddColumn({fmt::format("r{}.{}", number, RemoteName(column)), column.name,
                             stored.type, stored.physical}));
  }
  for (size_t i = 0; i < scan.columns.size(); ++i) {
    outputs_.push_back(all[scan.columns[i]]->Clone());
    outputs_.back()->type = columns_[scan.columns[i]].type = scan.types[i];
  }
  if (scan.with_writer) {  // No statement can name it.
    outputs_.push_back(std::make_unique<expr::ConstantExpr>(Value::Null({type_oid::kXid})));
  }
  if (scan.with_row_key && read_.is_target) {
    outputs_.push_back(AddColumn({fmt::format("(r{0}.tableoid::text || r{0}.ctid::text)", number),
                                  "ctid",
                                  {type_oid::kBytea}}));
  } else if (scan.with_row_key) {  // It only tells that an outer join has found a row.
    outputs_.push_back(std::make_unique<expr::ConstantExpr>(Value::Bytes({type_oid::kBytea}, "")));
  }
  if (scan.filter == nullptr) return;
  expr::ExprPtr filter = expr::Rewrite(scan.filter->Clone(), [this](expr::ExprPtr node) {
    if (node->kind != expr::ExprKind::kColumn) return node;
    return outputs_[expr::As<expr::ColumnExpr>(*node).index]->Clone();
  });
  AddConditions(std::move(filter));
}

expr::ExprPtr RemoteQuery::AddColumn(RemoteColumn column) {
  auto expr =
      std::make_unique<expr::ColumnExpr>(static_cast<uint32_t>(columns_.size()), column.type);
  expr->physical = column.physical;
  expr->name = column.name;
  columns_.push_back(std::move(column));
  return expr;
}

expr::ExprPtr RemoteQuery::OverColumns(const expr::Expr& expr) const {
  return Substitute(expr, outputs_);
}

void RemoteQuery::AddConditions(expr::ExprPtr condition) {
  std::vector<expr::ExprPtr> kept;
  for (expr::ExprPtr& conjunct : plan::SplitAnd(std::move(condition))) {
    RemoteSql::Text text = pushes_ ? sql_->Write(*conjunct, columns_) : std::nullopt;
    if (text.has_value()) {
      (is_grouped_ ? having_ : where_).push_back(std::move(*text));
    } else {
      kept.push_back(std::move(conjunct));
    }
  }
  filter_ = plan::JoinAnd(std::move(kept));
}

bool RemoteQuery::Take(const plan::FilterNode& filter) {
  // The server would evaluate it before the conditions that hide rows, if it liked.
  if (!pushes_ || read_.hides_rows || filter.once || filter.is_barrier || filter_ != nullptr ||
      !limit_.empty()) {
    return false;
  }
  expr::ExprPtr condition = OverColumns(*filter.predicate);
  if (condition == nullptr) return false;
  AddConditions(std::move(condition));
  return true;
}

bool RemoteQuery::Take(const plan::ProjectNode& project) {
  std::vector<expr::ExprPtr> outputs;
  outputs.reserve(project.expressions.size());
  for (const expr::ExprPtr& expr : project.expressions) {
    if (outputs.emplace_back(OverColumns(*expr)) == nullptr) return false;
  }
  outputs_ = std::move(outputs);
  return true;
}

bool RemoteQuery::Take(const plan::AggregateNode& aggregate) {
  const auto& sets = aggregate.grouping_sets;
  const bool is_plain =
      sets.empty() || (sets.size() == 1 && sets[0].size() == aggregate.groups.size());
  if (!pushes_ || filter_ != nullptr || !LockClause(read_).empty() || !is_plain ||
      !aggregate.grouping_calls.empty() || aggregate.types.empty()) {
    return false;
  }
  if (is_grouped_ || !limit_.empty()) Nest();
  std::vector<RemoteColumn> columns;
  const auto add = [&](RemoteSql::Text text, std::string_view name) {
    const size_t i = columns.size();
    if (!text.has_value()) return false;
    columns.push_back(
        {std::move(*text), std::string(name), aggregate.types[i], aggregate.physicals[i]});
    return true;
  };
  for (const expr::ExprPtr& group : aggregate.groups) {
    const expr::ExprPtr value = OverColumns(*group);
    const std::string& name = aggregate.names[columns.size()];
    if (value == nullptr || !add(sql_->WriteCompared(*value, columns_), name)) return false;
  }
  for (const plan::AggregateNode::Call& call : aggregate.calls) {
    std::vector<expr::ExprPtr> arguments;
    for (const expr::ExprPtr& argument : call.arguments) {
      if (arguments.emplace_back(OverColumns(*argument)) == nullptr) return false;
    }
    const expr::ExprPtr filter = call.filter == nullptr ? nullptr : OverColumns(*call.filter);
    if ((filter == nullptr) != (call.filter == nullptr) ||
        !add(sql_->WriteAggregate(call, arguments, filter.get(), columns_), call.function->name)) {
      return false;
    }
  }
  for (size_t i = 0; i < aggregate.groups.size(); ++i) groups_.push_back(columns[i].sql);
  is_grouped_ = true;
  order_.clear();
  columns_.clear();
  outputs_.clear();
  for (RemoteColumn& column : columns) outputs_.push_back(AddColumn(std::move(column)));
  return true;
}

bool RemoteQuery::Take(const plan::SortNode& sort) {
  // A sort here keeps the order of equal rows, which one there would not.
  if (!pushes_ || !order_.empty() || !limit_.empty()) return false;
  Texts keys;
  for (const plan::SortKey& key : sort.keys) {
    const expr::ExprPtr value = OverColumns(*key.expression);
    if (value == nullptr || !HasColumns(*value)) return false;
    const RemoteSql::Text text = sql_->WriteOrdered(*value, columns_);
    if (!text.has_value()) return false;
    keys.push_back(fmt::format("{} {} NULLS {}", *text, key.descending ? "DESC" : "ASC",
                               key.nulls_first ? "FIRST" : "LAST"));
  }
  order_ = RemoteClause("ORDER BY", keys, ", ");
  return true;
}

bool RemoteQuery::Take(const plan::LimitNode& limit) {
  if (!pushes_ || filter_ != nullptr || !limit_.empty() || limit.with_ties) return false;
  std::string clauses;
  for (const bool is_limit : {true, false}) {
    const expr::ExprPtr& count = is_limit ? limit.limit : limit.offset;
    if (count == nullptr) continue;
    const RemoteSql::Text text = sql_->Write(*count, {});
    if (!text.has_value()) return false;
    clauses += (is_limit ? " LIMIT " : " OFFSET ") + *text;
  }
  limit_ = std::move(clauses);
  return true;
}

bool RemoteQuery::MayJoin(const RemoteQuery& other) const {
  return pushes_ && server_ == other.server_ && read_.role == other.read_.role &&
         filter_ == nullptr && !read_.hides_rows && LockClause(read_).empty();
}

std::optional<RemoteQuery::Texts> RemoteQuery::WriteJoinConditions(
    const plan::JoinNode& join, const RemoteQuery& right,
    const std::vector<RemoteColumn>& columns) const {
  Texts on;
  const auto side = [this](const RemoteQuery& query, const expr::Expr& key) -> RemoteSql::Text {
    const expr::ExprPtr value = query.OverColumns(key);
    return value == nullptr ? std::nullopt : sql_->WriteCompared(*value, query.columns_);
  };
  for (const plan::JoinNode::Key& key : join.keys) {
    const RemoteSql::Text a = side(*this, *key.left);
    const RemoteSql::Text b = side(right, *key.right);
    if (!a.has_value() || !b.has_value()) return std::nullopt;
    on.push_back(fmt::format("({} {} {})", *a, key.null_safe ? "IS NOT DISTINCT FROM" : "=", *b));
  }
  if (join.condition == nullptr) return on;
  std::vector<expr::ExprPtr> both = Shifted(outputs_, 0);
  std::vector<expr::ExprPtr> behind = Shifted(right.outputs_, columns_.size());
  MoveAll(behind, &both);
  const expr::ExprPtr condition = Substitute(*join.condition, both);
  const RemoteSql::Text text =
      condition == nullptr ? std::nullopt : sql_->Write(*condition, columns);
  if (!text.has_value()) return std::nullopt;
  on.push_back(*text);
  return on;
}

void RemoteQuery::JoinFrom(plan::JoinType type, Texts on, RemoteQuery& right) {
  using Type = plan::JoinType;
  if (type == Type::kRight || type == Type::kRightSemi || type == Type::kRightAnti) {
    std::swap(from_, right.from_);
    std::swap(where_, right.where_);
  }
  // Conditions of a side that may be missing choose its rows, not those of the join.
  MoveAll(right.where_, type == Type::kInner ? &where_ : &on);
  const bool is_semi = type == Type::kSemi || type == Type::kRightSemi;
  if (is_semi || type == Type::kAnti || type == Type::kRightAnti) {
    where_.push_back(fmt::format("({}EXISTS (SELECT 1 FROM {}{}))", is_semi ? "" : "NOT ",
                                 right.from_, RemoteClause("WHERE", on, " AND ")));
    return;
  }
  from_ = fmt::format("({} {} JOIN {}{})", from_,
                      type == Type::kInner ? "INNER" : (type == Type::kFull ? "FULL" : "LEFT"),
                      right.from_, RemoteClause("ON", on, " AND "));
}

bool RemoteQuery::Take(const plan::JoinNode& join, RemoteQuery& right) {
  using Type = plan::JoinType;
  const Type type = join.join_type;
  const bool is_full = type == Type::kFull;
  // All pairs would be more rows to send than both sides have.
  const bool is_cross = join.keys.empty() && join.condition == nullptr;
  if (!MayJoin(right) || !right.MayJoin(*this) || is_cross || join.null_aware || join.keeps_order ||
      type == Type::kMark || type == Type::kSingle) {
    return false;
  }
  // What is computed here from a side that is missing would not be NULL.
  if (((is_full || type == Type::kLeft) && !AreColumns(right.outputs_)) ||
      ((is_full || type == Type::kRight) && !AreColumns(outputs_))) {
    return false;
  }
  // PostgreSQL needs an equality for it.
  if (is_full && std::ranges::all_of(join.keys, &plan::JoinNode::Key::null_safe)) return false;
  const auto needs_nest = [is_full](const RemoteQuery& side) {
    return side.is_grouped_ || !side.limit_.empty() || (is_full && !side.where_.empty());
  };
  // The join hands the order of its left side on, if it stays here.
  if (!order_.empty()) return false;
  if (needs_nest(*this)) Nest();
  if (needs_nest(right)) right.Nest();
  std::vector<RemoteColumn> columns = columns_;
  columns.insert(columns.end(), right.columns_.begin(), right.columns_.end());
  std::optional<Texts> on = WriteJoinConditions(join, right, columns);
  if (!on.has_value()) return false;
  JoinFrom(type, std::move(*on), right);
  std::vector<expr::ExprPtr> behind = Shifted(right.outputs_, columns_.size());
  if (type == Type::kRightSemi || type == Type::kRightAnti) {
    columns = std::move(right.columns_);
    outputs_ = std::move(right.outputs_);
  } else if (type == Type::kSemi || type == Type::kAnti) {
    columns.resize(columns_.size());
  } else {
    MoveAll(behind, &outputs_);
  }
  columns_ = std::move(columns);
  MoveAll(right.relations_, &relations_);
  fetch_size_ = std::max(fetch_size_, right.fetch_size_);
  return true;
}

bool RemoteQuery::TakeWrite(const plan::Node& writer) {
  const plan::WriteTarget& target = *plan::ForeignTargetOf(writer);
  const size_t width = target.foreign->columns.size();
  if (!pushes_ || !read_.is_target || filter_ != nullptr || !limit_.empty() || !order_.empty() ||
      !target.triggers.empty() || outputs_.size() != width + 1 || !AreColumns(outputs_)) {
    return false;
  }
  std::string write = "DELETE FROM " + from_;
  if (writer.kind == plan::NodeKind::kUpdate) {
    const auto& update = static_cast<const plan::UpdateNode&>(writer);
    if (update.check_option != nullptr || plan::SentColumns(update).size() != update.set.size()) {
      return false;
    }
    Texts set;
    for (const auto& [column, expr] : update.set) {
      const expr::ExprPtr value = OverColumns(*expr);
      const RemoteSql::Text text =
          value == nullptr ? std::nullopt : sql_->WriteAssigned(*value, columns_);
      if (!text.has_value()) return false;
      set.push_back(target.foreign->columns[column] + " = " + *text);
    }
    write = "UPDATE " + from_ + RemoteClause("SET", set, ", ");
  }
  write_ = std::move(write);
  for (size_t i = plan::NeedsReturnedRows(writer) ? width : 0; i < outputs_.size(); ++i) {
    outputs_[i] = NullLike(*outputs_[i]);
  }
  return true;
}

void RemoteQuery::Nest() {
  std::vector<bool> is_used(columns_.size());
  for (expr::ExprPtr& output : outputs_) {
    Renumber(output, [&is_used](uint32_t index) {
      is_used[index] = true;
      return index;
    });
  }
  Texts list;
  for (size_t i = 0; i < columns_.size(); ++i) {
    if (is_used[i]) list.push_back(fmt::format("{} AS c{}", columns_[i].sql, i + 1));
    columns_[i].sql = fmt::format("s{}.c{}", number_, i + 1);
  }
  from_ = fmt::format("({}) s{}", Select(list), number_);
  where_.clear();
  groups_.clear();
  having_.clear();
  is_grouped_ = false;
  order_.clear();
  limit_.clear();
}

std::string RemoteQuery::Select(const Texts& list) const {
  const std::string where = RemoteClause("WHERE", where_, " AND ");
  if (!write_.empty()) return write_ + where + RemoteClause("RETURNING", list, ", ");
  // Without an aggregate in the list there would be a row for each row of the table.
  const Texts none = {is_grouped_ ? "count(*)" : "NULL"};
  return fmt::format("SELECT {} FROM {}{}{}{}{}{}{}", fmt::join(list.empty() ? none : list, ", "),
                     from_, where, RemoteClause("GROUP BY", groups_, ", "),
                     RemoteClause("HAVING", having_, " AND "), order_, limit_, LockClause(read_));
}

std::unique_ptr<plan::ForeignScanNode> RemoteQuery::MakeScan(
    const std::vector<uint32_t>& used) const {
  auto scan = std::make_unique<plan::ForeignScanNode>();
  scan->definition.name = relations_[0];
  scan->alias = alias_;
  scan->relations = relations_;
  scan->server = server_;
  scan->role = read_.role;
  Texts list;
  for (const uint32_t index : used) {
    const RemoteColumn& column = columns_[index];
    list.push_back(column.sql);
    scan->types.push_back(column.type);
    scan->physicals.push_back(column.physical);
    scan->names.push_back(column.name);
    scan->definition.columns.push_back({column.name, column.type});
  }
  scan->ids.resize(used.size());
  std::iota(scan->ids.begin(), scan->ids.end(), 0);
  if (file_table_ != nullptr) {
    scan->definition.columns.clear();
    for (const RemoteColumn& column : columns_)
      scan->definition.columns.push_back({column.name, column.type});
    scan->columns = used;
    scan->file_table = file_table_;
    scan->file_layout = layout_;
    return scan;
  }
  scan->columns = scan->ids;
  scan->sql = sql_->Finish(Select(list), &scan->parameters);
  scan->changes_rows = !write_.empty();
  const bool is_one_row = is_grouped_ && groups_.empty();
  scan->fetch_size = scan->changes_rows || is_one_row ? 0 : fetch_size_;
  return scan;
}

plan::NodePtr RemoteQuery::Finish(const plan::Node& like) {
  std::vector<uint32_t> used;
  const auto position_of = [&used](uint32_t index) {
    const auto position = static_cast<uint32_t>(std::ranges::find(used, index) - used.begin());
    if (position == used.size()) used.push_back(index);
    return position;
  };
  for (expr::ExprPtr& output : outputs_) Renumber(output, position_of);
  if (filter_ != nullptr) Renumber(filter_, position_of);
  plan::NodePtr node = MakeScan(used);
  node->estimated_rows = like.estimated_rows;
  node->estimated_cost = like.estimated_cost;
  if (filter_ != nullptr) {
    auto filter = std::make_unique<plan::FilterNode>();
    TakeShape(*node, filter.get());
    filter->predicate = std::move(filter_);
    filter->children.push_back(std::move(node));
    node = std::move(filter);
  }
  auto project = std::make_unique<plan::ProjectNode>();
  TakeShape(like, project.get());
  project->expressions = std::move(outputs_);
  project->children.push_back(std::move(node));
  return project;
}

}  // namespace helios::sql::optimizer
