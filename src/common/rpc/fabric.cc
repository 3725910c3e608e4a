#include "common/rpc/fabric.h"

#include <algorithm>
#include <array>

#include "common/rpc/internal/fabric_state.h"
#include "common/sys/shared_library.h"

namespace helios::rpc {
namespace {

constexpr std::array kProviders = {Provider::kShm, Provider::kVerbs, Provider::kTcp};
// Those that `make bench-fabric` has shown to be better than a socket.
constexpr auto kProvenProviders = static_cast<ProviderSet>(Provider::kShm);

}  // namespace

std::string_view ProviderName(Provider provider) {
  switch (provider) {
    case Provider::kShm:
      return "shm";
    case Provider::kVerbs:
      return "verbs";
    case Provider::kTcp:
      break;
  }
  return "tcp";
}

Result<ProviderSet> ParseProviders(std::string_view text) {
  if (text == "auto") return kProvenProviders;
  ProviderSet providers = 0;
  if (text == "off") return providers;
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find(',', begin), text.size());
    const auto* const found =
        std::ranges::find(kProviders, text.substr(begin, end - begin), ProviderName);
    if (found == kProviders.end()) {
      return Error(ErrorCode::kConfigFileError)
          .Message("\"{}\" is not auto, off, or a list of shm, verbs and tcp", text);
    }
    providers |= static_cast<ProviderSet>(*found);
    begin = end + 1;
  }
  return providers;
}

Fabric::Fabric(const Options& options) : state_(std::make_shared<internal::FabricState>(options)) {
  if ((options.providers & static_cast<ProviderSet>(Provider::kVerbs)) != 0) {
    // To watch its cache of registrations, libfabric would patch mmap and munmap in the running
    // process. A bulk channel registers one buffer, once.
    sys::SetEnvironmentDefault("FI_MR_CACHE_MAX_COUNT", "0");
    sys::SetEnvironmentDefault("FI_MR_CACHE_MONITOR", "disabled");
  }
  internal::FabricState::SetCurrent(state_);
}

Fabric::~Fabric() {
  internal::FabricState::SetCurrent(nullptr);
  state_->Stop();
}

Status Fabric::Load() { return state_->Load(); }

}  // namespace helios::rpc
