#include <algorithm>
#include <cstring>
#include <optional>

#include "common/types/compare.h"
#include "common/types/record.h"
#include "query/exec/internal/field_scan.h"
#include "query/exec/internal/function_rows.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/pieces.h"
#include "query/exec/internal/write/single_rows.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {
namespace {

// Whether others may see that the expression ran: it takes a number of a sequence or a lock, say.
bool HasEffects(const expr::Expr& expression) {
  bool found = false;
  expr::Walk(expression, [&found](const expr::Expr& node) {
    if (node.kind == expr::ExprKind::kFunction) {
      const expr::ScalarFunction& function = *expr::As<expr::FunctionExpr>(node).function;
      found |= function.volatility == expr::Volatility::kVolatile && function.needs_session;
    }
    return !found;
  });
  return found;
}

// Whether rows of `wanted`, which lies below `node`, may be asked for singly and not to the end.
// `early`: those of `node` may. No value: it lies elsewhere.
std::optional<bool> StopsEarly(const plan::Node& node, const plan::Node& wanted, bool early) {
  if (&node == &wanted) return early;
  using Operation = plan::SetOperationNode::Operation;
  bool streams = false;
  switch (node.kind) {
    case plan::NodeKind::kLimit:
      streams = early = true;
      break;
    case plan::NodeKind::kFilter:
    case plan::NodeKind::kProject:
    case plan::NodeKind::kProjectSet:
    case plan::NodeKind::kDistinctOn:
    case plan::NodeKind::kLockRows:
    case plan::NodeKind::kWithCte:
      streams = true;
      break;
    case plan::NodeKind::kSetOperation:
      streams = static_cast<const plan::SetOperationNode&>(node).operation == Operation::kUnionAll;
      break;
    default:
      break;
  }
  for (const plan::NodePtr& child : node.children) {
    if (const auto found = StopsEarly(*child, wanted, streams && early)) return found;
  }
  return std::nullopt;
}

// A cursor reads the statement so, EXISTS its sub-select.
bool StopsEarly(const plan::Plan& plan, const plan::Node& wanted) {
  if (const auto found = StopsEarly(*plan.root, wanted, true)) return *found;
  return std::ranges::any_of(plan.subplans, [&](const plan::NodePtr& subplan) {
    return subplan != nullptr && StopsEarly(*subplan, wanted, true).value_or(false);
  });
}

// A child's rows: chunk by chunk or one by one. Single ones where expressions with effects must not
// run for rows that nobody gets, and where they look at what has been written of the rows in front.
class Feed {
 public:
  explicit Feed(bool gives_singly) : gives_singly_(gives_singly) {}
  bool gives_singly() const { return gives_singly_; }
  Status Open(Operator& child) {
    rows_ = Chunk();
    next_row_ = 0;
    return child.Open();
  }
  Status Next(Operator& child, Chunk* out) {
    if (!gives_singly_) return child.Next(out);
    if (next_row_ == rows_.row_count()) {
      HELIOS_TRY(child.Next(&rows_));
      next_row_ = 0;
    }
    *out = rows_.row_count() <= 1 ? rows_ : SliceRows(rows_, next_row_, 1);
    next_row_ += out->row_count();
    return Status::Ok();
  }

 private:
  const bool gives_singly_;
  Chunk rows_;
  size_t next_row_ = 0;
};

class Filter : public UnaryOperator {
 public:
  Filter(QueryState& query, const plan::FilterNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)),
        predicate_(*node.predicate, query.eval),
        feed_((HasEffects(*node.predicate) && StopsEarly(*query.plan, node)) ||
              MakesSingleRows(query, node)) {}
  void TakeScaled() override { child_->TakeScaled(); }

 protected:
  Status DoOpen() override { return feed_.Open(*child_); }

  Status DoNext(Chunk* out) override {
    while (true) {
      HELIOS_TRY(feed_.Next(*child_, out));
      if (out->row_count() == 0) return Status::Ok();
      auto selection = std::make_shared<Selection>();
      HELIOS_TRY(predicate_.Select(*out, selection.get()));
      stats().removed_rows += out->row_count() - selection->size();
      if (selection->size() == out->row_count()) return Status::Ok();
      if (selection->empty()) continue;
      out->Slice(std::move(selection));
      return Status::Ok();
    }
  }

 private:
  expr::Evaluator predicate_;
  Feed feed_;
};

// A predicate without columns: it is asked once, before the child does anything.
class OnceFilter : public UnaryOperator {
 public:
  OnceFilter(QueryState& query, const plan::FilterNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)), predicate_(*node.predicate, query.eval) {}

 protected:
  Status DoOpen() override {
    Chunk row;
    row.SetRowCount(1);
    Selection selection;
    HELIOS_TRY(predicate_.Select(row, &selection));
    is_true_ = !selection.empty();
    return is_true_ ? child_->Open() : Status::Ok();
  }
  Status DoNext(Chunk* out) override {
    if (is_true_) return child_->Next(out);
    *out = Chunk();
    return Status::Ok();
  }

 private:
  expr::Evaluator predicate_;
  bool is_true_ = false;
};

