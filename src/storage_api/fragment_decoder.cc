#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/stack.h"
#include "common/types/datetime/zone.h"
#include "storage_api/fragment.h"
#include "storage_api/internal/content.h"
#include "storage_api/internal/entry_query_codec.h"
#include "storage_api/internal/expression_decoder.h"
#include "storage_api/internal/layout_codec.h"
#include "storage_api/internal/run_codec.h"
#include "storage_api/internal/sent_types.h"
#include "storage_api/internal/step_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/view_codec.h"
#include "storage_api/row_filters.h"
#include "storage_api/scan_columns.h"
#include "storage_api/vector_values.h"

namespace helios::hidb {
namespace {

using messages::PredicatePushdownRequest;

constexpr uint32_t kVersion = 1;

class Fragment final : public ReceivedFragment {
 public:
  // `outer` has this one within a step, and owns it. Both know the same types then, since the steps
  // of both become one plan.
  Fragment(MemoryTracker* memory, const std::atomic<bool>* canceled, Fragment* outer)
      : types_(outer != nullptr ? outer->types_ : own_types_), view_(memory) {
    context_.memory = memory;
    context_.canceled = canceled;
  }

  const ScanRequest& request() const override { return request_; }
  bool lists_rows() const override { return lists_rows_; }
  const std::vector<std::unique_ptr<RowFilter>>& row_filters() const override {
    return row_filters_;
  }

  Status Decode(std::string_view bytes) {
    // A join has another request within.
    HELIOS_TRY(CheckStack());
    PredicatePushdownRequest message;
    if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
      return Malformed("request");
    }
    if (message.version() != kVersion) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("storage does not know requests of version {}", message.version())
          .Hint("All servers must run the same release.");
    }
    // In this order: each part is checked against those before it.
    HELIOS_TRY(DecodeSurroundings(message.surroundings()));
    HELIOS_TRY(DecodeLayouts(message));
    HELIOS_TRY(DecodeKeys(message));
    HELIOS_TRY(DecodeOutput(message));
    HELIOS_TRY(view_.Decode(message.view()));
    request_.view = view_.view();
    HELIOS_TRY(DecodeExpressions(message));
    for (const messages::RowFilter& filter : message.row_filters()) {
      HELIOS_TRY(DecodeRowFilter(filter));
    }
    request_.limit = message.limit();
    request_.first_rows = message.first_rows();
    lists_rows_ = message.lists_rows();
    if (lists_rows_ && (request_.index == nullptr || request_.nearest.has_value())) {
      return Malformed("request");
    }
    request_.context = &context_;
    return Status::Ok();
  }

 private:
  Status DecodeSurroundings(const messages::Surroundings& from) {
    TextFormat& format = context_.text_format;
    HELIOS_TRY(format.date_style, ToEnum(from.date_style(), DateStyle::kGerman));
    HELIOS_TRY(format.date_order, ToEnum(from.date_order(), DateOrder::kMdy));
    HELIOS_TRY(format.interval_style, ToEnum(from.interval_style(), IntervalStyle::kIso8601));
    HELIOS_TRY(format.bytea_output, ToEnum(from.bytea_output(), ByteaOutput::kEscape));
    if (!from.time_zone().empty()) {
      // As SET finds it: CET is a zone with summer time, not the abbreviation.
      format.zone = TimeZone::Find(from.time_zone());
      if (format.zone == nullptr)
        return Error(ErrorCode::kInvalidParameterValue)
            .Message("time zone \"{}\" not recognized", from.time_zone());
    }
    format.is_version_18 = from.is_version_18();
    format.extra_float_digits = std::clamp(from.extra_float_digits(), -15, 3);
    format.now_us = from.now_us();
    context_.transaction_start_us = from.transaction_start_us();
    context_.statement_start_us = from.statement_start_us();
    const bool is_inner = &types_ != &own_types_;
    for (const messages::UserType& type : from.types()) {
      if (!is_inner || types_.FindUserType(type.oid()) == nullptr) HELIOS_TRY(types_.Add(type));
    }
    HELIOS_TRY(types_.CheckDomains());
    format.lookup = &types_;
    return Status::Ok();
  }

