#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/encryption.h"
#include "common/sys/stream.h"

namespace helios::sys {

struct SelfSignedCertificate {
  std::string certificate_pem;
  std::string key_pem;
};
// A P-256 key and a certificate for `host_name`, localhost and the loopback addresses, good for ten
// years from now.
Result<SelfSignedCertificate> MakeSelfSignedCertificate(std::string_view host_name);

// The server's side of TLS 1.2 and 1.3: certificate, key, what may be negotiated.
//
// Thread safety: all calls, from any thread.
class TlsContext {
 public:
  struct Options {
    std::string certificate_file;  // PEM, with the chain behind it.
    std::string key_file;
    std::vector<std::string> alpn_protocols;  // In order of preference.
    // PEM. With authorities, clients are asked for a certificate. One that is not trusted does not
    // end the handshake: Encryption::client tells.
    std::string client_authorities_file;
    std::string revocation_file;  // A list of each authority. Empty: nothing is revoked.
  };
  static Result<std::unique_ptr<TlsContext>> Create(const Options& options);
  // For servers that know one secret: TLS 1.3 in which both sides prove that they do, without
  // certificates. The context serves Accept and Connect.
  static std::unique_ptr<TlsContext> CreateForSecret(std::string_view secret);
  ~TlsContext();
  // Takes over what `other` has for handshakes to come; streams that are there keep theirs.
  void Replace(std::unique_ptr<TlsContext> other);

  // Shakes hands on a connected socket that outlives the stream. 08006 when the peer will not, or
  // the deadline comes.
  Result<std::unique_ptr<Stream>> Accept(int fd, int64_t deadline_us) const;
  // The other side of that. Requires: the context was made for a secret.
  Result<std::unique_ptr<Stream>> Connect(int fd, int64_t deadline_us) const;

  struct Impl;

 private:
  explicit TlsContext(std::shared_ptr<const Impl> impl);
  Result<std::unique_ptr<Stream>> Shake(int fd, bool is_client, int64_t deadline_us) const;
  std::shared_ptr<const Impl> Current() const;
  mutable std::mutex mutex_;
  std::shared_ptr<const Impl> impl_;  // Guarded by mutex_; shared with streams.
};

// The protocol that both sides agreed on by ALPN; empty when `stream` is not encrypted or none was.
std::string_view NegotiatedProtocol(const Stream& stream);
Encryption EncryptionOf(const Stream& stream);
// RFC 5929 tls-server-end-point: the hash of the certificate that `stream` began with; empty when
// its signature algorithm has no hash of its own (Ed25519), or the stream is not encrypted.
std::string_view ServerEndPoint(const Stream& stream);

}  // namespace helios::sys
