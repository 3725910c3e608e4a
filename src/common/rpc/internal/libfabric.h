// The library, which is loaded at run time, and owners for its objects.
#pragma once

#include <rdma/fabric.h>
#include <rdma/fi_domain.h>
#include <rdma/fi_endpoint.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "common/base/status.h"
#include "common/rpc/fabric.h"

namespace helios::rpc::internal {

// The first call in a process takes some tenths of a second. Thread safety: any thread.
Status LoadLibfabric();

// The rest requires that LoadLibfabric has succeeded.

// 08006 with the library's words, if the result of a call is negative.
Status CheckCall(std::string_view call, int64_t result);

struct CloseObject {
  template <typename Object>
  void operator()(Object* object) const {
    fi_close(&object->fid);
  }
};
template <typename Object>
using Owned = std::unique_ptr<Object, CloseObject>;

// Runs `open`, which takes an Object**, and gives what it has made to `owner`.
template <typename Object, typename Open>
Status OpenObject(std::string_view call, Owned<Object>* owner, Open open) {
  Object* object = nullptr;
  HELIOS_TRY(CheckCall(call, open(&object)));
  owner->reset(object);
  return Status::Ok();
}

struct FreeInfo {
  void operator()(fi_info* info) const;
};
using Info = std::unique_ptr<fi_info, FreeInfo>;

// Hints that name the provider. The caller adds what it needs.
Info MakeHints(Provider provider, fi_ep_type type, uint64_t capabilities);
// As fi_getinfo.
Result<Info> FindProvider(const fi_info& hints, const char* node, const char* service,
                          uint64_t flags);
Status OpenFabric(const fi_info& info, Owned<fid_fabric>* fabric);

// An endpoint with all that it needs. The members are closed from the last to the first, as the
// library demands. Nothing is shared with other bulk channels, so a failure hits only one.
struct Endpoint {
  // Opens domain, queue of completions and endpoint. Requires: the fabric is open.
  Status Open(fi_info* info, fi_wait_obj wait);
  // Allocates the buffer, and registers it with the domain.
  Status AddBuffer(size_t byte_count, uint64_t access);
  // Makes progress, and takes the next completion. False: there is none yet.
  Result<bool> Poll(fi_cq_msg_entry* completion) const;

  std::unique_ptr<char[]> buffer;
  Owned<fid_fabric> fabric;
  Owned<fid_eq> events;
  Owned<fid_domain> domain;
  Owned<fid_mr> region;
  Owned<fid_cq> completions;
  Owned<fid_av> peers;
  Owned<fid_ep> ep;
};

}  // namespace helios::rpc::internal
