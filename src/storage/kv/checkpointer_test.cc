#include "storage/kv/checkpointer.h"

#include <gtest/gtest.h>

#include <string>

#include "common/sys/files.h"
#include "storage/kv/internal/test_support.h"

namespace helios::kv {
namespace {

using CheckpointTest = RocksDbTest;

Status WriteOut(const Checkpoint& checkpoint, const std::string& links, const std::string& to) {
  for (const Checkpoint::File& file : checkpoint.files) {
    std::string content = file.content.value_or("");
    if (!file.content.has_value()) {
      HELIOS_TRY(content, sys::ReadFile(links + "/" + file.name));
    }
    HELIOS_TRY(sys::WriteFileAtomically(to + "/" + file.name, content.substr(0, file.size)));
  }
  return Status::Ok();
}

TEST_F(CheckpointTest, OutlastsLaterWritesAndCompactions) {
  const sys::TemporaryDirectory links;
  const sys::TemporaryDirectory copy;
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  ASSERT_TRUE(PutOne(*store_, "flushed", "old").ok());
  ASSERT_TRUE(store_->Flush().ok());
  ASSERT_TRUE(PutOne(*store_, "logged", "old", /*sync=*/false).ok());
  const Result<Checkpoint> checkpoint =
      dynamic_cast<Checkpointer&>(*store_).MakeCheckpoint(links.path());
  ASSERT_TRUE(checkpoint.ok()) << checkpoint.status().ToString();

  ASSERT_TRUE(PutOne(*store_, "flushed", "new").ok());
  ASSERT_TRUE(PutOne(*store_, "later", "new").ok());
  ASSERT_TRUE(store_->Flush().ok());
  ASSERT_TRUE(store_->CompactRange(Family::kLocal, "a", "z").ok());
  store_.reset();

  ASSERT_TRUE(WriteOut(*checkpoint, links.path(), copy.path()).ok());
  ASSERT_TRUE(Open(Options(copy.path())).ok());
  EXPECT_EQ(GetOne(*store_, "flushed"), "old");
  EXPECT_EQ(GetOne(*store_, "logged"), "old");
  EXPECT_EQ(GetOne(*store_, "later"), "(none)");
  store_.reset();
}

}  // namespace
}  // namespace helios::kv
