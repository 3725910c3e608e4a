#include "dialect/pg/library.h"

#include "dialect/pg/functions/publishing_functions.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/functions/set_functions.h"
#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

namespace {

class Library : public SystemLibrary {
 public:
  std::unique_ptr<exec::SystemTableSource> OpenTables(SessionImpl& session) const override {
    return MakeSystemTableSource(session);
  }
  Status Call(SessionImpl& session, std::string_view function,
              std::span<const Vector* const> arguments, size_t row, Vector* out,
              size_t out_row) const override {
    return CallSessionFunction(session, function, arguments, row, out, out_row);
  }
  SetFunction FindSetFunction(Oid oid) const override {
    if (const SetFunction found = FindPublishingFunction(oid)) return found;
    return compute::FindSetFunction(oid);
  }
};

}  // namespace

const SystemLibrary& PostgreSqlLibrary() {
  static const Library library;
  return library;
}

}  // namespace helios::compute
