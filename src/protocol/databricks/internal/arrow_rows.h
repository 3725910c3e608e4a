#pragma once

#include <span>
#include <string>
#include <vector>

#include "protocol/databricks/internal/spark_type.h"
#include "protocol/gateway/arrow_stream.h"

namespace helios::protocol::databricks {

// Which values a client takes in Arrow's own types. The others come as text.
struct NativeTypes {
  bool has_timestamps = true;
  bool has_decimals = true;
  bool has_composites = true;
  std::string zone = "Etc/UTC";  // Of the session, for timestamps.
};

// As gateway::AppendText, but JSON has no spaces.
void AppendSparkText(const gateway::Column& column, const gateway::PageColumn& values, size_t row,
                     std::string* out);

// Writes the pages of one result as Arrow.
//
// Thread safety: any thread. Lifetime: the columns outlive it.
class ArrowRows {
 public:
  ArrowRows(std::span<const gateway::Column> columns, const NativeTypes& native);

  void AppendSchema(std::string* out) const { gateway::AppendArrowSchema(fields_, out); }
  // A data error (class 22) when a value does not have the type that its column declares.
  Status AppendBatch(const gateway::Page& page, std::string* out) const;

 private:
  const std::span<const gateway::Column> columns_;
  std::vector<gateway::ArrowField> fields_;
};

}  // namespace helios::protocol::databricks
