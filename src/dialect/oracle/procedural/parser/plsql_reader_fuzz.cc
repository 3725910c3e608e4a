// Any text is read into a program whose parts fit together, or is refused.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "dialect/oracle/procedural/parser/program.h"
#include "dialect/oracle/procedural/parser/stored.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace plsql = helios::sql::dialect::plsql;
  const std::string text(reinterpret_cast<const char*>(data), size);
  // Few inputs would begin with these words by chance.
  for (const std::string_view head :
       {"", "BEGIN ", "DECLARE ", "CREATE PROCEDURE p ", "CREATE FUNCTION f RETURN NUMBER IS ",
        "CREATE TRIGGER t BEFORE INSERT ON t FOR EACH ROW "}) {
    const auto request = plsql::ReadRequest(std::string(head) + text);
    if (!request.ok()) continue;
    const plsql::Program& program = request->program;
    for (const plsql::Sql& sql : program.sqls) {
      HELIOS_CHECK(sql.statement != nullptr);
      for (const plsql::Input& input : sql.inputs) {
        HELIOS_CHECK(input.place.variable < program.variables.size());
      }
    }
  }
  static_cast<void>(plsql::ReadStoredRoutine(std::string(plsql::kRoutineMark) + "--" + text).ok());
  return 0;
}
