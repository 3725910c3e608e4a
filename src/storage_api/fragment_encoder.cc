#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "common/types/datetime/zone.h"
#include "storage_api/fragment.h"
#include "storage_api/internal/entry_query_codec.h"
#include "storage_api/internal/expression_encoder.h"
#include "storage_api/internal/layout_codec.h"
#include "storage_api/internal/step_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/view_codec.h"
#include "storage_api/outside_values.h"
#include "storage_api/partial_work.h"
#include "storage_api/scan_columns.h"

namespace helios::hidb {
namespace {

using messages::PredicatePushdownRequest;

constexpr uint32_t kVersion = 1;

void EncodeSurroundings(const expr::EvalContext& context, messages::Surroundings* out) {
  const TextFormat& format = context.text_format;
  out->set_date_style(static_cast<uint32_t>(format.date_style));
  out->set_date_order(static_cast<uint32_t>(format.date_order));
  out->set_interval_style(static_cast<uint32_t>(format.interval_style));
  out->set_bytea_output(static_cast<uint32_t>(format.bytea_output));
  if (format.zone != nullptr) out->set_time_zone(format.zone->name());
  out->set_is_version_18(format.is_version_18);
  out->set_extra_float_digits(format.extra_float_digits);
  out->set_now_us(format.now_us);
  out->set_transaction_start_us(context.transaction_start_us);
  out->set_statement_start_us(context.statement_start_us);
}

// The own writes that the scan may meet.
void EncodeOwnWrites(const ScanRequest& request, const std::vector<std::string>* reached,
                     messages::View* out) {
  const KeyRange all[] = {{}};
  const SpaceId table = request.table->space;
  const std::span<const KeyRange> ranges = request.ranges;
  if (request.index == nullptr) {
    const WatchedRanges watched[] = {{table, ranges}, {OutsideSpace(table), all}};
    EncodeView(request.view, watched, out);
    return;
  }
  if (reached != nullptr) {
    const bool has_outside = request.view.writes->Capture().buffer->HasWrites(OutsideSpace(table));
    std::vector<KeyRange> rows;
    std::vector<KeyRange> values;
    for (const std::string& key : *reached) {
      rows.push_back({key, key + '\0'});
      if (!has_outside) continue;
      for (const ColumnLayout& column : request.table->columns) {
        const std::string value = OutsideKey(column.id, key);
        values.push_back({value, value + '\0'});
      }
    }
    const WatchedRanges watched[] = {
        {table, rows}, {OutsideSpace(table), values}, {request.index->space, ranges}};
    EncodeView(request.view, watched, out);
    return;
  }
  // Entries of an index may lead to any row. Those of an inverted one lie in two spaces.
  const SpaceId index = request.index->space;
  const bool is_search = request.nearest.has_value() || request.entries != nullptr;
  const WatchedRanges watched[] = {
      {table, all},
      {OutsideSpace(table), all},
      {index, is_search ? all : ranges},
      {OutsideSpace(index), request.entries == nullptr ? std::span<const KeyRange>() : all}};
  EncodeView(request.view, watched, out);
}

void EncodeNearest(const Nearest& nearest, messages::VectorSearchRequest* out) {
  out->set_vector(nearest.vector);
  out->set_first_rows(nearest.options.first_rows);
  out->set_ef_search(nearest.options.ef_search);
  out->set_probes(nearest.options.probes);
  out->set_target_recall(nearest.options.target_recall);
  out->set_wants_counts(nearest.wants_counts);
  if (nearest.options.distance_max.has_value()) {
    out->set_distance_max(*nearest.options.distance_max);
  }
}

void EncodeRowFilter(const RowFilterSummary& summary, messages::RowFilter* out) {
  if (const auto* keys = std::get_if<KeySummary>(&summary)) {
    messages::RowFilter::Keys* const to = out->mutable_keys();
    to->mutable_columns()->Add(keys->columns.begin(), keys->columns.end());
    if (!keys->least.is_null()) EncodeValue(keys->least, to->mutable_least());
    if (!keys->greatest.is_null()) EncodeValue(keys->greatest, to->mutable_greatest());
    to->mutable_hashes()->Add(keys->hashes.begin(), keys->hashes.end());
    to->mutable_bloom()->Add(keys->bloom.begin(), keys->bloom.end());
  } else if (const auto* first = std::get_if<FirstRows>(&summary)) {
    messages::RowFilter::First* const to = out->mutable_first();
    to->set_column(first->column);
    to->set_descending(first->order.descending);
    to->set_nulls_first(first->order.nulls_first);
    to->set_row_count(first->row_count);
  }
}

// What is left of the filter. It begins with the first conjunct that cannot travel: the later ones
// may fail for rows that this one refuses.
expr::ExprPtr EncodeFilter(const expr::Expr& filter, ExpressionEncoder& encoder,
                           PredicatePushdownRequest* out) {
  std::vector<const expr::Expr*> conjuncts;
  if (filter.kind == expr::ExprKind::kAnd) {
    for (const expr::ExprPtr& conjunct : filter.children) conjuncts.push_back(conjunct.get());
  } else {
    conjuncts.push_back(&filter);
  }
  size_t sent_count = 0;
  for (; sent_count < conjuncts.size(); ++sent_count) {
    if (encoder.Encode(*conjuncts[sent_count], out->add_conjuncts())) continue;
    out->mutable_conjuncts()->RemoveLast();
    break;
  }
  if (sent_count == conjuncts.size()) return nullptr;
  auto rest = std::make_unique<expr::AndExpr>();
  for (size_t i = sent_count; i < conjuncts.size(); ++i) {
    rest->children.push_back(conjuncts[i]->Clone());
  }
  return rest;
}

// False: the request has steps that only compute can carry out.
bool EncodeExpressions(const ScanRequest& request, PredicatePushdownRequest* out,
                       expr::ExprPtr* rest) {
  expr::EvalContext no_context;
  std::vector<TypeForm> columns = ColumnsOf(request);
  ExpressionEncoder encoder(request.context == nullptr ? no_context : *request.context, columns,
                            out);
  if (request.filter != nullptr) *rest = EncodeFilter(*request.filter, encoder, out);
  if (request.steps == nullptr) return true;
  // They get only rows that the whole filter lets pass.
  return *rest == nullptr && EncodeSteps(*request.steps, columns, encoder, out);
}

}  // namespace

Result<SentFragment> EncodeFragment(const ScanRequest& request,
                                    const std::vector<std::string>* reached) {
  PredicatePushdownRequest message;
  message.set_version(kVersion);
  EncodeLayout(*request.table, message.mutable_table());
  if (request.index != nullptr) EncodeLayout(*request.index, message.mutable_index());
  for (const KeyRange& range : request.ranges) EncodeRange(range, message.add_ranges());
  message.set_reverse(request.reverse);
  message.set_any_order(request.any_order);
  if (request.nearest.has_value()) EncodeNearest(*request.nearest, message.mutable_nearest());
  if (request.entries != nullptr) EncodeQuery(*request.entries, message.mutable_entries());
  message.mutable_columns()->Add(request.columns.begin(), request.columns.end());
  message.mutable_unread_columns()->Add(request.unread_columns.begin(),
                                        request.unread_columns.end());
  message.set_takes_scaled(request.takes_scaled);
  message.set_with_row_key(request.with_row_key);
  message.set_with_version(request.with_version);
  message.set_with_order_key(request.with_order_key);
  if (request.slot.has_value()) message.set_slot(*request.slot);
  if (request.context != nullptr) {
    EncodeSurroundings(*request.context, message.mutable_surroundings());
  }
  SentFragment sent;
  const bool has_expressions = request.filter != nullptr || request.steps != nullptr;
  if (has_expressions && !EncodeExpressions(request, &message, &sent.rest)) return SentFragment();
  if (sent.rest == nullptr) message.set_limit(request.limit);
  message.set_first_rows(request.first_rows);
  EncodeOwnWrites(request, reached, message.mutable_view());
  if (request.work != nullptr) {
    for (const RowFilter* filter : request.work->row_filters) {
      const RowFilterSummary summary = filter->Summarize();
      // Only rows that pass the whole filter count as the first ones.
      const bool needs_all = std::holds_alternative<FirstRows>(summary) && sent.rest != nullptr;
      EncodeRowFilter(needs_all ? RowFilterSummary() : summary, message.add_row_filters());
    }
  }
  message.set_lists_rows(request.view.reads != nullptr && request.index != nullptr &&
                         !request.nearest.has_value());
  if (message.ByteSizeLong() > std::numeric_limits<int32_t>::max()) {
    return Error(ErrorCode::kOutOfMemory)
        .Message("the transaction's own writes are too many for a message to storage")
        .Hint("Commit earlier.");
  }
  if (!message.SerializeToString(&sent.bytes)) {
    return Error(ErrorCode::kInternal).Message("could not write a message to storage");
  }
  return sent;
}

}  // namespace helios::hidb
