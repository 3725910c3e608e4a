#include "query/exec/internal/estimate/answer.h"

#include <cmath>
#include <numeric>
#include <utility>

#include "common/types/io.h"
#include "common/types/json/json.h"
#include "query/exec/internal/estimate/unit_groups.h"

namespace helios::exec {
namespace {

// Whether JSON has a number for a value of the type with this text.
bool IsJsonNumber(Oid type, std::string_view text) {
  const bool is_number = type == type_oid::kInt2 || type == type_oid::kInt4 ||
                         type == type_oid::kInt8 || type == type_oid::kNumeric ||
                         type == type_oid::kFloat4 || type == type_oid::kFloat8;
  return is_number && text != "NaN" && !text.ends_with("Infinity");
}

void AppendJsonDouble(double value, std::string* out) {
  if (!std::isfinite(value)) out->push_back('"');
  FormatFloat64(value, /*extra_float_digits=*/1, out);
  if (!std::isfinite(value)) out->push_back('"');
}

}  // namespace

EstimateAnswer::EstimateAnswer(QueryState& query, const plan::EstimateNode& node,
                               const AggregateShape& shape, BoundsMaker& bounds)
    : query_(query), node_(node), shape_(shape), bounds_(bounds), memory_(query.memory()) {
  std::vector<SqlType> types;
  std::vector<PhysicalType> physicals;
  for (const uint32_t group : shape.sets[0]) {
    if (types.size() + shape.determined_count == shape.sets[0].size()) break;
    types.push_back(shape.types[group]);
    physicals.push_back(shape.physicals[group]);
  }
  if (!types.empty()) table_.emplace(query, types, physicals, &no_states_);
}

void EstimateAnswer::FindGroups(const Chunk& rows, std::span<const uint32_t> columns) {
  if (!table_.has_value()) {
    found_.rows.assign(rows.row_count(), nullptr);
    return;
  }
  std::vector<const Vector*> keys(table_->layout().columns.size());
  for (size_t i = 0; i < keys.size(); ++i) keys[i] = &rows.column(columns[shape_.sets[0][i]]);
  std::vector<uint64_t> hashes(rows.row_count());
  GroupTable::Hash(keys, rows.row_count(), hashes.data());
  table_->FindOrCreate(keys, hashes.data(), rows.row_count(), &found_);
}

Status EstimateAnswer::AddTallies(const Chunk& totals, std::span<const Tally> tallies) {
  std::vector<uint32_t> columns(shape_.group_count);
  std::iota(columns.begin(), columns.end(), 0);
  FindGroups(totals, columns);
  const size_t width = node_.measures.size();
  for (size_t row = 0; row < totals.row_count(); ++row) {
    std::vector<Tally>& own = tallies_[found_.rows[row]];
    own.resize(width);
    for (size_t i = 0; i < width; ++i) own[i].Merge(tallies[row * width + i]);
  }
  if (table_.has_value()) HELIOS_TRY(table_->Account());
  return CheckEstimatedGroupCount(tallies_.size());
}

Status EstimateAnswer::AddRows(const Chunk& rows,
                               const std::optional<BoundsMaker::Sample>& sample) {
  FindGroups(rows, node_.group_columns);
  for (size_t row = 0; row < rows.row_count(); ++row) {
    const auto tallies = tallies_.find(found_.rows[row]);
    HELIOS_CHECK(tallies != tallies_.end());
    text_ += text_.empty() ? "[{" : ", {";
    for (size_t i = 0; i < node_.columns.size(); ++i) {
      if (i > 0) text_ += ", ";
      JsonEscape(node_.columns[i].name, &text_);
      text_ += ": ";
      const std::optional<uint32_t>& measure = node_.columns[i].measure;
      if (!measure.has_value()) {
        HELIOS_TRY(AppendValue(rows.column(i), row));
      } else if (!sample.has_value() || rows.column(i).IsNull(row)) {
        HELIOS_TRY(AppendExact(rows.column(i), row));
      } else {
        const Tally& tally = tallies->second[*measure];
        const bool is_ratio = node_.measures[*measure].divisor_call.has_value();
        AppendEstimate(is_ratio ? bounds_.Ratio(tally, *sample) : bounds_.Total(tally, *sample));
      }
    }
    text_ += '}';
  }
  return memory_.Resize(text_.size() + tallies_.size() * node_.measures.size() * sizeof(Tally));
}

std::string EstimateAnswer::Finish() { return text_.empty() ? "[]" : std::move(text_) + "]"; }

Status EstimateAnswer::AppendValue(const Vector& column, size_t row) {
  if (column.IsNull(row)) {
    text_ += "null";
    return Status::Ok();
  }
  if (column.type().oid == type_oid::kBool) {
    text_ += column.At<uint8_t>(row) != 0 ? "true" : "false";
    return Status::Ok();
  }
  std::string text;
  HELIOS_TRY(FormatText(column, row, query_.eval.text_format, &text));
  if (IsJsonNumber(column.type().oid, text)) {
    text_ += text;
  } else {
    JsonEscape(text, &text_);
  }
  return Status::Ok();
}

Status EstimateAnswer::AppendExact(const Vector& column, size_t row) {
  for (const std::string_view name : {R"({"estimate": )", R"(, "low": )", R"(, "high": )"}) {
    text_ += name;
    HELIOS_TRY(AppendValue(column, row));
  }
  text_ += '}';
  return Status::Ok();
}

void EstimateAnswer::AppendEstimate(const Bounded& bounded) {
  text_ += R"({"estimate": )";
  AppendJsonDouble(bounded.estimate, &text_);
  if (!bounded.bounds.has_value()) {
    text_ += R"(, "low": null, "high": null})";
    return;
  }
  text_ += R"(, "low": )";
  AppendJsonDouble(bounded.bounds->low, &text_);
  text_ += R"(, "high": )";
  AppendJsonDouble(bounded.bounds->high, &text_);
  text_ += '}';
}

}  // namespace helios::exec
