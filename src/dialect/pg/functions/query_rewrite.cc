// ts_rewrite with targets and substitutes that a statement gives.
#include "common/types/search/query_rewrite.h"

#include "dialect/pg/functions/text_rows.h"

namespace helios::compute {

Status RewriteByStatement(const SetCall& call) {
  QueryNodes query = ReadTsquery(call.arguments[0].bytes());
  const auto apply = [&query](std::span<const SqlType> types, const TextRow& row) -> Status {
    if (types.size() != 2 || types[0].oid != type_oid::kTsquery ||
        types[1].oid != type_oid::kTsquery) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("ts_rewrite query must return two tsquery columns");
    }
    if (!row[0].has_value() || !row[1].has_value()) return Status::Ok();
    HELIOS_TRY(const std::string target, ParseTsquery(*row[0]));
    HELIOS_TRY(const std::string substitute, ParseTsquery(*row[1]));
    HELIOS_TRY(query, RewriteQuery(query, ReadTsquery(target), ReadTsquery(substitute)));
    return Status::Ok();
  };
  if (!query.empty()) HELIOS_TRY(RunText(call.session, call.arguments[1].bytes(), apply));
  std::string text;
  FormatQueryNodes(query, &text);
  TextRowWriter writer(call);
  HELIOS_TRY(writer.Add({text}));
  return writer.Finish();
}

}  // namespace helios::compute
