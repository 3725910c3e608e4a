#include <algorithm>

#include "common/catalog/snapshot.h"
#include "query/exec/foreign_access.h"
#include "query/exec/internal/function_rows.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/write/foreign_writer.h"
#include "query/exec/internal/write/single_rows.h"
#include "query/sql/plan/foreign_nodes.h"

namespace helios::exec {
namespace {

class SystemScan : public Operator {
 public:
  SystemScan(QueryState& query, const plan::SystemScanNode& node)
      : Operator(query, node), scan_(node), physicals_(PhysicalsOf(node)) {}

 protected:
  Status DoOpen() override {
    pending_ = Chunk();
    if (const plan::ForeignScanNode* const foreign = plan::AsForeignScan(scan_)) {
      return OpenForeign(*foreign);
    }
    std::vector<std::pair<uint32_t, Value>> equal;
    for (const auto& [column, expression] : scan_.equal_hints) {
      HELIOS_TRY(Value value, expr::EvaluateConstant(*expression, query_.eval));
      equal.emplace_back(column, std::move(value));
    }
    if (query_.context.system_tables == nullptr) {
      return Error(ErrorCode::kFeatureNotSupported).Message("system tables cannot be read here");
    }
    HELIOS_TRY(stream_, query_.context.system_tables->Open(*scan_.table, scan_.columns, equal));
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    if (pending_.row_count() == 0) {
      HELIOS_TRY(stream_->Next(&pending_));
      first_ = 0;
      if (pending_.row_count() > 0) {
        HELIOS_TRY(CheckColumns(pending_, physicals_, scan_.table->name));
      }
    }
    *out = Chunk();
    if (pending_.row_count() == 0) return Status::Ok();
    if (first_ == 0 && pending_.row_count() <= query_.vector_rows) {
      *out = std::move(pending_);
      pending_ = Chunk();
      return Status::Ok();
    }
    const size_t count = std::min(query_.vector_rows, pending_.row_count() - first_);
    *out = SliceRows(pending_, first_, count);
    first_ += count;
    if (first_ == pending_.row_count()) pending_ = Chunk();
    return Status::Ok();
  }

 private:
  Status OpenForeign(const plan::ForeignScanNode& scan) {
    stream_ = nullptr;
    std::vector<Value> parameters;
    for (const expr::ExprPtr& expression : scan.parameters) {
      HELIOS_TRY(Value value, expr::EvaluateConstant(*expression, query_.eval));
      parameters.push_back(std::move(value));
    }
    HELIOS_TRY(ForeignAccess* const access, ForeignAccessOf(query_));
    const Oid role = scan.role == kInvalidOid ? query_.context.role : scan.role;
    HELIOS_TRY(stream_, access->Scan(scan, role, parameters));
    return Status::Ok();
  }

  const plan::SystemScanNode& scan_;
  const std::vector<PhysicalType> physicals_;
  std::unique_ptr<SystemTableStream> stream_;
  Chunk pending_;
  size_t first_ = 0;
};

class Values : public Operator {
 public:
  Values(QueryState& query, const plan::ValuesNode& node)
      : Operator(query, node),
        values_(node),
        physicals_(PhysicalsOf(node)),
        rows_max_(node.rows.size() > 1 && MakesSingleRows(query, node) ? 1 : query.vector_rows) {}

 protected:
  Status DoOpen() override {
    next_ = 0;
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    const size_t count = std::min(rows_max_, values_.rows.size() - next_);
    if (count == 0) return Status::Ok();
    for (size_t i = 0; i < values_.types.size(); ++i) {
      out->AddColumn(Vector(values_.types[i], physicals_[i]));
    }
    for (size_t row = 0; row < count; ++row) {
      const auto& expressions = values_.rows[next_ + row];
      for (size_t i = 0; i < values_.types.size(); ++i) {
        HELIOS_TRY(Store(*expressions[i], &out->column(i), row));
      }
    }
    out->SetRowCount(count);
    next_ += count;
    return Status::Ok();
  }

 private:
  Status Store(const expr::Expr& expression, Vector* out, size_t row) {
    if (expression.kind == expr::ExprKind::kConstant) {
      expr::As<expr::ConstantExpr>(expression).value.Store(out, row);
      return Status::Ok();
    }
    if (expression.kind == expr::ExprKind::kParameter) {
      query_.slots[expr::As<expr::ParameterExpr>(expression).slot].Store(out, row);
      return Status::Ok();
    }
    HELIOS_TRY(Value value, expr::EvaluateConstant(expression, query_.eval));
    value.Store(out, row);
    return Status::Ok();
  }

  const plan::ValuesNode& values_;
  const std::vector<PhysicalType> physicals_;
  const size_t rows_max_;
  size_t next_ = 0;
};

// Functions in FROM side by side; a function that has ended shows NULLs until the longest has.
class TableFunctionScan : public Operator {
 public:
  TableFunctionScan(QueryState& query, const plan::TableFunctionNode& node)
      : Operator(query, node),
        functions_(node),
        physicals_(PhysicalsOf(node)),
        calls_(node.calls.size()) {}

