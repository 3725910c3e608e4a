// Reads arbitrary bytes as a batch, as parameters and as a procedure. Jumps must stay in the steps.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "dialect/tsql/procedural/batch.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace tsql = helios::sql::dialect::tsql;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto& program :
       {tsql::ReadBatch(text, "@a int", "shop"), tsql::ReadBatch("", text, "shop"),
        tsql::ReadProcedure(tsql::DefinitionInBody(text), "shop")}) {
    if (!program.ok()) continue;
    for (const tsql::Step& step : program->steps) {
      const auto* const jump = std::get_if<tsql::JumpStep>(&step.action);
      HELIOS_CHECK(jump == nullptr || jump->target <= program->steps.size());
      HELIOS_CHECK(step.end <= text.size());
    }
  }
  return 0;
}
