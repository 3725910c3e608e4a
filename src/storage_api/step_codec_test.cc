// Steps that travel with a scan: each kind comes back as it was, and what does not fit is refused.

#include <gtest/gtest.h>

#include "common/expr/function_registry.h"
#include "envelope.pb.h"
#include "fragment.pb.h"
#include "storage_api/fragment.h"
#include "storage_api/internal/fake_storage.h"
#include "storage_api/local_transport.h"
#include "storage_api/remote_storage.h"
#include "storage_api/row_slots.h"
#include "storage_api/scan_columns.h"

namespace helios::hidb {
namespace {

using messages::PredicatePushdownRequest;

constexpr SqlType kInt4{type_oid::kInt4};
constexpr SqlType kInt8{type_oid::kInt8};
constexpr SqlType kBool{type_oid::kBool};

StepExpr Column(uint32_t index, SqlType type) {
  return std::make_shared<const expr::ColumnExpr>(index, type);
}
StepExpr Rows(int64_t count) {
  return std::make_shared<const expr::ConstantExpr>(Value::Int8(count));
}
StepExpr IsPositive(uint32_t column) {
  auto positive =
      std::make_shared<expr::FunctionExpr>(expr::LessOperator(type_oid::kInt4)->function, kBool);
  positive->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(0)));
  positive->children.push_back(std::make_unique<expr::ColumnExpr>(column, kInt4));
  return positive;
}
const expr::AggregateFunction* Aggregate(std::string_view name, const std::vector<Oid>& types) {
  for (const expr::AggregateFunction* function : expr::AggregatesNamed(name)) {
    if (function->arguments == types) return function;
  }
  ADD_FAILURE() << "no aggregate " << name;
  return nullptr;
}

class StepCodecTest : public testing::Test {
 protected:
  // Over a table (int4, text).
  StepCodecTest() {
    auto table = std::make_shared<TableLayout>();
    table->space = 7;
    table->columns.push_back({1, kInt4, PhysicalType::kInt32});
    table->columns.push_back({2, {type_oid::kText}, PhysicalType::kVarlen});
    request_.table = std::move(table);
    request_.columns = {0, 1};
    request_.ranges = {{}};
    request_.context = &context_;
  }

  static AggregateStep::Call Sum() {
    AggregateStep::Call call;
    call.function = Aggregate("sum", {type_oid::kInt4});
    call.arguments = {Column(0, kInt4)};
    call.type = kInt8;
    call.physical = PhysicalType::kInt64;
    return call;
  }

  void SetSteps(std::vector<ScanStep> list) {
    request_.steps = std::make_shared<const ScanSteps>(ScanSteps{std::move(list), 1234});
  }
  // Empty: the steps stay here.
  std::string Encode() { return EncodeFragment(request_).value().bytes; }
  Result<std::unique_ptr<ReceivedFragment>> Decode(std::string_view bytes) {
    return DecodeFragment(bytes, &memory_, /*canceled=*/nullptr);
  }
  // After a change of the message.
  template <typename Change>
  Status StatusOf(const Change& change) {
    PredicatePushdownRequest message;
    EXPECT_TRUE(message.ParseFromString(Encode()));
    change(message);
    return Decode(message.SerializeAsString()).status();
  }

  MemoryTracker memory_{"test", 0};
  expr::EvalContext context_;
  ScanRequest request_;
};

