// The extension tablefunc. What runs SQL is the session's
// (dialect/pg/functions/tablefunc.cc).

#include <cmath>
#include <numbers>

#include "common/expr/internal/extension_families.h"
#include "common/sys/randomness.h"

namespace helios::expr {
namespace {

// normal_rand: Box and Muller's method gives two numbers at a time.
class NormalNumbers : public TableFunctionState {
 public:
  NormalNumbers(int64_t count, double mean, double deviation)
      : left_(count), mean_(mean), deviation_(deviation), random_(sys::SecureRandom64()) {}

  Status Next(Chunk* out) override {
    const size_t count = static_cast<size_t>(std::min<int64_t>(left_, kVectorRowsMax));
    left_ -= static_cast<int64_t>(count);
    for (size_t row = 0; row < count; row += 2) {
      // The logarithm of 0 has no value.
      const double radius = deviation_ * std::sqrt(-2 * std::log(1 - random_.NextDouble()));
      const double angle = 2 * std::numbers::pi * random_.NextDouble();
      out->column(0).Set<double>(row, mean_ + radius * std::cos(angle));
      if (row + 1 < count) out->column(0).Set<double>(row + 1, mean_ + radius * std::sin(angle));
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  int64_t left_;
  const double mean_;
  const double deviation_;
  sys::Random random_;
};

Result<std::unique_ptr<TableFunctionState>> StartNormalNumbers(EvalContext&, Arguments arguments,
                                                               size_t row,
                                                               std::span<const SqlType>) {
  const int32_t count = arguments[0]->At<int32_t>(row);
  if (count < 0) {
    return Error(ErrorCode::kInvalidParameterValue).Message("number of rows cannot be negative");
  }
  return std::make_unique<NormalNumbers>(count, arguments[1]->At<double>(row),
                                         arguments[2]->At<double>(row));
}

// Without a start, the session answers as for functions of users.
constexpr TableKernelEntry kTableKernels[] = {
    {"normal_rand", StartNormalNumbers}, {"crosstab", nullptr},
    {"crosstab_hash", nullptr},          {"connectby_text", nullptr},
    {"connectby_text_serial", nullptr},
};

}  // namespace

std::span<const TableKernelEntry> TablefuncFunctions() { return kTableKernels; }

}  // namespace helios::expr