// Where expressions make strings, a chunk is worked on in pieces: what comes out of a small row may
// be large.
class Project : public UnaryOperator {
 public:
  Project(QueryState& query, const plan::ProjectNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)),
        over_fields_(ReadFields(query, node, &child_)),
        expressions_(over_fields_.empty() ? node.expressions : over_fields_, query.eval),
        feed_((std::ranges::any_of(node.expressions,
                                   [](const auto& one) { return HasEffects(*one); }) &&
               StopsEarly(*query.plan, node)) ||
              MakesSingleRows(query, node)) {
    child_->TakeScaled();
    const std::vector<Expression>& list = expressions_.list();
    makes_strings_ = std::any_of(list.begin(), list.end(), [](const Expression& expression) {
      return expression.MakesStrings();
    });
  }

  void TakeScaled() override {
    for (size_t i = 0; i < expressions_.size(); ++i) expressions_[i].TakeScaled();
  }

 protected:
  Status DoOpen() override {
    input_ = Chunk();
    next_ = 0;
    return feed_.Open(*child_);
  }

  Status DoNext(Chunk* out) override {
    if (next_ == input_.row_count()) {
      HELIOS_TRY(feed_.Next(*child_, &input_));
      next_ = 0;
      if (input_.row_count() == 0) {
        *out = Chunk();
        return Status::Ok();
      }
    }
    if (makes_strings_) return NextPiece(out);
    next_ = input_.row_count();
    return expressions_.Evaluate(input_, out);
  }

 private:
  static std::vector<expr::ExprPtr> ReadFields(QueryState& query, const plan::ProjectNode& node,
                                               OperatorPtr* child) {
    if (std::ranges::count((*child)->node().types, type_oid::kJsonb, &SqlType::oid) == 0) return {};
    const bool takes_all = !node.is_pipelined && !StopsEarly(*query.plan, node);
    return ReadFieldsInScan(query, node.expressions, static_cast<expr::EachRow>(takes_all), child);
  }

  Status NextPiece(Chunk* out) {
    while (true) {
      const size_t count = std::min(size_.rows(), input_.row_count() - next_);
      Status status = count == input_.row_count()
                          ? expressions_.Evaluate(input_, out)
                          : expressions_.Evaluate(SliceRows(input_, next_, count), out);
      if (status.Is(ErrorCode::kOutOfMemory) && count > 1 && IsRepeatable()) {
        size_.Halve(count);
        continue;
      }
      HELIOS_TRY(std::move(status));
      size_.Note(count, out->ApproximateBytes());
      next_ += count;
      return Status::Ok();
    }
  }

  bool IsRepeatable() const {
    const std::vector<Expression>& list = expressions_.list();
    return std::all_of(list.begin(), list.end(),
                       [](const Expression& expression) { return expression.IsRepeatable(); });
  }

  const std::vector<expr::ExprPtr> over_fields_;  // Empty: the node has the expressions.
  Expressions expressions_;
  Feed feed_;
  bool makes_strings_ = false;
  PieceSize size_;
  Chunk input_;
  size_t next_ = 0;  // Row of the input.
};