TEST_F(StepCodecTest, EveryKindArrivesAsItWas) {
  AggregateStep aggregate;
  aggregate.groups = {Column(1, {type_oid::kText}), Column(0, kInt4)};
  aggregate.calls = {Sum()};
  aggregate.calls[0].filter = IsPositive(0);
  aggregate.calls[0].distinct = true;
  aggregate.grouping_sets = {{0, 1}, {0}, {}};
  aggregate.grouping_calls = {{0, 1}};
  SetSteps({FilterStep{IsPositive(0)},
            ProjectStep{{Column(0, kInt4), Column(1, {type_oid::kText})}}, aggregate,
            SortStep{{{Column(2, kInt8), {.descending = true}}}, Rows(10)},
            LimitStep{Rows(7), Rows(3)}});
  const auto fragment = Decode(Encode()).value();
  const ScanRequest& arrived = fragment->request();
  ASSERT_NE(arrived.steps, nullptr);
  EXPECT_EQ(arrived.steps->read_row_count, 1234u);
  const std::vector<ScanStep>& list = arrived.steps->list;
  ASSERT_EQ(list.size(), 5u);
  EXPECT_TRUE(expr::Equal(*std::get<FilterStep>(list[0]).condition, *IsPositive(0)));
  EXPECT_EQ(std::get<ProjectStep>(list[1]).expressions.size(), 2u);
  const auto& grouped = std::get<AggregateStep>(list[2]);
  EXPECT_EQ(grouped.groups.size(), 2u);
  ASSERT_EQ(grouped.calls.size(), 1u);
  EXPECT_EQ(grouped.calls[0].function, aggregate.calls[0].function);
  EXPECT_TRUE(grouped.calls[0].distinct);
  EXPECT_TRUE(expr::Equal(*grouped.calls[0].filter, *IsPositive(0)));
  EXPECT_EQ(grouped.grouping_sets, aggregate.grouping_sets);
  EXPECT_EQ(grouped.grouping_calls, aggregate.grouping_calls);
  const auto& sort = std::get<SortStep>(list[3]);
  ASSERT_EQ(sort.keys.size(), 1u);
  EXPECT_TRUE(sort.keys[0].order.descending);
  EXPECT_TRUE(expr::Equal(*sort.row_count, *Rows(10)));
  EXPECT_TRUE(expr::Equal(*std::get<LimitStep>(list[4]).offset, *Rows(3)));

  const std::vector<TypeForm> output = OutputOf(arrived);
  ASSERT_EQ(output.size(), 4u);
  EXPECT_EQ(output[0].type.oid, type_oid::kText);
  EXPECT_EQ(output[2].physical, PhysicalType::kInt64);
  EXPECT_EQ(output[3].type.oid, type_oid::kInt4);
}

TEST_F(StepCodecTest, AJoinTakesTheOtherScanAlong) {
  auto other = std::make_shared<ScanRequest>(request_);
  other->columns = {1, 0};
  other->filter = IsPositive(1);
  other->steps = std::make_shared<const ScanSteps>(ScanSteps{{FilterStep{IsPositive(1)}}, 9});
  JoinStep join;
  join.type = JoinStep::Type::kAnti;
  join.null_aware = true;
  join.keys = {{Column(0, kInt4), Column(1, kInt4), /*null_safe=*/true}};
  join.condition = IsPositive(3);
  join.right = other;
  SetSteps({join, LimitStep{Rows(1)}});
  const auto fragment = Decode(Encode()).value();
  const ScanRequest& arrived = fragment->request();
  const auto& received = std::get<JoinStep>(arrived.steps->list[0]);
  EXPECT_EQ(received.type, JoinStep::Type::kAnti);
  EXPECT_TRUE(received.null_aware);
  ASSERT_EQ(received.keys.size(), 1u);
  EXPECT_TRUE(expr::Equal(*received.keys[0].right, *Column(1, kInt4)));
  EXPECT_TRUE(received.keys[0].null_safe);
  EXPECT_TRUE(expr::Equal(*received.condition, *IsPositive(3)));
  EXPECT_EQ(received.right->columns, other->columns);
  EXPECT_TRUE(expr::Equal(*received.right->filter, *IsPositive(1)));
  EXPECT_EQ(received.right->steps->list.size(), 1u);

  const auto refuses = [&](const auto& change) {
    return StatusOf([&](PredicatePushdownRequest& message) {
             change(message.mutable_steps(0)->mutable_join());
           })
        .Is(ErrorCode::kDataCorrupted);
  };
  EXPECT_TRUE(refuses([](auto* message) { message->clear_keys(); }));
  EXPECT_TRUE(refuses([](auto* message) { message->set_type(0); }));  // Not of its NULLs.
  EXPECT_TRUE(refuses([](auto* message) { message->set_type(99); }));
  EXPECT_TRUE(refuses([](auto* message) { message->set_right("?"); }));
  EXPECT_TRUE(refuses([](auto* message) {  // A text and a number.
    message->mutable_keys(0)->mutable_right()->mutable_nodes(0)->set_column(0);
  }));
  EXPECT_TRUE(refuses([](auto* message) {  // Another state of the data.
    PredicatePushdownRequest right;
    EXPECT_TRUE(right.ParseFromString(message->right()));
    right.mutable_view()->set_timestamp(right.view().timestamp() + 1);
    message->set_right(right.SerializeAsString());
  }));
}