  Status DecodeLayouts(const PredicatePushdownRequest& message) {
    HELIOS_TRY(TableLayout table, DecodeLayout(message.table(), &types_));
    request_.table = std::make_shared<const TableLayout>(std::move(table));
    if (message.has_index()) {
      HELIOS_TRY(IndexLayout index, DecodeLayout(message.index(), request_.table->columns.size()));
      request_.index = std::make_shared<const IndexLayout>(std::move(index));
    }
    const bool is_inverted = request_.index != nullptr && request_.index->inverted;
    if (message.has_entries() != is_inverted) return Malformed("index");
    if (!message.has_nearest()) {
      const bool is_ordered = request_.index == nullptr || !request_.index->vector.has_value();
      return is_ordered ? Status::Ok() : Malformed("index");
    }
    if (request_.index == nullptr || !request_.index->vector.has_value()) {
      return Malformed("search");
    }
    const messages::VectorSearchRequest& from = message.nearest();
    const VectorIndexOptions& vectors = *request_.index->vector;
    if (from.wants_counts() && (!vectors.is_text() || !message.with_row_key() ||
                                message.with_version() || message.columns_size() > 0))
      return Malformed("search");
    if (!vectors.is_text())
      HELIOS_TRY(CheckContent(ContentOf(vectors.type, nullptr), from.vector()));
    if (!HasDistances(vectors, from.vector())) return Malformed("search");
    Nearest& nearest = request_.nearest.emplace();
    nearest.vector = from.vector();
    nearest.options.first_rows = from.first_rows();
    nearest.options.ef_search = from.ef_search();
    nearest.options.probes = from.probes();
    nearest.options.target_recall = from.target_recall();
    nearest.wants_counts = from.wants_counts();
    if (from.has_distance_max()) nearest.options.distance_max = from.distance_max();
    return Status::Ok();
  }

  Status DecodeKeys(const PredicatePushdownRequest& message) {
    const bool is_search = message.has_nearest() || message.has_entries();
    if (is_search && message.ranges_size() > 0) return Malformed("search");
    if (message.has_entries()) {
      HELIOS_TRY(EntryQuery entries, DecodeQuery(message.entries()));
      request_.entries = std::make_shared<const EntryQuery>(std::move(entries));
    }
    HELIOS_TRY(DecodeRanges(message.ranges(), &request_.ranges));
    request_.reverse = message.reverse();
    request_.any_order = message.any_order();
    if (!message.has_slot()) return Status::Ok();
    if (message.slot() > std::numeric_limits<Slot>::max()) return Malformed("slot");
    request_.slot = static_cast<Slot>(message.slot());
    return Status::Ok();
  }

  Status DecodeOutput(const PredicatePushdownRequest& message) {
    HELIOS_TRY(DecodeColumns(*request_.table, message.columns(), message.unread_columns(),
                             &request_.columns, &request_.unread_columns));
    request_.takes_scaled = message.takes_scaled();
    request_.with_row_key = message.with_row_key();
    request_.with_version = message.with_version();
    request_.with_order_key = message.with_order_key();
    if (request_.with_order_key && request_.any_order) return Malformed("request");
    const bool may_have_version = request_.index == nullptr && !request_.reverse &&
                                  message.view().writes().empty() &&
                                  message.view().staged().empty();
    return request_.with_version && !may_have_version ? Malformed("request") : Status::Ok();
  }

