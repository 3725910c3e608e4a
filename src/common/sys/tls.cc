#include "common/sys/tls.h"

#include <openssl/err.h>
#include <openssl/objects.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "common/base/codec.h"
#include "common/sys/internal/client_certificates.h"
#include "common/sys/internal/poll_wait.h"
#include "common/sys/randomness.h"
#include "common/sys/tls_accept.h"

namespace helios::sys {
namespace {

using internal::Direction;
using internal::PollFor;
using internal::PollOutcome;

template <auto kFree>
struct Deleter {
  template <typename T>
  void operator()(T* object) const {
    kFree(object);
  }
};
using SslPtr = std::unique_ptr<SSL, Deleter<SSL_free>>;
using SslContextPtr = std::unique_ptr<SSL_CTX, Deleter<SSL_CTX_free>>;
using KeyPtr = std::unique_ptr<EVP_PKEY, Deleter<EVP_PKEY_free>>;
using CertificatePtr = std::unique_ptr<X509, Deleter<X509_free>>;
using BioPtr = std::unique_ptr<BIO, Deleter<BIO_free>>;
using ExtensionPtr = std::unique_ptr<X509_EXTENSION, Deleter<X509_EXTENSION_free>>;

// What OpenSSL says of its oldest error; forgets the others.
std::string TakeSslError() {
  const unsigned long code = ERR_get_error();
  ERR_clear_error();
  if (code == 0) return "unknown error";
  char text[256];
  ERR_error_string_n(code, text, sizeof(text));
  const char* reason = ERR_reason_error_string(code);
  return reason != nullptr ? reason : text;
}

}  // namespace

struct TlsContext::Impl {
  SslContextPtr context;
  std::string end_point;
  std::string alpn;  // Each name behind its length.
  std::string key;   // Made of the secret that both sides know; else empty.

  static std::shared_ptr<const Impl> Of(const TlsContext& context) { return context.Current(); }
};

namespace {

// Looking costs a fraction of clearing, and there is hardly ever anything.
void ForgetSslErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

// OpenSSL never touches the socket. By itself it would take three calls and a poll for each record:
// one that finds nothing, one for the header and one for the rest. Here one call waits and brings
// all that has come, and OpenSSL reads from that.
class TlsStream final : public Stream {
 public:
  // Requires: `bio` is of BioMethod().
  TlsStream(int fd, SslPtr ssl, BioPtr bio, std::shared_ptr<const TlsContext::Impl> context)
      : socket_(fd), context_(std::move(context)), ssl_(std::move(ssl)) {
    BIO* const both_ways = bio.release();  // `ssl_` owns it now.
    BIO_set_data(both_ways, this);
    BIO_set_init(both_ways, 1);
    SSL_set_bio(ssl_.get(), both_ways, both_ways);
  }