TEST_F(StepCodecTest, StepsStayHereWhereAnExpressionOrTheFilterDoes) {
  const expr::ScalarFunction* const random = expr::FindFunction("random", {});
  constexpr SqlType kFloat8{type_oid::kFloat8};
  SetSteps({ProjectStep{{std::make_shared<const expr::FunctionExpr>(random, kFloat8)}}});
  EXPECT_EQ(Encode(), "");
  SetSteps({AggregateStep{.calls = {Sum()}}});
  EXPECT_NE(Encode(), "");
  auto is_above =
      std::make_shared<expr::FunctionExpr>(expr::LessOperator(type_oid::kFloat8)->function, kBool);
  is_above->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Float8(0.5)));
  is_above->children.push_back(std::make_unique<expr::FunctionExpr>(random, kFloat8));
  request_.filter = is_above;
  EXPECT_EQ(Encode(), "");
}

TEST_F(StepCodecTest, AggregatesThatNoServerKnowsStayHere) {
  expr::AggregateFunction own = *Aggregate("sum", {type_oid::kInt4});
  own.oid = kFirstUserOid;
  AggregateStep::Call call = Sum();
  call.function = &own;
  SetSteps({AggregateStep{.calls = {call}}});
  EXPECT_EQ(Encode(), "");
}

TEST_F(StepCodecTest, WhatDoesNotFitIsRefused) {
  AggregateStep aggregate;
  aggregate.groups = {Column(0, kInt4)};
  aggregate.calls = {Sum()};
  SetSteps({aggregate, LimitStep{Rows(1)}});
  const auto refuses = [&](const auto& change) {
    return StatusOf(change).Is(ErrorCode::kDataCorrupted);
  };
  EXPECT_TRUE(StatusOf([](PredicatePushdownRequest&) {}).ok());
  const auto call_of = [](PredicatePushdownRequest& message) {
    return message.mutable_steps(0)->mutable_aggregation()->mutable_calls(0);
  };
  EXPECT_TRUE(refuses([&](auto& message) { call_of(message)->clear_arguments(); }));
  EXPECT_TRUE(refuses([&](auto& message) { call_of(message)->mutable_type()->set_physical(2); }));
  EXPECT_TRUE(refuses([&](auto& message) { call_of(message)->set_direct_argument_count(1); }));
  EXPECT_TRUE(StatusOf([&](auto& message) {
                call_of(message)->set_function(1);
              }).Is(ErrorCode::kUndefinedFunction));
  EXPECT_TRUE(refuses([](auto& message) {
    message.mutable_steps(0)->mutable_aggregation()->add_sets()->add_positions(1);
  }));
  EXPECT_TRUE(refuses([](auto& message) {
    message.mutable_steps(0)->mutable_aggregation()->add_determined_groups(0);
  }));
  // A limit has no columns, and its step no columns of the table.
  EXPECT_TRUE(refuses([](auto& message) {
    auto* const node = message.mutable_steps(1)->mutable_limit()->mutable_row_count();
    node->mutable_nodes(0)->set_column(1);
  }));
  EXPECT_TRUE(refuses([](auto& message) { message.add_steps(); }));
  EXPECT_TRUE(refuses([](auto& message) {
    for (int i = 0; i < 100; ++i) *message.add_steps() = message.steps(1);
  }));
}

