#include "common/sys/internal/client_certificates.h"

#include <openssl/err.h>
#include <openssl/x509.h>

namespace helios::sys::internal {
namespace {

Status UnusablePem(std::string_view what, const std::string& file) {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return Error(ErrorCode::kConfigFileError)
      .Message("could not load {} \"{}\": {}", what, file,
               reason == nullptr ? "it is missing or holds none" : reason);
}

std::string DistinguishedName(const X509_NAME* name) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> memory(BIO_new(BIO_s_mem()), BIO_free);
  if (memory == nullptr || X509_NAME_print_ex(memory.get(), name, 0, XN_FLAG_RFC2253) <= 0) {
    return {};
  }
  char* text = nullptr;
  const auto length = BIO_get_mem_data(memory.get(), &text);
  return {text, static_cast<size_t>(length)};
}

// With its whole length: a zero byte in it must not make it another name.
std::string OnlyCommonName(const X509_NAME* name) {
  const int index = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
  if (index < 0 || X509_NAME_get_index_by_NID(name, NID_commonName, index) >= 0) return {};
  unsigned char* utf8 = nullptr;
  const int length =
      ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, index)));
  if (length < 0) return {};
  std::string text(reinterpret_cast<const char*>(utf8), static_cast<size_t>(length));
  OPENSSL_free(utf8);
  return text;
}

}  // namespace

Status AskForClientCertificates(SSL_CTX* context, const std::string& authorities_file,
                                const std::string& revocation_file) {
  // A store of its own: the context's would also complete the server's chain.
  X509_STORE* const store = X509_STORE_new();
  HELIOS_CHECK(store != nullptr);
  SSL_CTX_set0_verify_cert_store(context, store);
  STACK_OF(X509_NAME)* const names = SSL_load_client_CA_file(authorities_file.c_str());
  SSL_CTX_set_client_CA_list(context, names);
  if (names == nullptr || X509_STORE_load_file(store, authorities_file.c_str()) != 1) {
    return UnusablePem("authorities", authorities_file);
  }
  if (!revocation_file.empty()) {
    X509_LOOKUP* const lookup = X509_STORE_add_lookup(store, X509_LOOKUP_file());
    if (X509_load_crl_file(lookup, revocation_file.c_str(), X509_FILETYPE_PEM) <= 0) {
      return UnusablePem("revocation lists", revocation_file);
    }
    X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
  }
  // The verdict is kept for the login, which can then be refused by name and with a reason.
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 1; });
  return Status::Ok();
}

std::shared_ptr<const ClientCertificate> ReadClientCertificate(const SSL* ssl) {
  const X509* const certificate = SSL_get0_peer_certificate(ssl);
  if (certificate == nullptr || SSL_is_server(ssl) == 0) return nullptr;
  auto client = std::make_shared<ClientCertificate>();
  if (const auto verdict = SSL_get_verify_result(ssl); verdict != X509_V_OK) {
    client->problem = X509_verify_cert_error_string(verdict);
    return client;
  }
  client->common_name = OnlyCommonName(X509_get_subject_name(certificate));
  client->subject = DistinguishedName(X509_get_subject_name(certificate));
  client->issuer = DistinguishedName(X509_get_issuer_name(certificate));
  return client;
}

}  // namespace helios::sys::internal