class Limit : public UnaryOperator {
 public:
  Limit(QueryState& query, const plan::LimitNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)), limit_(node) {
    for (const plan::SortKey& key : node.tie_keys) tie_keys_.Add(*key.expression, query.eval);
  }

 protected:
  Status DoOpen() override {
    ending_ = false;
    last_ = Chunk();
    rest_.reset();
    HELIOS_TRY(skip_, Bound(limit_.offset, ErrorCode::kInvalidRowCountInOffset, "OFFSET"));
    if (limit_.limit != nullptr) {
      HELIOS_TRY(Value value, expr::EvaluateConstant(*limit_.limit, query_.eval));
      if (!value.is_null()) {
        HELIOS_TRY(rest_, Bound(limit_.limit, ErrorCode::kInvalidRowCountInLimit, "LIMIT"));
      }
    }
    if (rest_.has_value()) child_->ExpectRows(*rest_ + skip_ + (limit_.with_ties ? 1 : 0));
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    if (ending_ || (rest_ && *rest_ == 0 && last_.row_count() == 0)) return Status::Ok();
    while (true) {
      HELIOS_TRY(child_->Next(out));
      if (out->row_count() == 0) {
        ending_ = true;
        return Status::Ok();
      }
      size_t first = 0;
      if (skip_ > 0) {
        first = std::min<uint64_t>(skip_, out->row_count());
        skip_ -= first;
        if (first == out->row_count()) continue;
      }
      size_t count = out->row_count() - first;
      if (rest_ && count >= *rest_)
        HELIOS_TRY(Cut(*out, first, &count));
      else if (rest_)
        *rest_ -= count;
      if (count == 0) {
        *out = Chunk();
        return Status::Ok();
      }
      if (first > 0 || count < out->row_count()) *out = SliceRows(*out, first, count);
      return Status::Ok();
    }
  }

 private:
  Result<uint64_t> Bound(const expr::ExprPtr& expression, ErrorCode code, const char* word) {
    if (expression == nullptr) return uint64_t{0};
    HELIOS_TRY(Value value, expr::EvaluateConstant(*expression, query_.eval));
    if (value.is_null()) return uint64_t{0};
    const int64_t rows = value.As<int64_t>();
    if (rows < 0) return Error(code).Message("{} must not be negative", word);
    return static_cast<uint64_t>(rows);
  }

  // The limit falls into this chunk, or did before and ties follow.
  Status Cut(const Chunk& chunk, size_t first, size_t* count) {
    size_t take = *rest_;
    *rest_ = 0;
    if (!limit_.with_ties) {
      ending_ = true;
      *count = take;
      return Status::Ok();
    }
    Chunk keys;
    HELIOS_TRY(tie_keys_.Evaluate(chunk, &keys));
    if (take > 0) last_ = CopyRow(keys, first + take - 1);
    while (take < *count && SameKeys(last_, 0, keys, first + take)) ++take;
    ending_ = take < *count;
    *count = take;
    return Status::Ok();
  }

  const plan::LimitNode& limit_;
  Expressions tie_keys_;
  uint64_t skip_ = 0;
  std::optional<uint64_t> rest_;  // Rows that may still come; no value: all.
  Chunk last_;                    // WITH TIES: keys of the last row within the limit.
  bool ending_ = false;
};

class DistinctOn : public UnaryOperator {
 public:
  DistinctOn(QueryState& query, const plan::DistinctOnNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)), keys_(node.keys, query.eval) {}

 protected:
  Status DoOpen() override {
    last_ = Chunk();
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    while (true) {
      HELIOS_TRY(child_->Next(out));
      const size_t count = out->row_count();
      if (count == 0) return Status::Ok();
      Chunk keys;
      HELIOS_TRY(keys_.Evaluate(*out, &keys));
      auto selection = std::make_shared<Selection>();
      for (size_t row = 0; row < count; ++row) {
        const bool same = row > 0 ? SameKeys(keys, row - 1, keys, row)
                                  : last_.row_count() > 0 && SameKeys(last_, 0, keys, 0);
        if (!same) selection->push_back(static_cast<SelectionIndex>(row));
      }
      last_ = CopyRow(keys, count - 1);
      if (selection->empty()) continue;
      if (selection->size() < count) out->Slice(std::move(selection));
      return Status::Ok();
    }
  }

 private:
  Expressions keys_;
  Chunk last_;  // Keys of the chunk before's last row.
};

