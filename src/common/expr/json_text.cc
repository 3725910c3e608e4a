#include "common/expr/json_text.h"

#include "common/expr/kernel/json_writer.h"

namespace helios::expr {

Status AppendJson(const Vector& vector, size_t row, const TextFormat& format, std::string* out) {
  EvalContext context;
  context.text_format = format;
  return JsonWriter(context).Value(vector, row, out);
}

}  // namespace helios::expr
