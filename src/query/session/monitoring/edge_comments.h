// The comments that frameworks put before and behind each statement, as sqlcommenter does:
// /*controller='orders',traceparent='00-…'*/. They differ from run to run.
#pragma once

#include <string_view>

namespace helios::compute {

// The text without such a comment at its end, for who keeps plans by their text. In every dialect
// the result means what the text means, or is not a statement at all.
std::string_view WithoutLastComment(std::string_view text);

// The value of `traceparent` in a comment at the beginning or the end; empty: there is none.
std::string_view FindTraceParent(std::string_view text);

}  // namespace helios::compute
