#include "storage_api/internal/run_codec.h"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "storage_api/internal/chunk_codec.h"
#include "storage_api/internal/layout_codec.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

using Types = google::protobuf::RepeatedPtrField<messages::Type>;

void EncodeColumnTypes(std::span<const TypeForm> columns, Types* out) {
  for (const TypeForm& column : columns) EncodeType(column.type, column.physical, out->Add());
}

Result<std::vector<TypeForm>> DecodeColumnTypes(const Types& from) {
  std::vector<TypeForm> columns;
  for (const messages::Type& type : from) {
    HELIOS_TRY(columns.emplace_back(), DecodeType(type));
  }
  return columns;
}

bool FitsScan(const JoinStep& join, const JoinStep::KeyUse& use, const ScanRequest& scan) {
  const auto fits = [&](const std::pair<uint32_t, uint32_t>& pair) {
    const auto [key, column] = pair;
    if (key >= join.keys.size() || column >= scan.columns.size() ||
        scan.columns[column] == kWriterColumn) {
      return false;
    }
    const ColumnLayout& layout = scan.table->columns[scan.columns[column]];
    return IsKeyOf(*join.keys[key].right, {layout.type, layout.physical});
  };
  return ReadsTable(scan) && !scan.nearest.has_value() && scan.entries == nullptr &&
         scan.unread_columns.empty() && !use.columns.empty() &&
         use.columns.size() <= join.keys.size() && std::ranges::all_of(use.columns, fits) &&
         CanLookUp(join, use, *scan.table);
}

Status CheckSteps(const ScanRequest& request, bool is_outermost) {
  const std::vector<ScanStep>& steps = request.steps->list;
  for (size_t i = 0; i < steps.size(); ++i) {
    const bool is_fetch = std::holds_alternative<FetchStep>(steps[i]);
    if (is_fetch && (!is_outermost || steps.size() > 1)) return Malformed("step");
    if (std::holds_alternative<RowsStep>(steps[i]) && i > 0) return Malformed("step");
    const auto* const join = std::get_if<JoinStep>(&steps[i]);
    if (join == nullptr || join->key_uses.empty()) continue;
    const std::vector<const ScanRequest*> scans = ListScans(request, i);
    for (const JoinStep::KeyUse& use : join->key_uses) {
      if (use.scan >= scans.size() || !FitsScan(*join, use, *scans[use.scan])) {
        return Malformed("join");
      }
    }
  }
  return Status::Ok();
}

}  // namespace

void EncodeRows(const RowsStep& step, messages::Step::Rows* out) {
  EncodeColumnTypes(step.columns, out->mutable_columns());
  ChunkEncoder encoder;
  for (const Chunk& chunk : step.chunks) encoder.Encode(chunk, out->add_chunks());
}

void EncodeFetch(const FetchStep& step, messages::Step::Fetch* out) {
  EncodeColumnTypes(step.columns, out->mutable_columns());
  out->set_exchange(step.exchange);
  out->set_receiver(step.receiver);
}

void EncodeKeyUse(const JoinStep::KeyUse& use, messages::Step::Join::KeyUse* out) {
  out->set_scan(use.scan);
  for (const auto& [key, column] : use.columns) {
    out->add_keys(key);
    out->add_columns(column);
  }
  out->set_drops_rows(use.drops_rows);
  out->mutable_lookup()->Add(use.lookup.begin(), use.lookup.end());
  if (use.index != nullptr) EncodeLayout(*use.index, out->mutable_index());
  out->set_lookup_keys_max(use.lookup_keys_max);
  out->set_lookup_rows_max(use.lookup_rows_max);
}

Result<ScanStep> DecodeRows(const messages::Step::Rows& from, const TypeLookup* lookup) {
  RowsStep step;
  HELIOS_TRY(step.columns, DecodeColumnTypes(from.columns()));
  // They are written as the answer to a request for just these rows would be.
  expr::EvalContext context;
  context.text_format.lookup = lookup;
  ScanRequest request = RequestWithoutTable(std::make_shared<ScanSteps>(ScanSteps{.list = {step}}));
  request.context = &context;
  ChunkDecoder decoder(request);
  for (messages::FilteredResultSet chunk : from.chunks()) {
    HELIOS_TRY(decoder.Decode(chunk, &step.chunks.emplace_back()));
    if (step.chunks.back().row_count() == 0) return Malformed("rows");
  }
  return step;
}

Result<ScanStep> DecodeFetch(const messages::Step::Fetch& from) {
  FetchStep step;
  HELIOS_TRY(step.columns, DecodeColumnTypes(from.columns()));
  step.exchange = from.exchange();
  step.receiver = from.receiver();
  return step;
}

Result<JoinStep::KeyUse> DecodeKeyUse(const messages::Step::Join::KeyUse& from) {
  constexpr uint64_t kCountMax = uint64_t{1} << 32;  // Products of them do not overflow.
  if (from.keys_size() != from.columns_size()) return Malformed("join");
  JoinStep::KeyUse use;
  use.scan = from.scan();
  for (int i = 0; i < from.keys_size(); ++i)
    use.columns.emplace_back(from.keys(i), from.columns(i));
  use.drops_rows = from.drops_rows();
  use.lookup.assign(from.lookup().begin(), from.lookup().end());
  if (from.has_index()) {
    HELIOS_TRY(IndexLayout index, DecodeLayout(from.index(), /*column_count=*/UINT16_MAX));
    use.index = std::make_shared<const IndexLayout>(std::move(index));
  }
  use.lookup_keys_max = std::min(from.lookup_keys_max(), kCountMax);
  use.lookup_rows_max = std::min(from.lookup_rows_max(), kCountMax);
  return use;
}

Status CheckNestedSteps(const ScanRequest& request) {
  if (request.steps == nullptr) return Status::Ok();
  for (const ScanRequest* const scan : ListScans(request)) {
    if (scan->steps != nullptr) HELIOS_TRY(CheckSteps(*scan, /*is_outermost=*/scan == &request));
  }
  uint32_t number = 0;
  for (const ExchangeStep* const exchange : ListExchanges(request)) {
    if (exchange->number != ++number || request.steps->run.empty()) return Malformed("exchange");
  }
  return Status::Ok();
}

}  // namespace helios::hidb
