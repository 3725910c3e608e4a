#include "server/tls_files.h"

#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"

namespace helios::server {

namespace {

Status Describe(const Status& problem, std::string_view setting) {
  Status status = problem;
  ErrorInfo& info = status.mutable_info();
  info.message = fmt::format("{}: {}", setting, info.message);
  if (problem.Is(ErrorCode::kInsufficientPrivilege)) {
    info.hint = fmt::format("User {}, as whom the server runs, must be able to read the file.",
                            sys::ProcessUser());
  }
  return status;
}

}  // namespace

Result<std::unique_ptr<sys::TlsContext>> OpenTls(const ServerConfig& config,
                                                 std::vector<std::string> alpn_protocols) {
  if (config.tls == TlsSetting::kOff) return std::unique_ptr<sys::TlsContext>();
  sys::TlsContext::Options options{.certificate_file = config.tls_cert_file,
                                   .key_file = config.tls_key_file,
                                   .alpn_protocols = std::move(alpn_protocols),
                                   .client_authorities_file = config.logins.client_authorities_file,
                                   .revocation_file = config.logins.revocation_file};
  if (options.certificate_file.empty()) {
    options.certificate_file = config.data_dir + "/server.crt";
    options.key_file = config.data_dir + "/server.key";
    // The key is written last: with it there, both are.
    if (!sys::PathExists(options.key_file)) {
      HELIOS_TRY(const auto pair, sys::MakeSelfSignedCertificate(sys::HostName()));
      HELIOS_TRY(sys::WriteFileAtomically(options.certificate_file, pair.certificate_pem));
      HELIOS_TRY(sys::WriteFileAtomically(options.key_file, pair.key_pem));
      sys::Log(sys::LogLevel::kInfo, "made a self-signed certificate",
               {{"certificate", options.certificate_file}});
    }
  }
  for (const auto& [file, name] : {std::pair(options.certificate_file, "tls.cert_file"),
                                   std::pair(options.key_file, "tls.key_file")}) {
    auto text = sys::ReadFile(file);
    if (!text.ok()) return Describe(text.status(), name);
  }
  HELIOS_TRY(sys::CheckFileIsPrivate(options.key_file));
  auto context = sys::TlsContext::Create(options);
  if (!context.ok()) {
    Status status = std::move(context).status();
    status.mutable_info().hint =
        "The files are PEM, and the key is that of the first certificate in its file.";
    return status;
  }
  return context;
}

}  // namespace helios::server