// A select list with sets. Works one input row at a time, since each may give any number of rows.
class ProjectSet : public UnaryOperator {
 public:
  ProjectSet(QueryState& query, const plan::ProjectSetNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)),
        set_(node),
        items_(node.items.size()),
        feed_(MakesSingleRows(query, node)),
        rows_max_(feed_.gives_singly() ? 1 : query.vector_rows) {
    for (size_t i = 0; i < items_.size(); ++i) {
      if (node.items[i].scalar != nullptr) {
        items_[i].expressions.Add(*node.items[i].scalar, query.eval);
      } else {
        items_[i].expressions = Expressions(node.items[i].arguments, query.eval);
        items_[i].field_names = EncodeFieldNames(node.items[i].function->column_names);
      }
    }
  }

 protected:
  Status DoOpen() override {
    input_ = Chunk();
    row_ = 0;
    started_ = false;
    return feed_.Open(*child_);
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    for (size_t i = 0; i < set_.types.size(); ++i) {
      out->AddColumn(Vector(set_.types[i], PhysicalOf(set_, i)));
    }
    while (out->row_count() < rows_max_ && !HasManyBytes(out)) {
      if (row_ >= input_.row_count()) {
        if (out->row_count() > 0) return Status::Ok();
        HELIOS_TRY(feed_.Next(*child_, &input_));
        row_ = 0;
        started_ = false;
        if (input_.row_count() == 0) {
          *out = Chunk();
          return Status::Ok();
        }
        for (Item& item : items_) HELIOS_TRY(item.expressions.Evaluate(input_, &item.values));
      }
      if (!started_) HELIOS_TRY(StartRow());
      HELIOS_TRY(bool more, Emit(out));
      if (!more) {
        ++row_;
        started_ = false;
      }
    }
    return Status::Ok();
  }

 private:
  struct Item {
    Expressions expressions;
    Chunk values;  // Of the input chunk: the scalar, or the arguments.
    FunctionRows source;
    std::string field_names;  // Of the records that several columns make.
  };

  // Each row repeats the scalars, which may be long.
  static bool HasManyBytes(Chunk* out) {
    if (out->row_count() == 0) return false;
    size_t bytes = 0;
    for (Vector& column : out->columns()) {
      if (column.physical() == PhysicalType::kVarlen) bytes += column.heap().allocated_bytes();
    }
    return bytes > kSetBytesMax;
  }

  Status StartRow() {
    started_ = true;
    for (size_t i = 0; i < items_.size(); ++i) {
      const plan::ProjectSetNode::Item& info = set_.items[i];
      Item& item = items_[i];
      if (info.scalar != nullptr) continue;
      item.source = FunctionRows();
      const std::vector<const Vector*> arguments = ColumnPointers(item.values);
      const bool has_null =
          std::any_of(arguments.begin(), arguments.end(),
                      [&](const Vector* argument) { return argument->IsNull(row_); });
      if (has_null && info.function->strict) continue;
      HELIOS_TRY(
          item.source.Start(query_.eval, *info.function, arguments, row_, info.column_types));
    }
    return Status::Ok();
  }

  // Appends rows of the current input row; false when it has no more.
  Result<bool> Emit(Chunk* out) {
    const size_t at = out->row_count();
    size_t count = rows_max_ - at;
    bool any = false;
    for (size_t i = 0; i < items_.size(); ++i) {
      Item& item = items_[i];
      if (set_.items[i].scalar != nullptr) continue;
      HELIOS_TRY(item.source.Fill());
      if (item.source.ended()) continue;
      any = true;
      count = std::min(count, item.source.waiting());
    }
    if (!any) return false;
    for (size_t i = 0; i < items_.size(); ++i) EmitItem(i, at, count, &out->column(i));
    out->SetRowCount(at + count);
    return true;
  }

  void EmitItem(size_t index, size_t at, size_t count, Vector* out) {
    Item& item = items_[index];
    if (set_.items[index].scalar != nullptr) {
      EmitScalar(item.values.column(0), at, count, out);
      return;
    }
    if (item.source.ended()) {
      for (size_t k = 0; k < count; ++k) out->SetNull(at + k);
      return;
    }
    const Chunk& rows = item.source.rows();
    for (size_t k = 0; k < count; ++k) {
      const size_t row = item.source.first() + k;
      if (rows.column_count() == 1) {
        out->CopyFrom(at + k, rows.column(0), row);
        continue;
      }
      RecordBuilder record(static_cast<uint16_t>(rows.column_count()));
      for (const Vector& column : rows.columns()) record.AddFrom(column, row);
      record.AddNames(item.field_names);
      out->SetString(at + k, std::move(record).Finish());
    }
    item.source.Skip(count);
  }

  // Rows of one input row share a long string.
  void EmitScalar(const Vector& values, size_t at, size_t count, Vector* out) {
    out->CopyFrom(at, values, row_);
    if (out->IsNull(at)) {
      for (size_t k = 1; k < count; ++k) out->SetNull(at + k);
      return;
    }
    const size_t width = PhysicalWidth(out->physical());
    for (size_t k = 1; k < count; ++k) {
      std::memcpy(out->RawData() + (at + k) * width, out->RawData() + at * width, width);
    }
  }

  static constexpr size_t kSetBytesMax = size_t{4} << 20;

  const plan::ProjectSetNode& set_;
  std::vector<Item> items_;
  Feed feed_;
  const size_t rows_max_;
  Chunk input_;
  size_t row_ = 0;
  bool started_ = false;
};

}  // namespace

OperatorPtr MakeFilter(QueryState& query, const plan::FilterNode& node, OperatorPtr child) {
  if (node.once) return std::make_unique<OnceFilter>(query, node, std::move(child));
  return std::make_unique<Filter>(query, node, std::move(child));
}
OperatorPtr MakeProject(QueryState& query, const plan::ProjectNode& node, OperatorPtr child) {
  return std::make_unique<Project>(query, node, std::move(child));
}
OperatorPtr MakeLimit(QueryState& query, const plan::LimitNode& node, OperatorPtr child) {
  return std::make_unique<Limit>(query, node, std::move(child));
}
OperatorPtr MakeDistinctOn(QueryState& query, const plan::DistinctOnNode& node, OperatorPtr child) {
  return std::make_unique<DistinctOn>(query, node, std::move(child));
}
OperatorPtr MakeProjectSet(QueryState& query, const plan::ProjectSetNode& node, OperatorPtr child) {
  return std::make_unique<ProjectSet>(query, node, std::move(child));
}

}  // namespace helios::exec
