// Rows that lie only in column segments are read as all others are, whatever happens to the table.

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <map>
#include <sstream>

#include "common/sys/files.h"
#include "common/sys/randomness.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/types/codec/key_codec.h"
#include "common/types/numeric/numeric.h"
#include "storage/node/data_store.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/test_support.h"
#include "storage/node/segments/segment_record.h"
#include "storage_api/outside_values.h"

namespace helios::storage {
namespace {

constexpr int32_t kRows = 20'000;
constexpr uint16_t kDocument = 4;  // The column that has large values.

using Strings = std::vector<std::string>;
using Layout = std::shared_ptr<const hidb::TableLayout>;
// By id, a number that all other values follow from.
using Model = std::map<int32_t, int32_t>;

enum class Format : uint8_t { kRow, kHybrid, kSegments };

std::string Document(int32_t value) {
  return std::string(value % 97 == 0 ? 3000 : value % 5, static_cast<char>('a' + value % 26));
}
Value Price(int32_t value) {
  if (value % 11 == 0) return Value::Null({type_oid::kNumeric});
  return Value::Bytes({type_oid::kNumeric},
                      Numeric::FromParts(value, value % 900 == 1 ? 3 : 2).Encode());
}
std::string Name(int32_t value) {
  return value % 7 == 0 ? fmt::format("a name that is long enough {}", value) : "x";
}
uint32_t Writer(int32_t value) { return 700 + static_cast<uint32_t>(value) % 3; }

std::string Show(int32_t id, int32_t value) {
  const Value price = Price(value);
  const std::string document = Document(value);
  return fmt::format("{}|{}|{}|{}{}|{}", id, Name(value),
                     price.is_null() ? "-" : Numeric::Decode(price.bytes()).ToString(),
                     document.size(), document.substr(0, 1), Writer(value));
}

class MovedRowsTest : public testing::Test {
 protected:
  void SetUp() override { Start(path()); }

  std::string path() const { return directory_.path() + "/data"; }
  void Start(const std::string& path, sys::FaultPlan* faults = nullptr,
             kv::DurabilityTracker* durability = nullptr) {
    OpenData(
        {.directory = path, .reserved_disk_bytes = 0, .faults = faults, .durability = durability});
    OpenNodeWith(TestOptions(""));
  }
  void OpenData(DataStoreOptions options) {
    options.memory_bytes = TestOptions("").memory_bytes;
    auto data = DataStore::Open(options);
    ASSERT_TRUE(data.ok()) << data.status().ToString();
    data_ = std::move(*data);
  }
  // As a member of a group that another one leads.
  void Follow() {
    log_ = MakeStoreLog(data_->store());
    NodeOptions options = TestOptions("");
    options.log = log_.get();
    options.is_follower = true;
    OpenNodeWith(options);
  }
  // So that a follower shows all that there is.
  void NoteComplete() {
    const auto batch = data_->store().NewBatch();
    batch->Put(kv::Family::kLocal, kCompleteKey,
               EncodeNumber(node_->AcquireSnapshot().value()->timestamp()));
    ASSERT_TRUE(data_->store().Write(batch.get(), false).ok());
  }
  void OpenNodeWith(NodeOptions options) {
    options.data = data_.get();
    auto node = OpenNode(options);
    ASSERT_TRUE(node.ok()) << node.status().ToString();
    node_ = std::move(*node);
    session_ = std::make_unique<TestSession>(*node_);
  }
  void Stop() {
    session_.reset();
    node_.reset();
    log_.reset();
    data_.reset();
  }

