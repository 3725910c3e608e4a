#include "common/rpc/internal/libfabric.h"

#include <rdma/fi_errno.h>

#include <cstring>
#include <string>

#include "common/base/check.h"
#include "common/sys/shared_library.h"

namespace helios::rpc::internal {
namespace {

constexpr uint32_t kInterfaceVersion = FI_VERSION(1, 17);
constexpr size_t kCompletionCount = 16;

// All other calls go through tables in the objects that these return.
struct Functions {
  decltype(fi_getinfo)* getinfo = nullptr;
  decltype(fi_freeinfo)* freeinfo = nullptr;
  decltype(fi_dupinfo)* dupinfo = nullptr;
  decltype(fi_fabric)* fabric = nullptr;
  decltype(fi_strerror)* strerror = nullptr;
};

Result<Functions> LoadFunctions() {
  HELIOS_TRY(const auto library, sys::SharedLibrary::Load("libfabric.so.1"));
  Functions found;
  if (!library.Find("fi_getinfo", &found.getinfo) ||
      !library.Find("fi_freeinfo", &found.freeinfo) ||
      !library.Find("fi_dupinfo", &found.dupinfo) || !library.Find("fi_fabric", &found.fabric) ||
      !library.Find("fi_strerror", &found.strerror)) {
    return Error(ErrorCode::kUndefinedFile).Message("libfabric.so.1 lacks a function");
  }
  // The first question starts all providers. No connection should wait for that.
  sys::KeepSignalHandlers([&] {
    fi_info* providers = nullptr;
    found.getinfo(kInterfaceVersion, nullptr, nullptr, FI_PROV_ATTR_ONLY, nullptr, &providers);
    found.freeinfo(providers);
  });
  return found;
}

const Result<Functions>& Library() {
  static const Result<Functions> kFunctions = LoadFunctions();
  return kFunctions;
}

}  // namespace

Status LoadLibfabric() { return Library().ok() ? Status::Ok() : Library().status(); }

Status CheckCall(std::string_view call, int64_t result) {
  if (result >= 0) return Status::Ok();
  return Error(ErrorCode::kConnectionFailure)
      .Message("{}: {}", call, Library()->strerror(static_cast<int>(-result)));
}

void FreeInfo::operator()(fi_info* info) const { Library()->freeinfo(info); }

Info MakeHints(Provider provider, fi_ep_type type, uint64_t capabilities) {
  Info hints(Library()->dupinfo(nullptr));
  HELIOS_CHECK(hints != nullptr);
  // The library frees the name.
  hints->fabric_attr->prov_name = strdup(std::string(ProviderName(provider)).c_str());
  HELIOS_CHECK(hints->fabric_attr->prov_name != nullptr);
  hints->ep_attr->type = type;
  hints->caps = capabilities;
  hints->domain_attr->threading = FI_THREAD_DOMAIN;
  return hints;
}

Result<Info> FindProvider(const fi_info& hints, const char* node, const char* service,
                          uint64_t flags) {
  fi_info* found = nullptr;
  const int result = Library()->getinfo(kInterfaceVersion, node, service, flags, &hints, &found);
  if (result == -FI_ENODATA) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("libfabric finds no device for {}", hints.fabric_attr->prov_name);
  }
  HELIOS_TRY(CheckCall("fi_getinfo", result));
  return Info(found);
}

Status OpenFabric(const fi_info& info, Owned<fid_fabric>* fabric) {
  return OpenObject("fi_fabric", fabric, [&](fid_fabric** out) {
    return Library()->fabric(info.fabric_attr, out, nullptr);
  });
}

Status Endpoint::Open(fi_info* info, fi_wait_obj wait) {
  HELIOS_TRY(OpenObject("fi_domain", &domain, [&](fid_domain** out) {
    return fi_domain(fabric.get(), info, out, nullptr);
  }));
  fi_cq_attr queue{.size = kCompletionCount, .format = FI_CQ_FORMAT_MSG, .wait_obj = wait};
  HELIOS_TRY(OpenObject("fi_cq_open", &completions, [&](fid_cq** out) {
    return fi_cq_open(domain.get(), &queue, out, nullptr);
  }));
  HELIOS_TRY(OpenObject("fi_endpoint", &ep, [&](fid_ep** out) {
    int result = 0;
    // The provider shm would catch SIGSEGV and SIGTERM.
    sys::KeepSignalHandlers([&] { result = fi_endpoint(domain.get(), info, out, nullptr); });
    return result;
  }));
  return CheckCall("fi_ep_bind", fi_ep_bind(ep.get(), &completions->fid, FI_TRANSMIT | FI_RECV));
}

Status Endpoint::AddBuffer(size_t byte_count, uint64_t access) {
  buffer = std::make_unique_for_overwrite<char[]>(byte_count);
  return OpenObject("fi_mr_reg", &region, [&](fid_mr** out) {
    return fi_mr_reg(domain.get(), buffer.get(), byte_count, access, /*offset=*/0,
                     /*requested_key=*/0, /*flags=*/0, out, nullptr);
  });
}

Result<bool> Endpoint::Poll(fi_cq_msg_entry* completion) const {
  const ssize_t count = fi_cq_read(completions.get(), completion, 1);
  if (count == -FI_EAGAIN) return false;
  if (count == -FI_EAVAIL) {
    fi_cq_err_entry error = {};
    fi_cq_readerr(completions.get(), &error, 0);
    // Providers differ in the sign.
    HELIOS_TRY(CheckCall("a transfer", error.err > 0 ? -error.err : error.err));
  }
  HELIOS_TRY(CheckCall("fi_cq_read", count));
  return count > 0;
}

}  // namespace helios::rpc::internal
