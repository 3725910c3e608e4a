// Random changes of an inverted index against a simple model: whatever lies in posting lists and
// whatever in single entries, a search finds the rows that have the words.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "common/sys/randomness.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/test_support.h"
#include "storage_api/index_fill.h"
#include "storage_api/inverted_index.h"
#include "storage_api/outside_values.h"
#include "storage_api/posting_list.h"

namespace helios::storage {
namespace {

using Kind = hidb::EntryQuery::Kind;
// The rows of each word.
using Model = std::map<std::string, std::set<std::string>>;

constexpr uint64_t kWords = 6;
constexpr uint64_t kRows = 60;

std::string WordOf(uint64_t number) { return fmt::format("w{}.", number); }
std::string RowOf(uint64_t number) { return fmt::format("r{:02}", number); }

hidb::EntryQuery Find(const std::string& word) {
  hidb::EntryQuery query;
  query.kind = Kind::kWord;
  query.word = word;
  query.is_exact = true;
  return query;
}
hidb::EntryQuery FindBetween(const std::string& first, const std::string& last) {
  hidb::EntryQuery query;
  query.kind = Kind::kRanges;
  query.ranges.push_back({first, KeyPrefixEnd(last)});
  query.is_exact = true;
  return query;
}

std::set<std::string> Expected(const Model& model, const hidb::EntryQuery& query) {
  if (query.kind != Kind::kAtLeast) {
    const bool is_word = query.kind == Kind::kWord;
    std::set<std::string> rows;
    for (const auto& [word, having] : model) {
      const bool is_meant = is_word ? word == query.word
                                    : word >= query.ranges[0].begin && word < query.ranges[0].end;
      if (is_meant) rows.insert(having.begin(), having.end());
    }
    return rows;
  }
  std::map<std::string, size_t> counts;
  for (const hidb::EntryQuery& part : query.parts) {
    for (const std::string& row : Expected(model, part)) ++counts[row];
  }
  std::set<std::string> rows;
  for (const auto& [row, count] : counts) {
    if (count >= query.count) rows.insert(row);
  }
  return rows;
}

std::vector<std::string> Search(Node& node, const hidb::ReadView& view,
                                const hidb::EntryQuery& query) {
  auto index = std::make_shared<hidb::IndexLayout>();
  index->space = kIndexSpace;
  index->inverted = true;
  hidb::ScanRequest request;
  request.table = TestTable();
  request.index = index;
  request.entries = std::make_shared<const hidb::EntryQuery>(query);
  request.with_row_key = true;
  request.view = view;
  auto stream = node.Scan(std::move(request));
  if (!stream.ok()) return {stream.status().ToString()};
  std::vector<std::string> rows;
  while (true) {
    Chunk chunk;
    if (Status status = (*stream)->Next(&chunk); !status.ok()) return {status.ToString()};
    if (chunk.row_count() == 0) return rows;
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      rows.emplace_back(chunk.column(0).View(row));
    }
  }
}

// Calls `visit` with the posting lists of the model, of few rows each.
template <typename Visit>
void ForEachList(const Model& model, sys::Random& random, const Visit& visit) {
  for (const auto& [word, rows] : model) {
    hidb::PostingWriter writer;
    const auto give = [&, &of = word] {
      if (writer.empty()) return;
      hidb::IndexEntry list;
      writer.MakeEntry(of, &list.key, &list.value);
      visit(std::move(list));
      writer.Clear();
    };
    for (const std::string& row : rows) {
      writer.Add(row);
      if (random.Below(8) == 0) give();
    }
    give();
  }
}

class InvertedSearchTest : public testing::TestWithParam<int> {
 protected:
  InvertedSearchTest() : node_(OpenNode(TestOptions("")).value()), session_(*node_) {}

  void Check(const hidb::ReadView& view, const Model& model) {
    std::vector<hidb::EntryQuery> parts;
    for (uint64_t count = random_.Below(3) + 2; count > 0; --count) {
      parts.push_back(Find(WordOf(random_.Below(kWords))));
    }
    const std::string first = WordOf(random_.Below(kWords));
    const std::string last = WordOf(random_.Below(kWords));
    for (const hidb::EntryQuery& query :
         {parts[0], hidb::FindAll(parts), hidb::FindAny(parts), hidb::FindAtLeast(2, parts),
          FindBetween(std::min(first, last), std::max(first, last)),
          hidb::FindAll({parts[0], FindBetween(first, first)})}) {
      const std::set<std::string> expected = Expected(model, query);
      ASSERT_EQ(Search(*node_, view, query),
                std::vector<std::string>(expected.begin(), expected.end()));
    }
  }
  // Adds or removes an entry, of the transaction that is open.
  void Change(hidb::CommandId command) {
    const std::string word = WordOf(random_.Below(kWords));
    const std::string row = RowOf(random_.Below(kRows));
    if (random_.Below(2) == 0) {
      ASSERT_TRUE(session_.PutEntry(word, row, command).ok());
      own_[word].insert(row);
    } else {
      ASSERT_TRUE(session_.writes().Delete(kIndexSpace, word + row, command).ok());
      own_[word].erase(row);
    }
  }
  void Commit() {
    ASSERT_TRUE(session_.Commit().ok());
    committed_ = own_;
  }

