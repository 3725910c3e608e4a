#include "dialect/pg/functions/session_call.h"

#include "common/base/bounded_work.h"
#include "dialect/pg/functions/large_object_functions.h"
#include "dialect/pg/functions/publishing_functions.h"
#include "dialect/pg/functions/server_functions.h"
#include "dialect/pg/functions/writer_functions.h"
#include "query/engine/session_impl.h"

namespace helios::compute {

namespace {

const SessionFunctionTable& Functions() {
  static const SessionFunctionTable table = [] {
    SessionFunctionTable functions;
    AddIdentityFunctions(&functions);
    AddSequenceFunctions(&functions);
    AddBackendFunctions(&functions);
    AddDefinitionFunctions(&functions);
    AddCatalogFunctions(&functions);
    AddObjectIdentityFunctions(&functions);
    AddPrivilegeFunctions(&functions);
    AddAdvisoryFunctions(&functions);
    AddLargeObjectFunctions(&functions);
    AddServerFileFunctions(&functions);
    AddCounterFunctions(&functions);
    AddForeignFunctions(&functions);
    AddTypeFunctions(&functions);
    AddCatalogWriters(&functions);
    AddBackupFunctions(&functions);
    AddTokenFunctions(&functions);
    AddReplicationFunctions(&functions);
    AddPartitionFunctions(&functions);
    AddPublishingFunctions(&functions);
    AddStatisticsFunctions(&functions);
    AddEventTriggerFunctions(&functions);
    AddWriterFunctions(&functions);
    return functions;
  }();
  return table;
}

}  // namespace

Status CallSessionFunction(SessionImpl& session, std::string_view function,
                           std::span<const Vector* const> arguments, size_t row, Vector* out,
                           size_t out_row) {
  const auto found = Functions().find(function);
  if (found == Functions().end()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("function {} is not supported", function);
  }
  const UnboundedScope scope;  // Sessions and storage cannot be left half-way.
  SessionCall call(session, session.catalog(), function, arguments, row, out, out_row);
  return found->second(call);
}

}  // namespace helios::compute