 protected:
  Status DoOpen() override {
    ordinal_ = 0;
    for (size_t i = 0; i < calls_.size(); ++i) {
      HELIOS_TRY(Start(functions_.calls[i], &calls_[i]));
    }
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    size_t count = query_.vector_rows;
    bool any = false;
    for (Call& call : calls_) {
      HELIOS_TRY(Fill(&call));
      if (call.ended) continue;
      any = true;
      count = std::min(count, call.rows.row_count() - call.first);
    }
    if (!any) return Status::Ok();
    size_t position = 0;
    for (size_t i = 0; i < calls_.size(); ++i) {
      Call& call = calls_[i];
      const size_t width = functions_.calls[i].column_types.size();
      Chunk part;
      if (!call.ended) {
        part = SliceRows(call.rows, call.first, count);
        call.first += count;
      }
      for (size_t c = 0; c < width; ++c, ++position) {
        out->AddColumn(call.ended
                           ? Vector::ConstantNull(functions_.types[position], physicals_[position])
                           : part.column(c));
      }
    }
    if (functions_.with_ordinality) {
      Vector ordinals({type_oid::kInt8});
      for (size_t row = 0; row < count; ++row) ordinals.Set<int64_t>(row, ++ordinal_);
      out->AddColumn(std::move(ordinals));
    }
    out->SetRowCount(count);
    return CheckColumns(*out, physicals_, "functions in FROM");
  }

 private:
  struct Call {
    FunctionRows source;
    // Of a call that gives records: `source`, or the scalar call's one row, is split into columns.
    std::unique_ptr<RecordSplitter> splitter;
    Chunk rows;
    size_t first = 0;
    bool ended = false;
  };

  Status Start(const plan::TableFunctionNode::Call& call, Call* to) {
    *to = Call();
    if (call.expand_record) {
      // Only the columns of a bare record are those of a column definition list.
      const bool is_defined =
          call.function != nullptr || call.scalar->type.oid == type_oid::kRecord;
      to->splitter = std::make_unique<RecordSplitter>(call.column_types, is_defined,
                                                      query_.eval.text_format.lookup);
    }
    if (call.function == nullptr) return StartScalar(call, to);
    std::vector<Vector> arguments;
    for (const expr::ExprPtr& argument : call.arguments) {
      HELIOS_TRY(Value value, expr::EvaluateConstant(*argument, query_.eval));
      if (value.is_null() && call.function->strict) {
        to->ended = true;
        return Status::Ok();
      }
      arguments.push_back(value.ToConstant());
    }
    std::vector<const Vector*> pointers;
    pointers.reserve(arguments.size());
    for (const Vector& argument : arguments) pointers.push_back(&argument);
    static constexpr SqlType kRecordColumn[] = {{type_oid::kRecord, -1}};
    return to->source.Start(
        query_.eval, *call.function, pointers, 0,
        call.expand_record ? std::span<const SqlType>(kRecordColumn) : call.column_types);
  }

  Status StartScalar(const plan::TableFunctionNode::Call& call, Call* to) {
    HELIOS_TRY(Value value, expr::EvaluateConstant(*call.scalar, query_.eval));
    if (to->splitter == nullptr) {
      to->rows.AddColumn(value.ToConstant());
    } else {
      to->rows = to->splitter->MakeColumns();
      const auto record = value.is_null() ? std::nullopt : std::optional(value.bytes());
      HELIOS_TRY(to->splitter->Split(record, &to->rows, 0));
    }
    to->rows.SetRowCount(1);
    return Status::Ok();
  }

  static Status Fill(Call* call) {
    if (call->ended || call->first < call->rows.row_count()) return Status::Ok();
    call->first = 0;
    HELIOS_TRY(call->source.Fill());
    call->ended = call->source.ended();
    if (call->ended) return Status::Ok();
    const Chunk& given = call->source.rows();
    if (call->splitter == nullptr) {
      call->rows = given;
    } else {
      call->rows = call->splitter->MakeColumns();
      const Vector& records = given.column(0);
      for (size_t row = 0; row < given.row_count(); ++row) {
        const auto record = records.IsNull(row) ? std::nullopt : std::optional(records.View(row));
        HELIOS_TRY(call->splitter->Split(record, &call->rows, row));
      }
      call->rows.SetRowCount(given.row_count());
    }
    call->source.Skip(given.row_count());
    return Status::Ok();
  }

  const plan::TableFunctionNode& functions_;
  const std::vector<PhysicalType> physicals_;
  std::vector<Call> calls_;
  int64_t ordinal_ = 0;
};

}  // namespace

OperatorPtr MakeSystemScan(QueryState& query, const plan::SystemScanNode& node) {
  return std::make_unique<SystemScan>(query, node);
}
OperatorPtr MakeTableFunction(QueryState& query, const plan::TableFunctionNode& node) {
  return std::make_unique<TableFunctionScan>(query, node);
}
OperatorPtr MakeValues(QueryState& query, const plan::ValuesNode& node) {
  return std::make_unique<Values>(query, node);
}

}  // namespace helios::exec
