// int8send() and its kin: a value's bytes as the binary protocol has them.

#include "common/expr/kernel/families.h"
#include "common/types/io.h"

namespace helios::expr {
namespace {

Status Send(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  std::string bytes;
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    bytes.clear();
    HELIOS_TRY(FormatBinary(*arguments[0], row, call.context.text_format, &bytes));
    out->SetString(row, bytes);
  }
  return Status::Ok();
}

constexpr KernelEntry kKernels[] = {
    {"array_send", Send},     {"bit_send", Send},         {"boolsend", Send},
    {"bpcharsend", Send},     {"byteasend", Send},        {"charsend", Send},
    {"cidr_send", Send},      {"date_send", Send},        {"enum_send", Send},
    {"float4send", Send},     {"float8send", Send},       {"inet_send", Send},
    {"int2send", Send},       {"int4send", Send},         {"int8send", Send},
    {"interval_send", Send},  {"json_send", Send},        {"jsonb_send", Send},
    {"namesend", Send},       {"numeric_send", Send},     {"oidsend", Send},
    {"record_send", Send},    {"textsend", Send},         {"time_send", Send},
    {"timestamp_send", Send}, {"timestamptz_send", Send}, {"timetz_send", Send},
    {"uuid_send", Send},      {"varbit_send", Send},      {"varcharsend", Send},
    {"vector_send", Send},    {"halfvec_send", Send},     {"sparsevec_send", Send},
    {"range_send", Send},     {"multirange_send", Send},  {"macaddr_send", Send},
    {"macaddr8_send", Send},  {"pg_lsn_send", Send},      {"tsvectorsend", Send},
    {"tsquerysend", Send},    {"regconfigsend", Send},    {"regdictionarysend", Send},
    {"ltree_send", Send},     {"point_send", Send},       {"lseg_send", Send},
    {"line_send", Send},      {"box_send", Send},         {"path_send", Send},
    {"poly_send", Send},      {"circle_send", Send},
};

}  // namespace

std::span<const KernelEntry> SendKernels() { return kKernels; }

}  // namespace helios::expr
