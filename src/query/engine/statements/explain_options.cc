#include "query/engine/statements/explain_options.h"

#include <algorithm>

namespace helios::compute {

namespace {

constexpr char kGenericPlanOption[] = "generic_plan";

bool IsOn(const sql::ast::Option& option) {
  return option.value_kind == sql::ast::OptionValueKind::kNone || option.boolean ||
         option.text == "on" || option.text == "true" || option.text == "1";
}

}  // namespace

Result<ExplainFlags> ParseExplainOptions(const sql::ast::ExplainStatement& statement) {
  ExplainFlags flags;
  bool timing_set = false;
  bool summary_set = false;
  for (const sql::ast::Option& option : statement.options) {
    const bool on = IsOn(option);
    if (option.name == "analyze") {
      flags.analyze = on;
    } else if (option.name == "verbose") {
      flags.options.verbose = on;
    } else if (option.name == "costs") {
      flags.options.costs = on;
    } else if (option.name == "timing") {
      timing_set = on;
      flags.options.timing = on;
    } else if (option.name == "summary") {
      summary_set = true;
      flags.options.summary = on;
    } else if (option.name == "format") {
      if (option.text == "json") {
        flags.options.json = true;
      } else if (option.text != "text") {
        return Error(option.text == "xml" || option.text == "yaml"
                         ? ErrorCode::kFeatureNotSupported
                         : ErrorCode::kInvalidParameterValue)
            .Message("unrecognized value for EXPLAIN option \"format\": \"{}\"", option.text);
      }
    } else if (option.name != kGenericPlanOption && option.name != "buffers" &&
               option.name != "wal" && option.name != "settings") {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized EXPLAIN option \"{}\"", option.name);
    }
  }
  if (timing_set && !flags.analyze) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("EXPLAIN option TIMING requires ANALYZE");
  }
  if (flags.analyze && AsksForGenericPlan(statement)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("EXPLAIN options ANALYZE and GENERIC_PLAN cannot be used together");
  }
  if (!summary_set) flags.options.summary = flags.analyze;
  return flags;
}

bool AsksForGenericPlan(const sql::ast::Statement& statement) {
  const auto* const explain = sql::ast::TryAs<sql::ast::ExplainStatement>(&statement);
  return explain != nullptr &&
         std::ranges::any_of(explain->options, [](const sql::ast::Option& option) {
           return option.name == kGenericPlanOption && IsOn(option);
         });
}

}  // namespace helios::compute
