// What comes to storage in the wrong way is answered, and does nothing.

#include "storage_api/storage_host.h"

#include <gtest/gtest.h>

#include "envelope.pb.h"
#include "storage_api/internal/fake_storage.h"
#include "storage_api/internal/protocol.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

class StorageHostTest : public testing::Test, public AnswerSink {
 protected:
  StorageHostTest() {
    request_.set_version(kProtocolVersionMax);
    request_.set_cluster("c");
    request_.set_group(2);
    request_.set_number(1);
  }

  bool Write(std::string answer, bool is_last) override {
    EXPECT_TRUE(answer_.ParseFromString(answer));
    EXPECT_EQ(answer_.is_last(), is_last);
    return true;
  }

  // The code of the answer to these bytes; 0: success.
  int Send(const std::string& bytes) {
    storage_.asked.clear();
    peer_->Serve(bytes, *this);
    EXPECT_TRUE(answer_.is_last());
    return static_cast<int>(answer_.error().code());
  }
  int Send() {
    request_.set_number(request_.number() + 1);
    return Send(request_.SerializeAsString());
  }
  static int NumberOf(ErrorCode code) { return static_cast<int>(code); }

  FakeStorage storage_;
  MemoryTracker memory_{"test", 0};
  StorageHost host_{storage_,
                    {.name = {.cluster = "c", .group = 2}, .term = 7, .memory = &memory_}};
  const std::unique_ptr<StoragePeer> peer_ = host_.Admit();
  messages::Request request_;
  messages::Answer answer_;
};

TEST_F(StorageHostTest, ServersAgreeOnTheHighestCommonVersion) {
  request_.mutable_greeting()->set_version_min(1);
  request_.mutable_greeting()->set_version_max(1000);
  EXPECT_EQ(Send(), 0);
  EXPECT_EQ(answer_.welcome().version(), kProtocolVersionMax);
  request_.mutable_greeting()->set_version_min(kProtocolVersionMax + 1);
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kFeatureNotSupported));
  request_.mutable_greeting()->set_version_min(0);
  request_.mutable_greeting()->set_version_max(0);
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kFeatureNotSupported));
}

TEST_F(StorageHostTest, OtherVersionsGroupsAndTermsAreRefused) {
  request_.mutable_allocate_oids()->set_count(1);
  EXPECT_EQ(Send(), 0);
  request_.set_version(kProtocolVersionMin - 1);
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kFeatureNotSupported));
  request_.set_version(kProtocolVersionMax);
  request_.set_group(3);
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kStorageUnavailable));
  request_.set_group(2);
  request_.set_cluster("d");
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kStorageUnavailable));
  request_.set_cluster("c");
  request_.set_transaction(5);
  request_.set_term(6);
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kSerializationFailure));
  EXPECT_EQ(storage_.asked, "");
}

TEST_F(StorageHostTest, UnknownCallsAndFieldsAreRefused) {
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kFeatureNotSupported));
  request_.mutable_allocate_oids()->set_count(1);
  // Field 1000, a number.
  EXPECT_EQ(Send(request_.SerializeAsString() + "\xc0\x3e\x01"),
            NumberOf(ErrorCode::kFeatureNotSupported));
  EXPECT_EQ(Send("no request"), NumberOf(ErrorCode::kDataCorrupted));
  EXPECT_EQ(storage_.asked, "");
}

TEST_F(StorageHostTest, CallsOfATransactionNeedOne) {
  request_.mutable_commit();
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kDataCorrupted));
  request_.set_transaction(5);
  request_.set_term(7);
  EXPECT_EQ(Send(), NumberOf(ErrorCode::kSerializationFailure));
  EXPECT_EQ(storage_.asked, "");
}

TEST_F(StorageHostTest, OnlyAPeerThatIsBehindIsToldOfTheCatalog) {
  request_.mutable_list_prepared();
  request_.set_catalog_version(storage_.catalog_version);
  EXPECT_EQ(Send(), 0);
  EXPECT_FALSE(answer_.has_catalog_behind());
  request_.set_catalog_version(storage_.catalog_version - 1);
  EXPECT_EQ(Send(), 0);
  EXPECT_EQ(answer_.catalog_behind().catalog_version(), storage_.catalog_version);
}

TEST_F(StorageHostTest, WhatIsReleasedTwiceIsPassedOver) {
  request_.mutable_snapshot();
  EXPECT_EQ(Send(), 0);
  const uint64_t number = request_.number();
  EXPECT_EQ(storage_.lease_count, 1);
  request_.mutable_release()->add_requests(number);
  request_.mutable_release()->add_transactions(77);
  EXPECT_EQ(Send(), 0);
  EXPECT_EQ(Send(), 0);
  EXPECT_EQ(storage_.lease_count, 0);
  EXPECT_TRUE(storage_.aborted.empty());
}

}  // namespace
}  // namespace helios::hidb
