#include "protocol/common/open_stream.h"

#include <utility>

namespace helios::protocol {

std::unique_ptr<sys::Stream> OpenStream(int fd, const sys::TlsContext* tls, int64_t deadline_us) {
  constexpr char kTlsHandshakeByte = 0x16;
  auto plain = std::make_unique<sys::PlainStream>(fd);
  char first = 0;
  const auto peeked = plain->Peek(&first, 1, deadline_us);
  if (!peeked.ok() || peeked->outcome != sys::ReadOutcome::kBytes) return nullptr;
  if (first != kTlsHandshakeByte) return plain;
  if (tls == nullptr) return nullptr;
  auto encrypted = tls->Accept(fd, deadline_us);
  if (!encrypted.ok()) return nullptr;
  return std::move(encrypted).value();
}

}  // namespace helios::protocol
