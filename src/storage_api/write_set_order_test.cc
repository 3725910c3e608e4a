// The write set beside a plain list of its writes, in all orders of writing, reading and undoing.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "storage_api/write_set.h"

namespace helios::hidb {
namespace {

constexpr CommandId kEveryCommand = ~CommandId{0};
constexpr SpaceId kSpaceCount = 2;

using Seen = std::map<std::string, std::optional<std::string>>;
using SeenInOrder = std::vector<std::pair<std::string, std::optional<std::string>>>;

// The parameter is the seed.
class WriteSetOrderTest : public testing::TestWithParam<unsigned> {
 protected:
  size_t Below(size_t bound) { return random_() % bound; }

  // Few letters, so that keys repeat and begin with each other. Some agree beyond the radix sort.
  std::string SomeKey() {
    constexpr size_t kCommonBytes[] = {0, 0, 7, 8, 17, 70};
    std::string key(kCommonBytes[Below(std::size(kCommonBytes))], 'k');
    for (size_t count = Below(6); count > 0; --count) key.push_back("\0a\x80\xff"[Below(4)]);
    return key;
  }
  void WriteSome() {
    const bool ascends = Below(4) == 0;
    for (size_t count = Below(10) == 0 ? Below(2000) : Below(4); count > 0; --count) {
      Listed write{static_cast<SpaceId>(1 + Below(kSpaceCount)), SomeKey(), {}, command_};
      if (ascends) write.key = fmt::format("\xff\xff\xff\xff\xff\xff{:06}", list_.size() / 3);
      if (Below(4) != 0) write.value = std::to_string(list_.size());
      ASSERT_TRUE((write.value ? writes_.Put(write.space, write.key, *write.value, command_)
                               : writes_.Delete(write.space, write.key, command_))
                      .ok());
      list_.push_back(std::move(write));
    }
  }
  void RollBack() {
    const auto first = static_cast<CommandId>(command_ - Below(std::min<size_t>(command_, 4)));
    writes_.RollbackTo(first);
    std::erase_if(list_, [first](const Listed& write) { return write.command >= first; });
  }
  Seen Expected(SpaceId space, CommandId first, CommandId before) const {
    Seen seen;
    for (const Listed& write : list_) {
      if (write.space != space || write.command < first || write.command >= before) continue;
      seen[write.key] = write.value;
    }
    return seen;
  }

  void CheckReads(SpaceId space) {
    const auto before = static_cast<CommandId>(Below(2) == 0 ? kEveryCommand : Below(command_ + 1));
    const Seen seen = Expected(space, 0, before);
    const auto buffer = writes_.Capture().buffer;
    EXPECT_EQ(buffer->HasWrites(space), !Expected(space, 0, kEveryCommand).empty());
    for (int i = 0; i < 20; ++i) {
      const std::string key = list_.empty() || i % 2 ? SomeKey() : list_[Below(list_.size())].key;
      const auto found = buffer->Find(space, key, before);
      ASSERT_EQ(found.has_value(), seen.contains(key));
      if (found) {
        EXPECT_EQ(found->value, seen.at(key));
      }
    }
    const std::string begin = Below(2) == 0 ? "" : SomeKey();
    const std::string end = Below(2) == 0 ? "" : SomeKey();
    const bool reverse = Below(2) == 0;
    const size_t count_max = Below(2) == 0 ? Below(5) : SIZE_MAX;
    SeenInOrder expected;
    for (const auto& [key, value] : seen) {
      if (key >= begin && (end.empty() || key < end)) expected.emplace_back(key, value);
    }
    if (reverse) std::ranges::reverse(expected);
    expected.resize(std::min(expected.size(), count_max));
    SeenInOrder got;
    for (const auto& write : buffer->Range(space, begin, end, reverse, count_max, before)) {
      got.emplace_back(write.key, write.value);
    }
    EXPECT_EQ(got, expected);
  }
  void CheckCommit(SpaceId space) {
    SeenInOrder got;
    const auto note = [&](SpaceId of, std::string_view key, const auto& value) {
      if (of == space) got.emplace_back(key, value);
    };
    const auto in_order = [](const Seen& seen) { return SeenInOrder(seen.begin(), seen.end()); };
    writes_.ForEach(note);
    EXPECT_EQ(got, in_order(Expected(space, 0, kEveryCommand)));
    for (const WriteSet::CommandWrites& some : writes_.ByCommand()) {
      got.clear();
      some.ForEach(note);
      std::ranges::sort(got);
      EXPECT_EQ(got, in_order(Expected(space, some.command(), some.command() + 1)));
    }
  }

  struct Listed {
    SpaceId space;
    std::string key;
    std::optional<std::string> value;
    CommandId command;
  };
  std::mt19937 random_{GetParam()};
  std::vector<Listed> list_;
  CommandId command_ = 1;
  MemoryTracker tracker_{"test", 1 << 30};
  WriteSet writes_{&tracker_};
};

TEST_P(WriteSetOrderTest, ShowsWhatAListOfItsWritesWould) {
  for (int step = 0; step < 200 && !HasFailure(); ++step) {
    SCOPED_TRACE(fmt::format("seed {}, step {}", GetParam(), step));
    WriteSome();
    if (Below(6) == 0) RollBack();
    if (Below(2) == 0) ++command_;
    const auto space = static_cast<SpaceId>(1 + Below(kSpaceCount));
    if (Below(3) != 0) CheckReads(space);
    if (Below(40) == 0) CheckCommit(space);
  }
  for (SpaceId space = 1; space <= kSpaceCount; ++space) CheckCommit(space);
  writes_.RollbackTo(1);
  EXPECT_TRUE(writes_.empty());
  EXPECT_EQ(tracker_.used_bytes(), 0u);
}

INSTANTIATE_TEST_SUITE_P(Seeds, WriteSetOrderTest, testing::Range(0u, 8u));

}  // namespace
}  // namespace helios::hidb
