// The interpreter's own time for a step of a loop: the host adds two integers at no cost.

#include <benchmark/benchmark.h>

#include <memory>

#include "common/base/check.h"
#include "common/types/record_field.h"
#include "query/pl/host.h"
#include "query/pl/program.h"
#include "query/pl/routine.h"

namespace helios::pl {
namespace {

Status Unused() { return Error(ErrorCode::kFeatureNotSupported).Message("not part of this"); }

// Every expression is the sum of its variables; a comparison asks whether the first is positive.
class SumHost : public Host {
 public:
  Result<SqlType> ResolveType(std::string_view text) override {
    return SqlType{FindTypeByName(text)->oid};
  }
  const TextFormat& text_format() override { return format_; }
  Status Cast(SqlType, Value* value) override {  // Of 0, to bigint.
    *value = Value::Int8(value->As<int32_t>());
    return Status::Ok();
  }
  Result<std::unique_ptr<Query>> Prepare(const QueryText& text, const Scope& scope) override {
    auto sum = std::make_unique<Sum>();
    sum->is_simple = true;
    sum->is_comparison = text.text.find('>') != std::string::npos;
    for (const std::string name : {"s", "i"}) {
      if (text.text.find(name) == std::string::npos) continue;
      HELIOS_TRY(const auto reference, scope.Find(std::span(&name, 1)));
      sum->slots.push_back(reference->slot);
    }
    return std::unique_ptr<Query>(std::move(sum));
  }
  Status Evaluate(Query& query, std::span<const Value> values, Value* out) override {
    const Sum& sum = static_cast<Sum&>(query);
    int64_t total = 0;
    for (const uint32_t slot : sum.slots) {
      const Value& value = values[slot];
      total += value.physical() == PhysicalType::kInt64 ? value.As<int64_t>() : value.As<int32_t>();
    }
    *out = sum.is_comparison ? Value::Bool(total > 0) : Value::Int8(total);
    return Status::Ok();
  }
  Result<std::unique_ptr<Rows>> Start(Query&, std::span<const Value>) override { return Unused(); }
  Status Within(const std::function<Status()>& body) override { return body(); }
  Status EndTransaction(bool, bool) override { return Unused(); }
  MemoryTracker& memory() override { return memory_; }
  Status CheckInterrupts() override { return Status::Ok(); }
  Status Report(Severity, std::string_view, const ErrorInfo&) override { return Status::Ok(); }
  Result<std::string> OpenCursor(const CursorOptions&, Query&, std::span<const Value>) override {
    return Unused();
  }
  Result<std::unique_ptr<Rows>> FetchCursor(std::string_view, CursorStep) override {
    return Unused();
  }
  Result<int64_t> MoveCursor(std::string_view, CursorStep) override { return Unused(); }
  Status CloseCursor(std::string_view) override { return Unused(); }
  CallStack& call_stack() override { return call_stack_; }

 private:
  struct Sum : Query {
    std::vector<uint32_t> slots;
    bool is_comparison = false;
  };
  TextFormat format_;
  CallStack call_stack_;
  MemoryTracker memory_{"bench", 0};
};

// Runs a DO block or a trigger for each iteration.
void Run(benchmark::State& state, std::string_view body, const Signature& signature,
         const Call& call) {
  SumHost host;
  auto program = Parse(body, signature);
  HELIOS_CHECK(program.ok());
  Routine routine(*program, host);
  for (auto _ : state) HELIOS_CHECK(routine.Run(call).ok());
}

void BM_MillionSteps(benchmark::State& state) {
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  Run(state, "declare s bigint := 0; begin for i in 1..1000000 loop s := s + i; end loop; end",
      signature, Call());
  state.SetItemsProcessed(state.iterations() * 1000000);
}
BENCHMARK(BM_MillionSteps)->Unit(benchmark::kMillisecond);

void BM_MillionBranches(benchmark::State& state) {
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  Run(state,
      "declare s bigint := 0; begin for i in 1..1000000 loop if i > 0 then s := i; end if; "
      "end loop; end",
      signature, Call());
  state.SetItemsProcessed(state.iterations() * 1000000);
}
BENCHMARK(BM_MillionBranches)->Unit(benchmark::kMillisecond);

// One row of 10 columns, of which the trigger sets one.
void BM_TriggerRow(benchmark::State& state) {
  Signature signature;
  signature.kind = RoutineKind::kTrigger;
  signature.name = "touch";
  signature.result = {type_oid::kTrigger};
  auto shape = std::make_shared<RowShape>();
  std::vector<Value> fields;
  for (int i = 0; i < 10; ++i) {
    shape->names.push_back("c" + std::to_string(i));
    shape->types.push_back({i % 2 == 0 ? type_oid::kInt4 : type_oid::kText});
    fields.push_back(i % 2 == 0 ? Value::Int4(i) : Value::Text("a text of some length"));
  }
  TriggerEvent event;
  event.level = "ROW";
  event.shape = shape;
  Call call;
  call.event = &event;
  call.new_row = Value::Bytes({type_oid::kRecord}, EncodeRecord(fields, ""));
  Run(state, "begin new.c8 := 7; return new; end", signature, call);
}
BENCHMARK(BM_TriggerRow);

}  // namespace
}  // namespace helios::pl