  // The filter and the steps behind it.
  Status DecodeExpressions(const PredicatePushdownRequest& message) {
    for (const messages::Value& value : message.parameters()) {
      HELIOS_TRY(Value parameter, DecodeValue(value, &types_));
      parameters_.push_back(std::move(parameter));
    }
    context_.parameters = parameters_;
    std::vector<TypeForm> columns = ColumnsOf(request_);
    // Their values come in a form that no function knows.
    for (size_t i = 0; i < request_.columns.size(); ++i) {
      if (std::ranges::find(request_.unread_columns, request_.columns[i]) !=
          request_.unread_columns.end()) {
        columns[i] = {{}, PhysicalType::kFixed16};
      }
    }
    const StepSource source{
        .parameters = parameters_,
        .lookup = &types_,
        .decode_scan = [this](std::string_view bytes) { return DecodeOther(bytes); }};
    HELIOS_TRY(request_.steps, DecodeSteps(message, columns, source));
    const bool may_have_steps = !message.has_nearest() && message.unread_columns().empty();
    if (request_.steps != nullptr && !may_have_steps) return Malformed("request");
    if (message.conjuncts().empty()) return Status::Ok();
    const ExpressionDecoder decoder(columns, parameters_, &types_);
    std::vector<expr::ExprPtr> conjuncts;
    for (const messages::Expression& conjunct : message.conjuncts()) {
      HELIOS_TRY(expr::ExprPtr decoded, decoder.Decode(conjunct));
      if (decoded->physical != PhysicalType::kBool) return Malformed("filter");
      conjuncts.push_back(std::move(decoded));
    }
    if (conjuncts.size() == 1) {
      request_.filter = std::move(conjuncts.front());
      return Status::Ok();
    }
    auto filter = std::make_shared<expr::AndExpr>();
    filter->children = std::move(conjuncts);
    request_.filter = std::move(filter);
    return Status::Ok();
  }

  // Another scan, which has its own surroundings.
  Result<std::shared_ptr<const ScanRequest>> DecodeOther(std::string_view bytes) {
    auto other = std::make_shared<Fragment>(context_.memory, context_.canceled, this);
    HELIOS_TRY(other->Decode(bytes));
    const ScanRequest* const request = &other->request();
    const bool reads_same_state = request->view.timestamp == request_.view.timestamp;
    if (other->lists_rows() || !reads_same_state) return Malformed("join");
    return std::shared_ptr<const ScanRequest>(std::move(other), request);
  }

  Status DecodeRowFilter(const messages::RowFilter& filter) {
    const std::vector<TypeForm> columns = ColumnsOf(request_);
    RowFilterSummary summary;
    if (filter.has_keys()) {
      const messages::RowFilter::Keys& from = filter.keys();
      KeySummary keys;
      keys.columns.assign(from.columns().begin(), from.columns().end());
      const auto is_known = [&](uint32_t column) { return column < columns.size(); };
      if (keys.columns.empty() || !std::ranges::all_of(keys.columns, is_known)) {
        return Malformed("row filter");
      }
      if (from.has_least()) {
        HELIOS_TRY(keys.least, DecodeValue(from.least(), &types_));
      }
      if (from.has_greatest()) {
        HELIOS_TRY(keys.greatest, DecodeValue(from.greatest(), &types_));
      }
      keys.hashes.assign(from.hashes().begin(), from.hashes().end());
      keys.bloom.assign(from.bloom().begin(), from.bloom().end());
      if (!std::ranges::is_sorted(keys.hashes)) return Malformed("row filter");
      summary = std::move(keys);
    } else if (filter.has_first()) {
      const messages::RowFilter::First& from = filter.first();
      if (from.column() >= columns.size()) return Malformed("row filter");
      summary = FirstRows{from.column(), {from.descending(), from.nulls_first()}, from.row_count()};
    }
    row_filters_.push_back(MakeRowFilter(summary));
    if (row_filters_.back() == nullptr) return Status::Ok();
    if (work_ == nullptr) request_.work = work_ = std::make_shared<PartialWork>();
    work_->row_filters.push_back(row_filters_.back().get());
    return Status::Ok();
  }

  SentTypes own_types_;
  SentTypes& types_;
  std::vector<Value> parameters_;
  expr::EvalContext context_;
  ReceivedView view_;
  std::vector<std::unique_ptr<RowFilter>> row_filters_;  // Null: one that drops nothing.
  std::shared_ptr<PartialWork> work_;                    // Shared with the request.
  ScanRequest request_;
  bool lists_rows_ = false;
};

}  // namespace

Result<std::unique_ptr<ReceivedFragment>> DecodeFragment(std::string_view bytes,
                                                         MemoryTracker* memory,
                                                         const std::atomic<bool>* canceled) {
  auto fragment = std::make_unique<Fragment>(memory, canceled, /*outer=*/nullptr);
  HELIOS_TRY(fragment->Decode(bytes));
  HELIOS_TRY(CheckNestedSteps(fragment->request()));
  return std::unique_ptr<ReceivedFragment>(std::move(fragment));
}

}  // namespace helios::hidb
