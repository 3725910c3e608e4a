// Encrypted streams read ahead. net_test.cc has handshakes and certificates.
#include "common/sys/tls.h"

#include <gtest/gtest.h>

#include "common/sys/clock.h"
#include "common/sys/thread.h"

namespace helios::sys {
namespace {

int64_t InAWhile() { return SystemClock().MonotonicMicros() + 20 * kMicrosPerSecond; }
// A deadline that has passed, as that of a connection that is about to be parked.
constexpr int64_t kLongAgo = 1;

class TlsStreamTest : public testing::Test {
 protected:
  void SetUp() override {
    const Thread other("client", [this] {
      client_ = context_->Connect(sockets_.second.fd(), InAWhile()).value();
    });
    server_ = context_->Accept(sockets_.first.fd(), InAWhile()).value();
  }
  // What the client sends for these texts, taken off the wire.
  std::string RecordsOf(std::initializer_list<std::string_view> texts) {
    for (const std::string_view text : texts) EXPECT_TRUE(client_->Write(text, InAWhile()).ok());
    std::string records(4096, '\0');
    records.resize(
        PlainStream(server_->fd()).Read(records.data(), records.size(), InAWhile())->byte_count);
    return records;
  }
  void Deliver(std::string_view bytes) {
    ASSERT_TRUE(PlainStream(client_->fd()).Write(bytes, InAWhile()).ok());
  }
  std::string ReadText() {
    std::string text(4096, '\0');
    text.resize(server_->Read(text.data(), text.size(), InAWhile())->byte_count);
    return text;
  }
  ReadOutcome OutcomeOfRead(int64_t deadline_us) {
    char byte;
    return server_->Read(&byte, 1, deadline_us)->outcome;
  }

  const std::unique_ptr<TlsContext> context_ = TlsContext::CreateForSecret("secret");
  std::pair<Socket, Socket> sockets_ = SocketPair();
  std::unique_ptr<Stream> server_, client_;
};

TEST_F(TlsStreamTest, ARecordThatWasReadAheadCountsAsBuffered) {
  Deliver(RecordsOf({"one", "two"}));
  EXPECT_EQ(ReadText(), "one");
  EXPECT_FALSE(sockets_.first.HasInput());
  EXPECT_TRUE(server_->HasBufferedBytes());
  EXPECT_EQ(ReadText(), "two");
  EXPECT_FALSE(server_->HasBufferedBytes());
}

TEST_F(TlsStreamTest, APartOfARecordOutlastsSilenceWhereverItIsCut) {
  // Header, "two", its type and the tag.
  constexpr size_t kRecordBytes = 5 + 3 + 1 + 16;
  for (size_t missing = 1; missing <= kRecordBytes; ++missing) {
    const std::string records = RecordsOf({"one", "two"});
    ASSERT_EQ(records.size(), 2 * kRecordBytes);
    Deliver(std::string_view(records).substr(0, records.size() - missing));
    EXPECT_EQ(ReadText(), "one");
    EXPECT_FALSE(server_->HasBufferedBytes());
    EXPECT_EQ(OutcomeOfRead(kLongAgo), ReadOutcome::kTimeout);
    EXPECT_FALSE(server_->HasBufferedBytes());
    Deliver(std::string_view(records).substr(records.size() - missing));
    EXPECT_EQ(ReadText(), "two");
  }
}

TEST_F(TlsStreamTest, AReadIsWokenAlsoWhereItMayBeLate) {
  WakeEvent wake;
  server_->SetWakeEvent(&wake);
  server_->SetMayBeLate(true);
  wake.Signal();
  EXPECT_EQ(OutcomeOfRead(InAWhile()), ReadOutcome::kWoken);
  wake.Clear();
  ASSERT_TRUE(client_->Write("after", InAWhile()).ok());
  EXPECT_EQ(ReadText(), "after");
}

TEST_F(TlsStreamTest, MoreThanTheSocketHoldsArrivesWhole) {
  std::string sent(3 << 20, '\0');
  for (size_t i = 0; i < sent.size(); ++i) sent[i] = static_cast<char>(i % 251);
  const Thread writer("writer", [&] {
    EXPECT_TRUE(client_->Write(sent, InAWhile()).ok());
    client_->CloseWrite();
    sockets_.second.Shutdown();
  });
  std::string got;
  for (std::string piece = ReadText(); !piece.empty(); piece = ReadText()) got += piece;
  EXPECT_TRUE(got == sent);
  EXPECT_EQ(OutcomeOfRead(InAWhile()), ReadOutcome::kEnd);
}

TEST_F(TlsStreamTest, APeerThatIsGoneEndsReadsAndFailsWrites) {
  sockets_.second.Close();
  EXPECT_EQ(OutcomeOfRead(InAWhile()), ReadOutcome::kEnd);
  EXPECT_TRUE(server_->Write("anybody?", InAWhile()).Is(ErrorCode::kConnectionFailure));
}

TEST_F(TlsStreamTest, TellsWhatWasAgreedOn) {
  const Encryption encryption = EncryptionOf(*server_);
  EXPECT_EQ(encryption.version, "TLSv1.3");
  EXPECT_EQ(encryption.cipher, "TLS_AES_128_GCM_SHA256");
  EXPECT_EQ(encryption.key_bits, 128);
  EXPECT_EQ(EncryptionOf(PlainStream(server_->fd())).version, "");
}

}  // namespace
}  // namespace helios::sys