  static const BIO_METHOD* BioMethod() {
    static const BIO_METHOD* const method = [] {
      BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "stream");
      HELIOS_CHECK(made != nullptr);
      BIO_meth_set_read_ex(made, GiveInput);
      BIO_meth_set_write_ex(made, TakeOutput);
      BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) -> long {
        return command == BIO_CTRL_FLUSH ? 1 : 0;
      });
      return made;
    }();
    return method;
  }

  Status Handshake(int64_t deadline_us) {
    while (true) {
      ForgetSslErrors();
      const int code = SSL_do_handshake(ssl_.get());
      if (code == 1) {
        client_ = internal::ReadClientCertificate(ssl_.get());
        return Status::Ok();
      }
      HELIOS_TRY(const ReadOutcome outcome, WaitFor(code, -1, deadline_us));
      if (outcome == ReadOutcome::kTimeout) return ConnectionError("shake hands with", ETIMEDOUT);
      if (outcome == ReadOutcome::kEnd) return ConnectionError("shake hands with", ECONNRESET);
    }
  }

  Status HandshakeAs(const AcceptOptions& options, int64_t deadline_us) {
    std::string alpn = static_cast<char>(options.alpn_protocol.size()) + options.alpn_protocol;
    SSL_set_app_data(ssl_.get(), &alpn);
    if (options.carrier != nullptr) {
      SSL_set_max_proto_version(ssl_.get(), TLS1_2_VERSION);
      below_ = options.carrier;
    }
    Status status = Handshake(deadline_us);
    below_ = &socket_;
    SSL_set_app_data(ssl_.get(), nullptr);
    return status;
  }

  // A peer that closes without a goodbye has ended too: the protocols above see whether something
  // is missing.
  Result<ReadResult> Read(char* to, size_t byte_count_max, int64_t deadline_us) override {
    while (true) {
      ReadOutcome outcome;
      if (begin_ == end_ && SSL_pending(ssl_.get()) == 0 && SSL_get_shutdown(ssl_.get()) == 0) {
        HELIOS_TRY(outcome, Receive(/*may_wake=*/true, deadline_us));
      } else {
        ForgetSslErrors();
        size_t received = 0;
        const int code = SSL_read_ex(ssl_.get(), to, byte_count_max, &received);
        if (code == 1) return ReadResult{ReadOutcome::kBytes, received};
        HELIOS_TRY(outcome, WaitFor(code, wake_fd_, deadline_us));
      }
      // A deadline of 0 only asks whether something has come.
      if (outcome == ReadOutcome::kTimeout && deadline_us != 0) ReleaseBuffers();
      if (outcome != ReadOutcome::kBytes) return ReadResult{outcome};
    }
  }

  Result<size_t> WriteSome(std::string_view bytes) override {
    if (bytes.empty()) return size_t{0};
    ForgetSslErrors();
    size_t sent = 0;
    const int code = SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &sent);
    if (code == 1) return sent;
    // Whether there is room by now, the next call finds out.
    HELIOS_TRY(const ReadOutcome outcome, WaitFor(code, -1, 0));
    if (outcome == ReadOutcome::kEnd) return ConnectionError("send data to", ECONNRESET);
    return size_t{0};
  }

  Status Write(std::string_view bytes, int64_t deadline_us) override {
    while (!bytes.empty()) {
      ForgetSslErrors();
      size_t sent = 0;
      const int code = SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &sent);
      if (code == 1) {
        bytes.remove_prefix(sent);
        continue;
      }
      HELIOS_TRY(const ReadOutcome outcome, WaitFor(code, -1, NextLook(deadline_us)));
      if (outcome == ReadOutcome::kEnd) return ConnectionError("send data to", ECONNRESET);
      if (outcome == ReadOutcome::kTimeout && MustGiveUp(deadline_us)) {
        return ConnectionError("send data to", ETIMEDOUT);
      }
    }
    return Status::Ok();
  }

  // A record that has come in part does not count: a read would wait for the rest, which shows at
  // the socket. OpenSSL takes one record at a time, so what it leaves begins with a header.
  bool HasBufferedBytes() const override {
    if (SSL_pending(ssl_.get()) > 0) return true;
    if (end_ - begin_ < SSL3_RT_HEADER_LENGTH) return false;
    const char* const body = input_.get() + begin_ + SSL3_RT_HEADER_LENGTH;
    return input_.get() + end_ - body >= LoadBigEndian<uint16_t>(body - sizeof(uint16_t));
  }
  void CloseWrite() override {
    ERR_clear_error();
    SSL_shutdown(ssl_.get());
    ERR_clear_error();
  }
  int fd() const override { return socket_.fd(); }
  bool is_encrypted() const override { return true; }
  std::string_view alpn() const {
    const unsigned char* name = nullptr;
    unsigned int length = 0;
    SSL_get0_alpn_selected(ssl_.get(), &name, &length);
    return {reinterpret_cast<const char*>(name), length};
  }
  Encryption encryption() const {
    const SSL_CIPHER* const cipher = SSL_get_current_cipher(ssl_.get());
    return {.version = SSL_get_version(ssl_.get()),
            .cipher = SSL_CIPHER_get_name(cipher),
            .key_bits = SSL_CIPHER_get_bits(cipher, nullptr),
            .client = client_};
  }
  std::string_view end_point() const { return context_->end_point; }

 private:
  // Room for the longest record.
  static constexpr size_t kInputBytes = SSL3_RT_MAX_PACKET_SIZE;

  static int GiveInput(BIO* bio, char* to, size_t byte_count_max, size_t* byte_count) {
    auto& self = *static_cast<TlsStream*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    *byte_count = std::min(byte_count_max, self.end_ - self.begin_);
    if (*byte_count == 0) {
      BIO_set_retry_read(bio);
      return 0;
    }
    std::memcpy(to, self.input_.get() + self.begin_, *byte_count);
    self.begin_ += *byte_count;
    return 1;
  }

  static int TakeOutput(BIO* bio, const char* bytes, size_t byte_count, size_t* sent_bytes) {
    auto& self = *static_cast<TlsStream*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    const Result<size_t> sent = self.below_->WriteSome({bytes, byte_count});
    *sent_bytes = sent.ok() ? *sent : 0;
    if (!sent.ok()) {
      self.send_error_ = sent.status();
    } else if (*sent == 0) {
      BIO_set_retry_write(bio);
    }
    return *sent_bytes > 0 ? 1 : 0;
  }

  // Waits for more input. Requires: OpenSSL has taken all that there was.
  Result<ReadOutcome> Receive(bool may_wake, int64_t deadline_us) {
    HELIOS_CHECK(begin_ == end_);
    if (input_ == nullptr) input_ = std::make_unique_for_overwrite<char[]>(kInputBytes);
    socket_.WaitLike(*this);
    if (!may_wake) socket_.SetWakeEvent(nullptr);
    HELIOS_TRY(const ReadResult read, below_->Read(input_.get(), kInputBytes, deadline_us));
    begin_ = 0;
    end_ = read.byte_count;
    return read.outcome;
  }

  // After a call that returned `code`: waits for what OpenSSL needs. kBytes: it may be called
  // again.
  Result<ReadOutcome> WaitFor(int code, int wake_fd, int64_t deadline_us) {
    switch (SSL_get_error(ssl_.get(), code)) {
      case SSL_ERROR_WANT_READ:
        if (begin_ != end_) return ReadOutcome::kBytes;
        return Receive(/*may_wake=*/wake_fd >= 0, deadline_us);
      case SSL_ERROR_WANT_WRITE: {
        const PollOutcome outcome = PollFor(fd(), Direction::kWrite, wake_fd, deadline_us);
        if (outcome == PollOutcome::kReady) return ReadOutcome::kBytes;
        return outcome == PollOutcome::kWoken ? ReadOutcome::kWoken : ReadOutcome::kTimeout;
      }
      case SSL_ERROR_ZERO_RETURN:
        return ReadOutcome::kEnd;
      case SSL_ERROR_SYSCALL:
        return send_error_.ok() ? ConnectionError("exchange data with", ECONNRESET) : send_error_;
      default:
        return Error(ErrorCode::kConnectionFailure).Message("TLS failed: {}", TakeSslError());
    }
  }

  // A connection that has fallen silent gives back some 50 KB.
  void ReleaseBuffers() {
    if (begin_ != end_) return;
    input_.reset();
    begin_ = end_ = 0;
    // Between records only: before 3.0.14, OpenSSL would free a record that has come in part.
    const bool awaits_header = std::string_view(SSL_rstate_string(ssl_.get())) == "RH";
    if (awaits_header && SSL_has_pending(ssl_.get()) == 0) SSL_free_buffers(ssl_.get());
  }

  PlainStream socket_;
  Stream* below_ = &socket_;       // Another one only during a handshake that has a carrier.
  std::unique_ptr<char[]> input_;  // Encrypted. OpenSSL has not seen what is in [begin_, end_).
  size_t begin_ = 0;
  size_t end_ = 0;
  Status send_error_;
  std::shared_ptr<const ClientCertificate> client_;
  const std::shared_ptr<const TlsContext::Impl> context_;  // Its callbacks serve `ssl_`.
  SslPtr ssl_;
};