  sys::Random random_{static_cast<uint64_t>(GetParam())};
  std::unique_ptr<Node> node_;
  TestSession session_;
  std::vector<std::pair<std::unique_ptr<hidb::SnapshotLease>, Model>> leases_;
  Model committed_;
  Model own_;
};

TEST_P(InvertedSearchTest, FindsWhatTheModelHas) {
  SCOPED_TRACE(fmt::format("seed {}", GetParam()));
  for (uint64_t word = 0; word < kWords; ++word) {
    for (uint64_t row = 0; row < kRows; ++row) {
      if (random_.Below(word + 1) == 0) own_[WordOf(word)].insert(RowOf(row));
    }
  }
  ForEachList(own_, random_, [&](const hidb::IndexEntry& list) {
    ASSERT_TRUE(
        session_.writes().Put(hidb::OutsideSpace(kIndexSpace), list.key, list.value, 1).ok());
  });
  for (hidb::CommandId step = 2; step < 200; ++step) {
    for (uint64_t count = random_.Below(4); count > 0; --count) Change(step);
    switch (random_.Below(8)) {
      case 0:
        Commit();
        break;
      case 1:
        ASSERT_TRUE(node_->StageWrites(session_.txn(), &session_.writes()).ok());
        break;
      case 2:
        ASSERT_TRUE(node_->CollectGarbage(kIndexSpace).ok());
        break;
      case 3:
        // Where searches have read enough single entries, these move into lists.
        node_->RunMaintenance();
        break;
      case 4:
        leases_.emplace_back(node_->AcquireSnapshot().value(), committed_);
        if (leases_.size() > 3) leases_.erase(leases_.begin() + random_.Below(3));
        break;
      default:
        break;
    }
    Check(session_.View(), own_);
    Check({kTimestampMax}, committed_);
    for (const auto& [lease, model] : leases_) Check({lease->timestamp()}, model);
    if (HasFatalFailure()) FAIL() << "step " << step;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, InvertedSearchTest, testing::Range(1, 5));

TEST(InvertedIndex, EntriesThatSearchesReadOftenMoveIntoLists) {
  const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
  TestSession session(*node);
  std::vector<std::string> rows;
  for (int row = 0; row < 1'000; ++row) {
    rows.push_back(fmt::format("r{:04}", row));
    ASSERT_TRUE(session.PutEntry("w1.", rows.back()).ok());
  }
  ASSERT_TRUE(session.PutEntry("w2.", "r0001").ok());
  ASSERT_TRUE(session.Commit().ok());
  const auto has_entries = [&](const std::string& word) {
    return node->Exists(kIndexSpace, {word, KeyPrefixEnd(word)}, {kTimestampMax}, nullptr).value();
  };
  for (int search = 0; search < 5; ++search) Search(*node, {kTimestampMax}, Find("w1."));
  node->RunMaintenance();
  EXPECT_TRUE(has_entries("w1."));
  for (int search = 0; search < 5; ++search) Search(*node, {kTimestampMax}, Find("w1."));
  node->RunMaintenance();
  EXPECT_FALSE(has_entries("w1."));
  EXPECT_TRUE(has_entries("w2."));  // One row is no list.
  EXPECT_EQ(Search(*node, {kTimestampMax}, Find("w1.")), rows);
  // What comes later stands above the lists.
  ASSERT_TRUE(session.writes().Delete(kIndexSpace, "w1.r0500", 1).ok());
  ASSERT_TRUE(session.Commit().ok());
  ASSERT_TRUE(node->CollectGarbage(kIndexSpace).ok());
  rows.erase(rows.begin() + 500);
  EXPECT_EQ(Search(*node, {kTimestampMax}, Find("w1.")), rows);
}

// One writer knows the index, another one that changes the same rows later does not yet.
TEST(IndexFill, BeginsWithoutWhatWasWrittenBefore) {
  const std::unique_ptr<Node> node = OpenNode(TestOptions("")).value();
  TestSession session(*node);
  ASSERT_TRUE(session.PutEntry("w1.", "old").ok());
  ASSERT_TRUE(session.writes().Delete(kIndexSpace, "w1.kept", 1).ok());
  ASSERT_TRUE(session.Commit().ok());
  const std::unique_ptr<hidb::SnapshotLease> snapshot = node->AcquireSnapshot().value();
  ASSERT_TRUE(session.PutEntry("w1.", "new").ok());
  ASSERT_TRUE(session.Commit().ok());
  const hidb::IndexEntry begin = hidb::BeginFill(snapshot->timestamp());
  ASSERT_TRUE(node->FillIndex(kIndexSpace, {&begin, 1}).ok());
  sys::Random random(1);
  ForEachList({{"w1.", {"kept"}}}, random, [&](hidb::IndexEntry list) {
    list.version = snapshot->timestamp();
    ASSERT_TRUE(node->FillIndex(hidb::OutsideSpace(kIndexSpace), {&list, 1}).ok());
  });
  EXPECT_EQ(Search(*node, {kTimestampMax}, Find("w1.")), (std::vector<std::string>{"kept", "new"}));
}

}  // namespace
}  // namespace helios::storage