// The table, repartitioned by its number, and joined with one row that comes along.
class RunCodecTest : public StepCodecTest {
 protected:
  RunCodecTest() {
    RowsStep rows{.columns = {{kInt4, PhysicalType::kInt32}}};
    rows.chunks.emplace_back().AddColumn(Value::Int4(5).ToConstant());
    rows.chunks[0].SetRowCount(1);
    ScanRequest right = RequestWithoutTable(std::make_shared<ScanSteps>(ScanSteps{.list = {rows}}));
    right.view = request_.view;
    JoinStep join{.keys = {{Column(0, kInt4), Column(0, kInt4)}}};
    join.right = std::make_shared<const ScanRequest>(std::move(right));
    join.key_uses = {{.scan = 0, .columns = {{0, 0}}, .drops_rows = true}};
    const ExchangeStep exchange{
        .number = 1, .senders = {1, 2}, .receivers = {2, 1, 2}, .keys = {Column(0, kInt4)}};
    request_.steps =
        std::make_shared<ScanSteps>(ScanSteps{.list = {exchange, join}, .run = "name", .group = 2});
  }
};

TEST_F(RunCodecTest, ArrivesAsItWas) {
  const std::string bytes = Encode();
  const auto received = Decode(bytes).value();
  const ScanSteps& steps = *received->request().steps;
  EXPECT_EQ(steps.run, "name");
  EXPECT_EQ(std::get<ExchangeStep>(steps.list[0]).receivers, (std::vector<uint32_t>{2, 1, 2}));
  const ScanRequest& right = *std::get<JoinStep>(steps.list[1]).right;
  EXPECT_EQ(std::get<RowsStep>(right.steps->list[0]).chunks.at(0).column(0).At<int32_t>(0), 5);
  EXPECT_EQ(EncodeFragment(received->request()).value().bytes, bytes);
}

TEST_F(RunCodecTest, WhatDoesNotFitIsRefused) {
  using Message = PredicatePushdownRequest;
  const auto exchange = [](Message& m) { return m.mutable_steps(0)->mutable_exchange(); };
  const auto use = [](Message& m) {
    return m.mutable_steps(1)->mutable_join()->mutable_key_uses(0);
  };
  const std::function<void(Message&)> changes[] = {
      [&](Message& m) { m.clear_run(); },
      [&](Message& m) { exchange(m)->set_number(2); },
      [&](Message& m) { exchange(m)->clear_receivers(); },
      [&](Message& m) { exchange(m)->add_senders(1); },
      [&](Message& m) { use(m)->set_scan(1); },
      [&](Message& m) { use(m)->set_keys(0, 1); },
      [&](Message& m) { use(m)->set_columns(0, 1); },  // A text.
      [&](Message& m) { use(m)->add_lookup(0); },      // The table has no primary key.
      [&](Message& m) { m.add_steps()->mutable_rows(); },
      [&](Message& m) { m.add_steps()->mutable_fetch(); },
  };
  for (size_t i = 0; i < std::size(changes); ++i) {
    EXPECT_TRUE(StatusOf(changes[i]).Is(ErrorCode::kDataCorrupted)) << i;
  }
}

// Greets as a server does that speaks no more than version 2.
class OlderTransport final : public Transport {
 public:
  explicit OlderTransport(std::unique_ptr<StoragePeer> peer) : transport_(std::move(peer)) {}
  Result<std::unique_ptr<Exchange>> Send(std::string bytes) override {
    messages::Request request;
    EXPECT_TRUE(request.ParseFromString(bytes));
    EXPECT_FALSE(request.has_scan());
    if (request.has_greeting()) request.mutable_greeting()->set_version_max(2);
    return transport_.Send(request.SerializeAsString());
  }

 private:
  LocalTransport transport_;
};

TEST_F(RunCodecTest, IsNotSentToAnOlderServer) {
  FakeStorage storage;
  StorageHost host(storage, {.memory = &memory_});
  const auto remote = RemoteStorage::Open(std::make_unique<OlderTransport>(host.Admit()),
                                          {.run_beside = &RunNothingBeside})
                          .value();
  EXPECT_EQ(remote->Scan(request_).value(), nullptr);
}

TEST(RowSlotsTest, AreThoseThatTheFormatLists) {
  for (const Value& value : {Value::Int4(1'000'000), Value::Int8(1'000'000)}) {
    Chunk keys;
    keys.AddColumn(value.ToConstant());
    keys.SetRowCount(1);
    const KeyColumn column(value.type());
    Slot slot = 0;
    ASSERT_TRUE(FindSlots({&column, 1}, keys, &slot).ok());
    EXPECT_EQ(slot, 39285);
  }
}

}  // namespace
}  // namespace helios::hidb