std::string EndPointHash(X509* certificate) {
  int digest_nid = NID_undef;
  if (X509_get_signature_info(certificate, &digest_nid, nullptr, nullptr, nullptr) != 1) return "";
  // RFC 5929: MD5 and SHA-1 are replaced by SHA-256.
  if (digest_nid == NID_md5 || digest_nid == NID_sha1) digest_nid = NID_sha256;
  const EVP_MD* digest = EVP_get_digestbynid(digest_nid);
  if (digest == nullptr) return "";
  unsigned char hash[EVP_MAX_MD_SIZE];
  unsigned int hash_bytes = 0;
  if (X509_digest(certificate, digest, hash, &hash_bytes) != 1) return "";
  return std::string(reinterpret_cast<char*>(hash), hash_bytes);
}

Result<std::string> BioText(BIO* bio) {
  char* text = nullptr;
  const long length = BIO_get_mem_data(bio, &text);
  if (length <= 0) return Error(ErrorCode::kInternal).Message("could not write PEM");
  return std::string(text, static_cast<size_t>(length));
}

bool AddExtension(X509* certificate, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, certificate, certificate, nullptr, nullptr, 0);
  const ExtensionPtr extension(X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str()));
  return extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1;
}

constexpr std::string_view kKeyName = "heliosdb";

unsigned int GiveKey(SSL* ssl, unsigned char* key, unsigned int key_bytes_max) {
  const auto& ours = *static_cast<const std::string*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
  if (ours.size() > key_bytes_max) return 0;
  std::ranges::copy(ours, key);
  return static_cast<unsigned int>(ours.size());
}

