// \lo_import and its like: large objects and the client's files.
#include <fmt/format.h>
#include <libpq/libpq-fs.h>

#include "tools/shell/internal/command_runner.h"
#include "tools/shell/internal/describe.h"

namespace helios::shell {
namespace {

// Large objects are read and written inside transactions. Begins one if there is none, and ends
// what it began.
class OwnTransaction {
 public:
  explicit OwnTransaction(Session& session) : session_(session) {}

  bool Begin(std::string_view command) {
    if (!session_.IsConnected()) {
      session_.PrintError(fmt::format("{}: not connected to a database", command));
      return false;
    }
    switch (PQtransactionStatus(session_.connection())) {
      case PQTRANS_IDLE:
        is_own_ = session_.RunSilently("BEGIN");
        return is_own_;
      case PQTRANS_INTRANS:
        return true;
      case PQTRANS_INERROR:
        session_.PrintError(fmt::format("{}: current transaction is aborted", command));
        return false;
      default:
        session_.PrintError(fmt::format("{}: unknown transaction status", command));
        return false;
    }
  }

  bool End(bool is_ok) {
    // Without AUTOCOMMIT it stays open, as that of any statement.
    if (!is_own_ || (is_ok && !session_.variables.IsOn("AUTOCOMMIT"))) return is_ok;
    return session_.RunSilently(is_ok ? "COMMIT" : "ROLLBACK") && is_ok;
  }

 private:
  Session& session_;
  bool is_own_ = false;
};

bool Import(Session& session, const std::string& path, const std::string& comment) {
  OwnTransaction transaction(session);
  if (!transaction.Begin("\\lo_import")) return false;
  const Oid oid = lo_import(session.connection(), path.c_str());
  if (oid == InvalidOid) {
    session.PrintError(PQerrorMessage(session.connection()));
    return transaction.End(false);
  }
  const bool is_ok =
      comment.empty() || session.RunSilently(fmt::format("COMMENT ON LARGE OBJECT {} IS {}", oid,
                                                         session.Literal(comment)));
  if (!transaction.End(is_ok)) return false;
  if (!session.IsQuiet()) session.PrintLine(fmt::format("lo_import {}", oid));
  return session.SetVariable("LASTOID", std::to_string(oid));
}

bool Export(Session& session, Oid oid, const std::string& path) {
  OwnTransaction transaction(session);
  if (!transaction.Begin("\\lo_export")) return false;
  const bool is_ok = lo_export(session.connection(), oid, path.c_str()) == 1;
  if (!is_ok) session.PrintError(PQerrorMessage(session.connection()));
  if (!transaction.End(is_ok)) return false;
  if (!session.IsQuiet()) session.PrintLine("lo_export");
  return true;
}

bool Remove(Session& session, Oid oid) {
  OwnTransaction transaction(session);
  if (!transaction.Begin("\\lo_unlink")) return false;
  const bool is_ok = lo_unlink(session.connection(), oid) == 1;
  if (!is_ok) session.PrintError(PQerrorMessage(session.connection()));
  if (!transaction.End(is_ok)) return false;
  if (!session.IsQuiet()) session.PrintLine(fmt::format("lo_unlink {}", oid));
  return true;
}

bool List(Session& session, bool verbose) {
  if (session.connection() == nullptr) {
    session.PrintError("You are currently not connected to a database.");
    return false;
  }
  return PrintListing(
      session,
      fmt::format(
          "SELECT oid AS \"ID\", pg_catalog.pg_get_userbyid(lomowner) AS \"Owner\", {}"
          "pg_catalog.obj_description(oid, 'pg_largeobject') AS \"Description\" "
          "FROM pg_catalog.pg_largeobject_metadata ORDER BY oid",
          verbose ? "pg_catalog.array_to_string(lomacl, E'\\n') AS \"Access privileges\", " : ""),
      "Large objects");
}

}  // namespace

CommandResult CommandRunner::RunLargeObjectCommand(std::string_view name) {
  if (name == "dl" || name == "lo_list") return Result(List(session_, false));
  if (name == "dl+" || name == "lo_list+") return Result(List(session_, true));
  const bool imports = name == "lo_import";
  if (!imports && name != "lo_export" && name != "lo_unlink") return CommandResult::kUnknown;
  const std::string first = Argument();
  const std::string second = name == "lo_unlink" ? "" : Argument();
  if (first.empty() || (name == "lo_export" && second.empty())) {
    return Fail(fmt::format("\\{}: missing required argument", name));
  }
  if (imports) return Result(Import(session_, ExpandHome(first), second));
  constexpr int kDecimal = 10;
  const auto oid = static_cast<Oid>(std::strtoul(first.c_str(), nullptr, kDecimal));
  return Result(name == "lo_export" ? Export(session_, oid, ExpandHome(second))
                                    : Remove(session_, oid));
}

}  // namespace helios::shell
