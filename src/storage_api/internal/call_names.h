#pragma once

#include <string_view>

#include "envelope.pb.h"

namespace helios::hidb {

// As envelope.proto names the call. A constant.
std::string_view CallName(messages::Request::CallCase call);

}  // namespace helios::hidb