unsigned int GiveKeyAsClient(SSL* ssl, const char*, char* name, unsigned int name_bytes_max,
                             unsigned char* key, unsigned int key_bytes_max) {
  if (kKeyName.size() >= name_bytes_max) return 0;
  std::memcpy(name, kKeyName.data(), kKeyName.size());
  name[kKeyName.size()] = '\0';
  return GiveKey(ssl, key, key_bytes_max);
}

unsigned int GiveKeyAsServer(SSL* ssl, const char* name, unsigned char* key,
                             unsigned int key_bytes_max) {
  return name == kKeyName ? GiveKey(ssl, key, key_bytes_max) : 0;
}

int SelectAlpn(SSL* ssl, const unsigned char** out, unsigned char* out_bytes,
               const unsigned char* in, unsigned int in_bytes, void* argument) {
  const void* const of_handshake = SSL_get_app_data(ssl);
  const auto& ours =
      *static_cast<const std::string*>(of_handshake != nullptr ? of_handshake : argument);
  unsigned char* chosen = nullptr;
  const int code =
      SSL_select_next_proto(&chosen, out_bytes, reinterpret_cast<const unsigned char*>(ours.data()),
                            static_cast<unsigned int>(ours.size()), in, in_bytes);
  if (code != OPENSSL_NPN_NEGOTIATED) return SSL_TLSEXT_ERR_ALERT_FATAL;
  *out = chosen;
  return SSL_TLSEXT_ERR_OK;
}

// Before its handshake.
Result<std::unique_ptr<TlsStream>> NewTlsStream(int fd, bool is_client,
                                                std::shared_ptr<const TlsContext::Impl> impl) {
  SslPtr ssl(SSL_new(impl->context.get()));
  BioPtr bio(BIO_new(TlsStream::BioMethod()));
  if (ssl == nullptr || bio == nullptr) {
    return Error(ErrorCode::kOutOfMemory).Message("out of memory");
  }
  is_client ? SSL_set_connect_state(ssl.get()) : SSL_set_accept_state(ssl.get());
  return std::make_unique<TlsStream>(fd, std::move(ssl), std::move(bio), std::move(impl));
}

}  // namespace

TlsContext::TlsContext(std::shared_ptr<const Impl> impl) : impl_(std::move(impl)) {}
TlsContext::~TlsContext() = default;

std::shared_ptr<const TlsContext::Impl> TlsContext::Current() const {
  const std::lock_guard lock(mutex_);
  return impl_;
}

void TlsContext::Replace(std::unique_ptr<TlsContext> other) {
  const std::lock_guard lock(mutex_);
  impl_ = other->Current();
}