  Layout Table(Format format) const {
    auto table = std::make_shared<hidb::TableLayout>();
    table->space = kTableSpace;
    table->columns.push_back({1, {type_oid::kInt4}, PhysicalType::kInt32, std::nullopt});
    table->columns.push_back({2, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
    table->columns.push_back({3, {type_oid::kNumeric}, PhysicalType::kVarlen, std::nullopt});
    table->columns.push_back({kDocument, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
    if (has_note_) {
      table->columns.push_back({5, {type_oid::kText}, PhysicalType::kVarlen, Value::Text("none")});
    }
    if (has_key_) table->key_columns = {0};
    table->has_segments = format != Format::kRow;
    table->keeps_rows = format != Format::kSegments;
    table->sort_key = sort_key_;
    return table;
  }
  std::string KeyOf(int32_t id) const {
    std::string key;
    if (has_key_) {
      EXPECT_TRUE(AppendKey(KeyColumn({type_oid::kInt4}), Value::Int4(id), &key).ok());
    } else {
      AppendBigEndian<uint64_t>(&key, static_cast<uint64_t>(id));
    }
    return key;
  }

  void Put(int32_t id, int32_t value) {
    session_->txn();
    const std::string document = Document(value);
    const bool is_outside = document.size() > hidb::kOutsideBytesMin;
    RemoveDocument(id);
    if (is_outside) {
      ASSERT_TRUE(session_->writes()
                      .Put(hidb::OutsideSpace(kTableSpace), hidb::OutsideKey(kDocument, KeyOf(id)),
                           document, 1)
                      .ok());
    }
    RowEncoder encoder({1, 2, 3, kDocument});
    encoder.set_writer(Writer(value));
    if (is_outside) encoder.PlaceOutside(3, static_cast<uint32_t>(document.size()));
    const std::vector<Value> values = {Value::Int4(id), Value::Text(Name(value)), Price(value),
                                       Value::Text(is_outside ? "" : document)};
    std::string row;
    encoder.Encode(values, &row);
    ASSERT_TRUE(session_->writes().Put(kTableSpace, KeyOf(id), row, 1).ok());
    changed_[id] = value;
  }
  void Delete(int32_t id) {
    session_->txn();
    RemoveDocument(id);
    ASSERT_TRUE(session_->writes().Delete(kTableSpace, KeyOf(id), 1).ok());
    changed_.erase(id);
  }
  void RemoveDocument(int32_t id) {
    const auto old = changed_.find(id);
    if (old == changed_.end() || Document(old->second).size() <= hidb::kOutsideBytesMin) return;
    ASSERT_TRUE(
        session_->writes()
            .Delete(hidb::OutsideSpace(kTableSpace), hidb::OutsideKey(kDocument, KeyOf(id)), 1)
            .ok());
  }
  void Commit() {
    ASSERT_TRUE(session_->Commit().ok());
    committed_ = changed_;
  }
  void Fill() {
    for (int32_t row = 0; row < kRows; ++row) Put(2 * row, row);
    Commit();
  }
  void MakeSegments(Format format) {
    const Status status = node_->MakeSegments(Table(format));
    ASSERT_TRUE(status.ok()) << status.ToString();
  }

  // How many versions of the table are stubs.
  size_t CountStubs() const {
    const auto iterator = data_->store().NewIterator(
        kv::Family::kRows, {.lower = SpacePrefix(kTableSpace), .upper = SpaceEnd(kTableSpace)});
    size_t count = 0;
    for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
      count += iterator->value().size() == 1 && !IsDeletion(iterator->value()) ? 1 : 0;
    }
    return count;
  }

  static void AddRows(const Chunk& chunk, Strings* rows) {
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      const Vector& price = chunk.column(2);
      const std::string_view document = chunk.column(3).View(row);
      std::string text =
          fmt::format("{}|{}|{}|{}{}", chunk.column(0).At<int32_t>(row), chunk.column(1).View(row),
                      price.IsNull(row) ? "-" : Numeric::Decode(price.View(row)).ToString(),
                      document.size(), document.substr(0, 1));
      if (chunk.column_count() > 4) text += fmt::format("|{}", chunk.column(4).At<uint32_t>(row));
      rows->push_back(std::move(text));
    }
  }
  // With the writers only the rows can answer.
  Strings Scan(const hidb::ReadView& view, bool with_writer, bool reverse = false) {
    hidb::ScanRequest request;
    request.table = Table(Format::kSegments);
    request.columns = {0, 1, 2, 3};
    if (with_writer) request.columns.push_back(hidb::kWriterColumn);
    request.ranges = {{}};
    request.reverse = reverse;
    request.any_order = !with_writer;
    request.view = view;
    auto stream = node_->Scan(std::move(request));
    if (!stream.ok()) return {stream.status().ToString()};
    Strings rows;
    while (true) {
      Chunk chunk;
      if (Status status = (*stream)->Next(&chunk); !status.ok()) return {status.ToString()};
      if (chunk.row_count() == 0) return rows;
      AddRows(chunk, &rows);
    }
  }
  Result<Strings> Get(const hidb::ReadView& view, const std::vector<int32_t>& ids) {
    hidb::GetRequest request;
    request.table = Table(Format::kSegments);
    request.columns = {0, 1, 2, 3, hidb::kWriterColumn};
    for (const int32_t id : ids) request.row_keys.push_back(KeyOf(id));
    request.view = view;
    Chunk chunk;
    std::vector<bool> found;
    HELIOS_TRY(node_->Get(request, &chunk, &found));
    Strings rows;
    AddRows(chunk, &rows);
    return rows;
  }

  void Check(const hidb::ReadView& view, const Model& model) {
    Strings expected;
    for (const auto& [id, value] : model) expected.push_back(Show(id, value));
    ASSERT_EQ(Scan(view, /*with_writer=*/true), expected);
    Strings plain;
    for (const std::string& row : expected) plain.push_back(row.substr(0, row.rfind('|')));
    Strings scanned = Scan(view, /*with_writer=*/false);
    std::ranges::sort(plain);
    std::ranges::sort(scanned);
    ASSERT_EQ(scanned, plain);
    std::vector<int32_t> ids;
    Strings some;
    for (int count = 0; count < 30; ++count) {
      ids.push_back(static_cast<int32_t>(random_.Below(2 * kRows + 10)));
      const auto row = model.find(ids.back());
      if (row != model.end()) some.push_back(Show(row->first, row->second));
    }
    const Result<Strings> got = Get(view, ids);
    ASSERT_TRUE(got.ok()) << got.status().ToString();
    ASSERT_EQ(*got, some);
  }
  void CheckNewest() {
    const auto lease = node_->AcquireSnapshot().value();
    Check({lease->timestamp(), nullptr, 0}, committed_);
  }

  void CheckSortKey() {
    sort_key_ = {{.column = 2, .descending = true}, {.column = 3, .nulls_first = true}};
    Fill();
    MakeSegments(Format::kSegments);
    EXPECT_EQ(CountStubs(), kRows);
    CheckNewest();
    Put(4, 5);
    Delete(8);
    Commit();
    Stop();
    Start(path());
    CheckNewest();
    sort_key_.clear();
    MakeSegments(Format::kSegments);
    CheckNewest();
  }

  [[noreturn]] void WorkAndDie(const std::string& task);

  const sys::TemporaryDirectory directory_;
  std::unique_ptr<DataStore> data_;
  std::unique_ptr<CommitLog> log_;  // Of a follower.
  std::unique_ptr<Node> node_;
  std::unique_ptr<TestSession> session_;
  bool has_key_ = true;
  bool has_note_ = false;
  std::vector<hidb::SortKeyPart> sort_key_;
  Model changed_;  // With the writes of the open transaction.
  Model committed_;
  sys::Random random_{11};
};

TEST_F(MovedRowsTest, LieInSegmentsAlone) {
  Fill();
  MakeSegments(Format::kSegments);
  EXPECT_EQ(CountStubs(), kRows);
  CheckNewest();
  const auto lease = node_->AcquireSnapshot().value();
  Strings backwards = Scan({lease->timestamp(), nullptr, 0}, true, /*reverse=*/true);
  std::ranges::reverse(backwards);
  EXPECT_EQ(backwards, Scan({lease->timestamp(), nullptr, 0}, true));
  // What changes is a row again.
  Put(4, 5);
  Delete(8);
  Commit();
  CheckNewest();
  EXPECT_TRUE(node_->CollectGarbage(kTableSpace).ok());
}

TEST_F(MovedRowsTest, NeedNoPrimaryKey) {
  has_key_ = false;
  Fill();
  MakeSegments(Format::kSegments);
  EXPECT_EQ(CountStubs(), kRows);
  CheckNewest();
}

TEST_F(MovedRowsTest, MayLieInTheOrderOfASortKey) { CheckSortKey(); }

TEST_F(MovedRowsTest, NeedNoPrimaryKeyToBeSorted) {
  has_key_ = false;
  CheckSortKey();
}

// Rows from before a column was added lack it, and their segment has what it began with.
TEST_F(MovedRowsTest, MayBeOlderThanAColumn) {
  Fill();
  has_note_ = true;
  MakeSegments(Format::kSegments);
  EXPECT_EQ(CountStubs(), kRows);
  CheckNewest();
}

TEST_F(MovedRowsTest, ComeBackWhenTheTableWantsThem) {
  Fill();
  MakeSegments(Format::kSegments);
  MakeSegments(Format::kHybrid);
  EXPECT_EQ(CountStubs(), 0);
  EXPECT_FALSE(node_->ListSegments(kTableSpace).empty());
  CheckNewest();
  MakeSegments(Format::kSegments);
  EXPECT_EQ(CountStubs(), kRows);
  MakeSegments(Format::kRow);
  EXPECT_EQ(CountStubs(), 0);
  EXPECT_TRUE(node_->ListSegments(kTableSpace).empty());
  CheckNewest();
}

// What was decoded for other rows counts, and the query reads on where there is no room for it.
TEST_F(MovedRowsTest, CountInTheQueryThatHoldsThem) {
  sort_key_ = {{.column = 2, .descending = true}};
  Fill();
  MakeSegments(Format::kSegments);
  ASSERT_EQ(CountStubs(), kRows);
  const auto lease = node_->AcquireSnapshot().value();
  const auto peak_of = [&](const std::vector<uint32_t>& columns, size_t limit_bytes) {
    MemoryTracker memory("query", limit_bytes);
    expr::EvalContext context;
    context.memory = &memory;
    hidb::ScanRequest request;
    request.table = Table(Format::kSegments);
    request.columns = columns;
    request.ranges = {{}};
    request.view = {lease->timestamp(), nullptr, 0};
    request.context = &context;
    auto stream = node_->Scan(std::move(request)).value();
    std::vector<int32_t> ids;
    for (Chunk rows; stream->Next(&rows).ok() && rows.row_count() > 0;) {
      for (size_t row = 0; row < rows.row_count(); ++row) {
        ids.push_back(rows.column(0).At<int32_t>(row));
      }
    }
    EXPECT_EQ(ids.size(), committed_.size());
    EXPECT_TRUE(std::ranges::is_sorted(ids));
    stream.reset();
    EXPECT_EQ(memory.used_bytes(), 0u);
    return memory.peak_bytes();
  };
  EXPECT_GT(peak_of({0}, 0), 0u);
  EXPECT_LT(peak_of({0}, 0), peak_of({0, 1, 2, 3}, 0));
  EXPECT_LE(peak_of({0, 1, 2, 3}, 200'000), 200'000u);
}

TEST_F(MovedRowsTest, ShowAtEverySnapshotThroughEveryChange) {
  Fill();
  struct Moment {
    std::unique_ptr<hidb::SnapshotLease> lease;
    Model model;
  };
  std::vector<Moment> moments;
  for (int round = 0; round < 25; ++round) {
    SCOPED_TRACE(round);
    // Now and then so many that segments are made anew.
    const uint64_t change_count = random_.Below(4) == 0 ? 2000 : random_.Below(20);
    for (uint64_t change = 0; change < change_count; ++change) {
      const auto id = static_cast<int32_t>(random_.Below(2 * kRows + 20));
      random_.Below(3) == 0 ? Delete(id) : Put(id, static_cast<int32_t>(random_.Below(5000)));
    }
    if (random_.Below(4) == 0) {
      session_->Abort();
      changed_ = committed_;
    } else if (change_count > 0) {
      Commit();
    }
    if (random_.Below(4) == 0) {
      sort_key_.clear();
      if (random_.Below(3) != 0) {
        const auto column = static_cast<uint16_t>(1 + random_.Below(kDocument));
        sort_key_.push_back({.column = column, .descending = random_.Below(2) == 0});
      }
    }
    switch (random_.Below(8)) {
      case 0:
        MakeSegments(Format::kHybrid);
        break;
      case 1:
        MakeSegments(Format::kRow);
        break;
      case 2:
        ASSERT_TRUE(node_->CollectGarbage(kTableSpace).ok());
        break;
      case 3:
        moments.clear();
        Stop();
        Start(path());
        break;
      default:
        MakeSegments(Format::kSegments);
    }
    if (random_.Below(3) == 0 && !moments.empty()) {
      moments.erase(moments.begin() + static_cast<ptrdiff_t>(random_.Below(moments.size())));
    }
    node_->RunMaintenance();
    moments.push_back({node_->AcquireSnapshot().value(), committed_});
    const Moment& moment = moments[random_.Below(moments.size())];
    Check({moment.lease->timestamp(), nullptr, 0}, moment.model);
    if (HasFatalFailure()) return;
  }
}

// Ends the process, as kill -9 would, at a certain write, sync, renaming or removal of a file.
class DieAtNth final : public sys::FaultPlan {
 public:
  explicit DieAtNth(int64_t n) : left_(n) {}
  void Arm() { is_armed_.store(true); }
  int Decide(sys::FileOperation operation, std::string_view, size_t*) override {
    const bool counts =
        operation == sys::FileOperation::kWrite || operation == sys::FileOperation::kSync ||
        operation == sys::FileOperation::kRename || operation == sys::FileOperation::kRemove;
    if (is_armed_.load() && counts && left_.fetch_sub(1) == 1) _exit(kDied);
    return 0;
  }
  static constexpr int kDied = 7;

 private:
  std::atomic<int64_t> left_;
  std::atomic<bool> is_armed_{false};
};

// What the process that is to die shall do: a directory, a number in kSteps, and the operation.
constexpr const char* kDyingTask = "HELIOS_TEST_DYING_TASK";
constexpr Format kSteps[] = {Format::kSegments, Format::kSegments, Format::kHybrid};

void MovedRowsTest::WorkAndDie(const std::string& task) {
  Stop();
  EXPECT_TRUE(sys::RemoveTree(directory_.path()).ok());
  std::istringstream words(task);
  std::string path;
  size_t step = 0;
  int64_t dying = 0;
  words >> path >> step >> dying;
  DieAtNth faults(dying);
  Start(path, &faults);
  if (HasFatalFailure()) _exit(2);
  faults.Arm();
  const Status status = node_->MakeSegments(Table(kSteps[step]));
  node_->RunMaintenance();
  _exit(status.ok() ? 0 : 3);
}

TEST_F(MovedRowsTest, SurviveAKillAtAnyPoint) {
  if (const char* task = std::getenv(kDyingTask)) WorkAndDie(task);
  Fill();
  int64_t dying = 1;
  for (size_t step = 0; step < std::size(kSteps);) {
    SCOPED_TRACE(fmt::format("step {}, operation {}", step, dying));
    Stop();
    setenv(kDyingTask, fmt::format("{} {} {}", path(), step, dying).c_str(), 1);
    const pid_t child = fork();
    if (child == 0) {
      execl("/proc/self/exe", "storage_test", "--gtest_filter=MovedRowsTest.SurviveAKillAtAnyPoint",
            nullptr);
      _exit(4);
    }
    unsetenv(kDyingTask);
    int status = 0;
    ASSERT_EQ(waitpid(child, &status, 0), child);
    ASSERT_TRUE(WIFEXITED(status));
    const bool is_done = WEXITSTATUS(status) == 0;
    ASSERT_TRUE(is_done || WEXITSTATUS(status) == DieAtNth::kDied) << WEXITSTATUS(status);
    Start(path());
    if (HasFatalFailure()) return;
    CheckNewest();
    if (HasFatalFailure()) return;
    dying = is_done ? 1 : dying + 1 + dying / 2;
    if (!is_done) continue;
    ++step;
    // The next step finds worn segments.
    for (int32_t id = 0; id < kRows / 8; ++id) Put(3 * id, id + static_cast<int32_t>(step));
    Commit();
  }
}

// Blocks are deleted with their files, and the log may not be on the disk yet.
TEST_F(MovedRowsTest, SurviveAPowerFailureAfterAllIsDone) {
  Fill();
  for (const Format format : {Format::kSegments, Format::kSegments, Format::kRow}) {
    Stop();
    kv::DurabilityTracker durability;
    Start(path(), nullptr, &durability);
    if (HasFatalFailure()) return;
    MakeSegments(format);
    for (int round = 0; round < 3; ++round) node_->RunMaintenance();
    Stop();
    ASSERT_TRUE(durability.DropUnsynced().ok());
    Start(path());
    if (HasFatalFailure()) return;
    CheckNewest();
    if (HasFatalFailure()) return;
    for (int32_t id = 0; id < kRows / 8; ++id) Put(3 * id, id + 1);
    Commit();
  }
}

TEST_F(MovedRowsTest, AreMissedByNameWhenTheirSegmentIsDamaged) {
  Fill();
  MakeSegments(Format::kSegments);
  const uint64_t segment = node_->ListSegments(kTableSpace).at(0).id;
  // A block of the last unit's values.
  const std::string prefix = SegmentPrefix(kTableSpace, segment);
  std::string last;
  {
    const auto iterator = data_->store().NewIterator(
        kv::Family::kSegment,
        {.lower = prefix, .upper = SegmentBlockKey(kTableSpace, segment, kStubsRecordNumber)});
    iterator->SeekToLast();
    ASSERT_TRUE(iterator->Valid());
    last = iterator->key();
  }
  const auto batch = data_->store().NewBatch();
  batch->Put(kv::Family::kSegment, last, "rubbish");
  ASSERT_TRUE(data_->store().Write(batch.get(), false).ok());
  const Result<Strings> got = Get({kTimestampMax}, {2 * (kRows - 1)});
  ASSERT_TRUE(got.status().Is(ErrorCode::kDataCorrupted));
  const std::string name = fmt::format("column segment {} of table {}", segment, kTableSpace);
  EXPECT_NE(got.status().ToString().find(name), std::string::npos) << got.status().ToString();
  // Others can still be read, and written.
  Put(2 * (kRows - 1), 6);
  Commit();
  EXPECT_TRUE(Get({kTimestampMax}, {2 * (kRows - 1)}).ok());
}

// A member of a group keeps all rows in the row store.
TEST_F(MovedRowsTest, ComeBackInAGroup) {
  Fill();
  MakeSegments(Format::kSegments);
  NoteComplete();
  session_.reset();
  node_.reset();
  Follow();
  EXPECT_EQ(CountStubs(), 0);
  CheckNewest();
  MakeSegments(Format::kSegments);
  EXPECT_EQ(CountStubs(), 0);
}

// The group does not wait for them: here there is no space for them yet.
TEST_F(MovedRowsTest, AreReadInAGroupBeforeTheyComeBack) {
  Fill();
  MakeSegments(Format::kSegments);
  NoteComplete();
  Stop();
  OpenData({.directory = path(), .reserved_disk_bytes = uint64_t{1} << 60});
  data_->store().CheckDisk();
  Follow();
  EXPECT_EQ(CountStubs(), kRows);
  node_->RunMaintenance();  // Deletes the segments that nobody needs.
  CheckNewest();
  Stop();
  OpenData({.directory = path(), .reserved_disk_bytes = 0});
  Follow();
  EXPECT_EQ(CountStubs(), 0);
  CheckNewest();
  Stop();
  Start(path());  // Outside of the group, which has not noted what changed in these segments.
  for (const auto& segment : node_->ListSegments(kTableSpace)) EXPECT_FALSE(segment.is_read);
}

}  // namespace
}  // namespace helios::storage
