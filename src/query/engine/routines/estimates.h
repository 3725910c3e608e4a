// helios_estimate(query, confidence): ever better estimates of a query's result.
#pragma once

#include <memory>
#include <string>

#include "common/expr/evaluator.h"
#include "common/expr/function.h"

namespace helios::compute {

class SessionImpl;

// Plans the query with the rights of the current role, and starts it at the snapshot of the
// statement that calls the function. Each Next of the result works out one more answer. 0A000 with
// the reason for a query that cannot be estimated, 22023 for a confidence out of range.
//
// Lifetime: the session and the memory tracker of `context` outlive the result.
Result<std::unique_ptr<expr::TableFunctionState>> StartEstimate(SessionImpl& session,
                                                                const expr::EvalContext& context,
                                                                std::string text,
                                                                double confidence);

}  // namespace helios::compute