Result<std::unique_ptr<TlsContext>> TlsContext::Create(const Options& options) {
  ERR_clear_error();
  auto impl = std::make_shared<Impl>();
  impl->context.reset(SSL_CTX_new(TLS_server_method()));
  SSL_CTX* context = impl->context.get();
  HELIOS_CHECK(context != nullptr);
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  // Sessions are not resumed: a ticket key would have to be shared and rotated to be safe.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION |
                                   SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  if (SSL_CTX_use_certificate_chain_file(context, options.certificate_file.c_str()) != 1) {
    return Error(ErrorCode::kConfigFileError)
        .Message("could not load certificate \"{}\": {}", options.certificate_file, TakeSslError());
  }
  if (SSL_CTX_use_PrivateKey_file(context, options.key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1) {
    return Error(ErrorCode::kConfigFileError)
        .Message("could not load private key \"{}\": {}", options.key_file, TakeSslError());
  }
  if (!options.client_authorities_file.empty()) {
    HELIOS_TRY(internal::AskForClientCertificates(context, options.client_authorities_file,
                                                  options.revocation_file));
  }
  impl->end_point = EndPointHash(SSL_CTX_get0_certificate(context));
  for (const std::string& name : options.alpn_protocols) {
    impl->alpn.push_back(static_cast<char>(name.size()));
    impl->alpn += name;
  }
  if (!impl->alpn.empty()) SSL_CTX_set_alpn_select_cb(context, SelectAlpn, &impl->alpn);
  return std::unique_ptr<TlsContext>(new TlsContext(std::move(impl)));
}

std::unique_ptr<TlsContext> TlsContext::CreateForSecret(std::string_view secret) {
  auto impl = std::make_shared<Impl>();
  impl->context.reset(SSL_CTX_new(TLS_method()));
  SSL_CTX* const context = impl->context.get();
  HELIOS_CHECK(context != nullptr);
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  // The hash that keys from outside go with.
  HELIOS_CHECK(SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256") == 1);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  impl->key.resize(SHA256_DIGEST_LENGTH);
  SHA256(reinterpret_cast<const unsigned char*>(secret.data()), secret.size(),
         reinterpret_cast<unsigned char*>(impl->key.data()));
  SSL_CTX_set_app_data(context, &impl->key);
  SSL_CTX_set_psk_client_callback(context, GiveKeyAsClient);
  SSL_CTX_set_psk_server_callback(context, GiveKeyAsServer);
  return std::unique_ptr<TlsContext>(new TlsContext(std::move(impl)));
}

Result<std::unique_ptr<Stream>> TlsContext::Accept(int fd, int64_t deadline_us) const {
  return Shake(fd, /*is_client=*/false, deadline_us);
}

Result<std::unique_ptr<Stream>> TlsContext::Connect(int fd, int64_t deadline_us) const {
  return Shake(fd, /*is_client=*/true, deadline_us);
}

Result<std::unique_ptr<Stream>> TlsContext::Shake(int fd, bool is_client,
                                                  int64_t deadline_us) const {
  HELIOS_TRY(auto stream, NewTlsStream(fd, is_client, Current()));
  HELIOS_TRY(stream->Handshake(deadline_us));
  return std::unique_ptr<Stream>(std::move(stream));
}

Result<std::unique_ptr<Stream>> AcceptTls(const TlsContext& context, int fd,
                                          const AcceptOptions& options, int64_t deadline_us) {
  HELIOS_TRY(auto stream, NewTlsStream(fd, /*is_client=*/false, TlsContext::Impl::Of(context)));
  HELIOS_TRY(stream->HandshakeAs(options, deadline_us));
  return std::unique_ptr<Stream>(std::move(stream));
}

std::string_view NegotiatedProtocol(const Stream& stream) {
  const auto* tls = dynamic_cast<const TlsStream*>(&stream);
  return tls == nullptr ? std::string_view() : tls->alpn();
}

std::string_view ServerEndPoint(const Stream& stream) {
  const auto* tls = dynamic_cast<const TlsStream*>(&stream);
  return tls == nullptr ? std::string_view() : tls->end_point();
}

Encryption EncryptionOf(const Stream& stream) {
  const auto* tls = dynamic_cast<const TlsStream*>(&stream);
  return tls == nullptr ? Encryption() : tls->encryption();
}

Result<SelfSignedCertificate> MakeSelfSignedCertificate(std::string_view host_name) {
  constexpr long kLifetimeSeconds = 10L * 365 * 24 * 3600;
  ERR_clear_error();
  const KeyPtr key(EVP_EC_gen("P-256"));
  const CertificatePtr certificate(X509_new());
  const auto failed = [] {
    return Error(ErrorCode::kInternal).Message("could not make a certificate: {}", TakeSslError());
  };
  if (key == nullptr || certificate == nullptr) return failed();
  X509* x509 = certificate.get();
  X509_set_version(x509, X509_VERSION_3);
  // 63 random bits: positive, and no two servers of one name share a number.
  ASN1_INTEGER_set_uint64(X509_get_serialNumber(x509), SecureRandom64() >> 1 | 1);
  // An hour back, for clients whose clock is behind.
  X509_gmtime_adj(X509_getm_notBefore(x509), -3600);
  X509_gmtime_adj(X509_getm_notAfter(x509), kLifetimeSeconds);
  X509_set_pubkey(x509, key.get());
  const std::string name(host_name.substr(0, 64));
  X509_NAME* subject = X509_get_subject_name(x509);
  X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_UTF8,
                             reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  X509_set_issuer_name(x509, subject);
  const std::string alternatives =
      (name == "localhost" ? "" : "DNS:" + name + ",") + "DNS:localhost,IP:127.0.0.1,IP:::1";
  // Clients in Rust refuse a server whose own certificate is that of an authority.
  if (!AddExtension(x509, NID_basic_constraints, "critical,CA:FALSE") ||
      !AddExtension(x509, NID_subject_alt_name, alternatives) ||
      X509_sign(x509, key.get(), EVP_sha256()) == 0) {
    return failed();
  }
  const BioPtr certificate_bio(BIO_new(BIO_s_mem()));
  const BioPtr key_bio(BIO_new(BIO_s_mem()));
  if (PEM_write_bio_X509(certificate_bio.get(), x509) != 1 ||
      PEM_write_bio_PrivateKey(key_bio.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) !=
          1) {
    return failed();
  }
  SelfSignedCertificate result;
  HELIOS_TRY(result.certificate_pem, BioText(certificate_bio.get()));
  HELIOS_TRY(result.key_pem, BioText(key_bio.get()));
  return result;
}

}  // namespace helios::sys
