// Scans through bytes answer as direct ones do.

#include "storage_api/fragment.h"

#include <gtest/gtest.h>

#include "common/expr/function_registry.h"
#include "common/types/datetime/zone.h"
#include "storage/node/internal/test_support.h"
#include "storage_api/inverted_index.h"
#include "storage_api/local_transport.h"

namespace helios::hidb {
namespace {

using storage::IndexScan;
using storage::TableScan;
using Strings = std::vector<std::string>;

class FragmentTest : public testing::Test {
 protected:
  FragmentTest() : node_(storage::OpenNode(storage::TestOptions("")).value()) {
    storage::TestSession session(*node_);
    for (int32_t i = 0; i < 3000; ++i) {
      const std::string key = "k" + std::to_string(10'000 + i);
      const std::string name = "name " + std::to_string(i % 100);
      EXPECT_TRUE(session.Put(key, i, name).ok());
      EXPECT_TRUE(session.PutEntry(name, key).ok());
    }
    EXPECT_TRUE(session.Commit().ok());
    bytes_ = StorageThroughBytes(*node_, &memory_).value();
  }

  // "key:id:name" of each row, or the error.
  static Strings Read(StorageService& storage, ScanRequest request) {
    request.columns = {0, 1};
    request.with_row_key = true;
    Result<std::unique_ptr<ScanStream>> stream = storage.Scan(std::move(request));
    if (!stream.ok()) return {stream.status().ToString()};
    Strings rows;
    Chunk chunk;
    while (true) {
      if (const Status status = (*stream)->Next(&chunk); !status.ok()) return {status.ToString()};
      if (chunk.row_count() == 0) return rows;
      for (size_t row = 0; row < chunk.row_count(); ++row) {
        rows.push_back(std::string(chunk.column(2).View(row)) + ":" +
                       std::to_string(chunk.column(0).At<int32_t>(row)) + ":" +
                       std::string(chunk.column(1).View(row)));
      }
    }
  }
  void ExpectSame(const ScanRequest& request, size_t row_count) {
    const Strings direct = Read(*node_, request);
    EXPECT_EQ(direct.size(), row_count);
    EXPECT_EQ(Read(*bytes_, request), direct);
  }

  // id < $1
  void AddFilter(ScanRequest* request) {
    auto less = std::make_shared<expr::FunctionExpr>(expr::LessOperator(type_oid::kInt4)->function,
                                                     SqlType{type_oid::kBool});
    less->children.push_back(std::make_unique<expr::ColumnExpr>(0, SqlType{type_oid::kInt4}));
    less->children.push_back(std::make_unique<expr::ParameterExpr>(0, SqlType{type_oid::kInt4}));
    request->filter = std::move(less);
    context_.parameters = parameters_;
    request->context = &context_;
  }

  const std::unique_ptr<storage::Node> node_;
  MemoryTracker memory_{"test", 0};
  std::unique_ptr<StorageService> bytes_;
  const std::vector<Value> parameters_ = {Value::Int4(1234)};
  expr::EvalContext context_;
};

TEST_F(FragmentTest, RowsComeInEveryOrder) {
  ExpectSame(TableScan({kTimestampMax}), 3000);
  ExpectSame(TableScan({kTimestampMax}, /*reverse=*/true), 3000);
  ExpectSame(TableScan({kTimestampMax}, false, {{"k10010", "k10020"}, {"k12990", ""}}), 20);
  ExpectSame(IndexScan({kTimestampMax}, false, {{"name 7", "name 8"}}), 330);
  ScanRequest filtered = TableScan({kTimestampMax});
  AddFilter(&filtered);
  ExpectSame(filtered, 1234);
  filtered.limit = 700;
  ExpectSame(filtered, 700);
}

TEST_F(FragmentTest, OrderKeysStandBehindTheRows) {
  ScanRequest request = IndexScan({kTimestampMax}, false, {{"name 7", "name 8"}});
  request.columns = {0};
  request.with_order_key = true;
  const auto stream = bytes_->Scan(request).value();
  Chunk rows;
  ASSERT_TRUE(stream->Next(&rows).ok());
  ASSERT_EQ(rows.column_count(), 2u);
  EXPECT_EQ(rows.column(0).At<int32_t>(0), 70);
  EXPECT_EQ(rows.column(1).View(0), "name 70k10070");
  request.any_order = true;
  EXPECT_TRUE(bytes_->Scan(request).value()->Next(&rows).Is(ErrorCode::kDataCorrupted));
}

TEST_F(FragmentTest, TheReaderSeesItsOwnWrites) {
  storage::TestSession session(*node_);
  ASSERT_TRUE(session.Put("k10001", -1, "changed", 1).ok());
  ASSERT_TRUE(session.Delete("k10002", 2).ok());
  ASSERT_TRUE(session.Put("new", 5, std::string(500, 'n'), 3).ok());
  ExpectSame(TableScan(session.View()), 3000);
  ExpectSame(TableScan(session.View(kTimestampMax, /*before=*/2)), 3000);
  ExpectSame(TableScan(session.View(kTimestampMax, /*before=*/3)), 2999);
  ExpectSame(TableScan(session.View(), false, {{"k10000", "k10003"}}), 2);
  ASSERT_TRUE(node_->StageWrites(session.txn(), &session.writes()).ok());
  ASSERT_TRUE(session.Put("newer", 5, "newer", 4).ok());
  ExpectSame(TableScan(session.View()), 3001);
  ExpectSame(TableScan(session.View(kTimestampMax, /*before=*/3)), 2999);
  session.Abort();
}

TEST_F(FragmentTest, LookupsSeeOwnWrites) {
  storage::TestSession session(*node_);
  ASSERT_TRUE(session.Put("k10001", -1, "changed", 1).ok());
  ASSERT_TRUE(session.Delete("k10002", 1).ok());
  const auto look_up = [&](StorageService& storage) {
    GetRequest request;
    request.table = storage::TestTable();
    request.row_keys = {"k10001", "k10002", "k10003"};
    request.columns = {1, 0};
    request.view = session.View();
    Chunk rows;
    std::vector<bool> found;
    EXPECT_TRUE(storage.Get(request, &rows, &found).ok());
    EXPECT_EQ(found, (std::vector<bool>{true, false, true}));
    std::string key;
    EXPECT_TRUE(*storage.Exists(storage::kTableSpace, {"k10002", "k2"}, session.View(), &key));
    EXPECT_FALSE(*storage.Exists(storage::kTableSpace, {"k10002", "k10003"}, session.View(), &key));
    return Strings{std::string(rows.column(0).View(0)), std::string(rows.column(0).View(1)),
                   std::to_string(rows.column(1).At<int32_t>(0)), key};
  };
  const Strings direct = look_up(*node_);
  EXPECT_EQ(direct, (Strings{"changed", "name 3", "-1", "k10003"}));
  EXPECT_EQ(look_up(*bytes_), direct);
  session.Abort();
}

TEST_F(FragmentTest, EntriesOfAnInvertedIndexLeadToRows) {
  storage::TestSession session(*node_);
  ASSERT_TRUE(session.Put("new", 5, "new", 1).ok());
  ASSERT_TRUE(session.PutEntry("name 55", "new", 1).ok());
  const auto index = std::make_shared<IndexLayout>(*storage::TestIndex());
  index->inverted = true;
  ScanRequest request = TableScan(session.View(), false, {});
  request.index = index;
  std::vector<EntryQuery> words;
  for (const char* word : {"name 55", "name 56"}) {
    EntryQuery& query = words.emplace_back();
    query.kind = EntryQuery::Kind::kWord;
    query.word = word;
  }
  request.entries = std::make_shared<const EntryQuery>(FindAny(std::move(words)));
  ExpectSame(request, 61);
  session.Abort();
}

// Names no column, but may give another value for each row.
TEST_F(FragmentTest, ComputeKeepsWhatCannotTravelAndAllBehindIt) {
  ScanRequest request = TableScan({kTimestampMax});
  request.columns = {0, 1};
  AddFilter(&request);
  const auto& less = static_cast<const expr::FunctionExpr&>(*request.filter);
  const expr::ScalarFunction* const random = expr::FindFunction("random", {});
  auto positive = std::make_unique<expr::FunctionExpr>(
      expr::LessOperator(type_oid::kFloat8)->function, SqlType{type_oid::kBool});
  positive->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Float8(-1)));
  positive->children.push_back(
      std::make_unique<expr::FunctionExpr>(random, SqlType{type_oid::kFloat8}));
  auto filter = std::make_shared<expr::AndExpr>();
  filter->children.push_back(less.Clone());
  filter->children.push_back(std::move(positive));
  filter->children.push_back(less.Clone());
  request.filter = filter;
  request.limit = 1000;
  const Result<SentFragment> sent = EncodeFragment(request);
  ASSERT_TRUE(sent.ok());
  ASSERT_NE(sent->rest, nullptr);
  EXPECT_EQ(sent->rest->children.size(), 2u);
  ExpectSame(request, 1000);
}

TEST_F(FragmentTest, ASerializableTransactionLearnsWhatWasRead) {
  const auto reads_of = [](StorageService& storage, ScanRequest request) {
    auto reads = std::make_unique<ReadSet>();
    request.view.reads = reads.get();
    Read(storage, std::move(request));
    return reads;
  };
  ScanRequest by_name = IndexScan({kTimestampMax}, false, {{"name 50", "name 51"}});
  AddFilter(&by_name);
  for (const ScanRequest& request :
       {by_name, TableScan({kTimestampMax}, false, {{"k10010", "k10020"}})}) {
    const auto direct = reads_of(*node_, request);
    const auto through_bytes = reads_of(*bytes_, request);
    for (const SpaceId space : {storage::kTableSpace, storage::kIndexSpace}) {
      for (int32_t i = 0; i < 3000; ++i) {
        const std::string key = "k" + std::to_string(10'000 + i);
        EXPECT_EQ(through_bytes->Covers(space, key), direct->Covers(space, key)) << key;
      }
      EXPECT_EQ(through_bytes->Covers(space, "name 50k"), direct->Covers(space, "name 50k"));
    }
  }
}

TEST_F(FragmentTest, SettingsArriveWithTheRequest) {
  ScanRequest request = TableScan({kTimestampMax});
  request.columns = {0, 1};
  AddFilter(&request);
  for (const TimeZone* zone :
       {&TimeZone::Utc(), TimeZone::Find("Europe/Paris"), TimeZone::Find("CET"),
        TimeZone::Find("-5"), &TimeZone::Fixed(-9000)}) {
    context_.text_format = {.date_style = DateStyle::kGerman,
                            .date_order = DateOrder::kYmd,
                            .interval_style = IntervalStyle::kSqlStandard,
                            .zone = zone,
                            .bytea_output = ByteaOutput::kEscape,
                            .extra_float_digits = -3,
                            .now_us = 5};
    context_.statement_start_us = 6;
    const Result<SentFragment> sent = EncodeFragment(request);
    ASSERT_TRUE(sent.ok());
    const auto received = DecodeFragment(sent->bytes, &memory_, nullptr);
    ASSERT_TRUE(received.ok()) << received.status().ToString();
    const expr::EvalContext& there = *(*received)->request().context;
    EXPECT_EQ(there.text_format.date_style, DateStyle::kGerman);
    EXPECT_EQ(there.text_format.date_order, DateOrder::kYmd);
    EXPECT_EQ(there.text_format.interval_style, IntervalStyle::kSqlStandard);
    EXPECT_EQ(there.text_format.bytea_output, ByteaOutput::kEscape);
    EXPECT_EQ(there.text_format.extra_float_digits, -3);
    EXPECT_EQ(there.text_format.now_us, 5);
    EXPECT_EQ(there.statement_start_us, 6);
    EXPECT_EQ(there.text_format.zone->name(), zone->name());
    EXPECT_EQ(there.text_format.zone->AtUtc(0).seconds_east, zone->AtUtc(0).seconds_east);
  }
}

TEST_F(FragmentTest, ErrorsArriveAsTheyWere) {
  std::atomic<bool> canceled{true};
  ScanRequest request = TableScan({kTimestampMax});
  context_.canceled = &canceled;
  request.context = &context_;
  EXPECT_EQ(Read(*bytes_, request), Read(*node_, request));
  EXPECT_EQ(Read(*bytes_, request).size(), 1u);
  EXPECT_TRUE(
      DecodeFragment("no request", &memory_, nullptr).status().Is(ErrorCode::kDataCorrupted));
}

}  // namespace
}  // namespace helios::hidb
