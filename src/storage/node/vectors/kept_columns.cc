#include "storage/node/vectors/kept_columns.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "common/expr/evaluator.h"
#include "common/expr/same_for_all.h"
#include "common/types/io.h"

namespace helios::storage {
namespace {

// Filters whose answers are remembered, and changes since then that may be patched in.
constexpr size_t kEvaluatedMax = 64;
constexpr size_t kPatchedMax = 4096;
constexpr size_t kTouchedMax = 1 << 20;
constexpr uint32_t kWordBits = 64;
// Beyond so many, the operands of earlier filters make room.
constexpr size_t kOperandsMax = 32;

// The index may grow by so many while it is searched; none of them is visible to the search.
constexpr uint32_t kOrdinalsToCome = 1 << 17;

uint64_t CountBits(const std::vector<uint64_t>& words) {
  uint64_t count = 0;
  for (const uint64_t word : words) count += static_cast<uint64_t>(std::popcount(word));
  return count;
}

// Layouts of a table before and after an ALTER TABLE have the same columns in other positions.
uint32_t PositionOf(const hidb::TableLayout& table, const FilterOperand& operand) {
  const auto found = std::ranges::find_if(
      table.columns, [&](const auto& column) { return column.id == operand.column_id; });
  return static_cast<uint32_t>(found - table.columns.begin());
}

void SetBit(std::vector<uint64_t>* words, uint32_t ordinal) {
  if (ordinal / 64 < words->size()) (*words)[ordinal / 64] |= uint64_t{1} << (ordinal % 64);
}

}  // namespace

KeptColumns::Passing KeptColumns::NonePassing(uint32_t ordinal_count) {
  return {.words = std::vector<uint64_t>((ordinal_count + kOrdinalsToCome) / kWordBits, 0)};
}

bool KeptColumns::CanServe(const expr::Expr& filter) {
  return expr::IsSameForAll(filter) && !OutputsOf(filter).empty();
}

// The filter with its constants and the values of its parameters.
std::string KeptColumns::KeyOf(const hidb::ScanRequest& request, const SplitFilter& split) const {
  std::string key =
      fmt::format("{}|{}", expr::Hash(*split.condition), expr::ToString(*split.condition));
  for (const FilterOperand& operand : split.operands) key += fmt::format("|{}", PlaceOf(operand));
  expr::Walk(*request.filter, [&](const expr::Expr& node) {
    if (node.kind != expr::ExprKind::kParameter || request.context == nullptr) return true;
    const uint32_t slot = expr::As<expr::ParameterExpr>(node).slot;
    const Value& value = request.context->parameters[slot];
    key += fmt::format("|${}", slot);
    if (!value.is_null()) {
      std::string text;
      const Result<std::string> shown = FormatTextValue(value, request.context->text_format);
      key += "=" + (shown.ok() ? *shown : std::string());
    }
    return true;
  });
  return key;
}

Status KeptColumns::Evaluate(const hidb::ScanRequest& request, const SplitFilter& split,
                             size_t step, std::vector<uint64_t>* words) const {
  expr::EvalContext no_context;
  expr::Evaluator filter(*split.condition,
                         request.context != nullptr ? *request.context : no_context);
  std::vector<size_t> places;
  places.reserve(split.operands.size());
  for (const FilterOperand& operand : split.operands) places.push_back(PlaceOf(operand));
  Selection selection;
  for (size_t index = 0; index < pieces_.size(); index += step) {
    const Piece& piece = pieces_[index];
    const auto first = static_cast<uint32_t>(index * kVectorRowsMax);
    Chunk rows;
    for (const size_t place : places) {
      rows.AddColumn(piece.values.column(place));
      // Without a look at each row whether it is NULL.
      if (piece.value_counts[place] == kVectorRowsMax) rows.columns().back().validity().Reset();
      if (piece.failed[place].none()) continue;
      for (uint32_t row = 0; row < kVectorRowsMax; ++row) {
        if (piece.failed[place][row]) SetBit(words, first + row);
      }
    }
    rows.SetRowCount(kVectorRowsMax);
    HELIOS_TRY(filter.Select(rows, &selection));
    for (const SelectionIndex row : selection) SetBit(words, first + row);
  }
  return Status::Ok();
}

double KeptColumns::SampleShare(const hidb::ScanRequest& request, const SplitFilter& split,
                                uint32_t ordinal_count) const {
  constexpr size_t kSampledChunks = 8;
  const size_t step = std::max(pieces_.size() / kSampledChunks, kSampledChunks);
  std::vector<uint64_t> words((ordinal_count + kWordBits - 1) / kWordBits, 0);
  if (!Evaluate(request, split, step, &words).ok()) return 0;
  const size_t piece_count = (pieces_.size() + step - 1) / step;
  const size_t sampled_count = std::min<size_t>(ordinal_count, piece_count * kVectorRowsMax);
  return static_cast<double>(CountBits(words)) / static_cast<double>(sampled_count);
}

void KeptColumns::Remember(const std::string& key, std::vector<uint64_t> words,
                           uint64_t change_number) {
  const sys::WriterLock writing(mutex_);
  if (change_number < first_touched_) return;  // Begun anew meanwhile.
  if (evaluated_.size() >= kEvaluatedMax) {
    evaluated_.erase(std::ranges::min_element(evaluated_, {},
                                              [](const auto& entry) { return entry.second.used; }));
  }
  evaluated_[key] = {std::move(words), change_number, ++use_number_};
}

KeptColumns::Answer KeptColumns::Find(const hidb::ScanRequest& request, const ReadPoint& read_point,
                                      uint32_t ordinal_count, double ordinals_for_row) {
  const std::optional<SplitFilter> split = SplitIntoOperands(request);
  if (!split.has_value()) return {};
  sys::ReaderLock reading(mutex_);
  if (!Keeps(*request.table, *split)) {
    reading.Unlock();
    Want(request, *split);
    return {};
  }
  if (!is_filled_ || read_point.timestamp() < valid_from_) return {};

  const std::string key = KeyOf(request, *split);
  std::vector<uint64_t> evaluated;  // To be remembered.
  Passing passing = NonePassing(ordinal_count);
  const auto known = evaluated_.find(key);
  const uint64_t change_number = first_touched_ + touched_.size();
  if (known == evaluated_.end()) {
    // A filter that comes again is worth knowing in full.
    const double share = SampleShare(request, *split, ordinal_count);
    if (share * ordinal_count >
        ordinals_for_row * static_cast<double>(request.nearest->options.first_rows)) {
      reading.Unlock();
      Remember(key, {}, change_number);
      return {.passing_share = share};
    }
  }
  if (known != evaluated_.end() && !known->second.words.empty() &&
      change_number - known->second.change_number <= kPatchedMax) {
    const std::vector<uint64_t>& words = known->second.words;
    std::copy_n(words.begin(), std::min(words.size(), passing.words.size()), passing.words.begin());
    for (uint64_t at = known->second.change_number; at < change_number; ++at) {
      SetBit(&passing.words, touched_[at - first_touched_]);
    }
  } else {
    // An error may come of a row that the reader does not see: the search finds out.
    if (!Evaluate(request, *split, 1, &passing.words).ok()) return {};
    evaluated = passing.words;
  }
  // Under the same lock: what is not known now may be read again in the next moment.
  for (const auto& [ordinal, version] : unknown_) SetBit(&passing.words, ordinal);
  for (const Change& change : recent_) {
    if (!read_point.Sees(change.version)) SetBit(&passing.words, change.ordinal);
  }
  reading.Unlock();
  if (!evaluated.empty()) Remember(key, std::move(evaluated), change_number);

  return {.passing = std::move(passing)};
}

void KeptColumns::Want(const hidb::ScanRequest& request, const SplitFilter& split) {
  const sys::WriterLock writing(mutex_);
  if (is_refused_ || Keeps(*request.table, split)) return;
  std::vector<FilterOperand> wanted = split.operands;
  // Those of filters before go on being kept, as far as the table has their columns still.
  for (const FilterOperand& operand : wanted_table_ != nullptr ? wanted_ : operands_) {
    if (wanted.size() < kOperandsMax &&
        PositionOf(*request.table, operand) < request.table->columns.size() &&
        std::ranges::count(wanted, operand) == 0) {
      wanted.push_back(operand);
    }
  }
  wanted_table_ = request.table;
  wanted_ = std::move(wanted);
}

size_t KeptColumns::PlaceOf(const FilterOperand& operand) const {
  return static_cast<size_t>(std::ranges::find(operands_, operand) - operands_.begin());
}

bool KeptColumns::Keeps(const hidb::TableLayout& table, const SplitFilter& split) const {
  return table_ != nullptr && table_->space == table.space &&
         std::ranges::all_of(split.operands,
                             [this](const FilterOperand& operand) HELIOS_REQUIRES_SHARED(mutex_) {
                               return PlaceOf(operand) < operands_.size();
                             });
}

hidb::SpaceId KeptColumns::wanted_table() const {
  const sys::ReaderLock lock(mutex_);
  return wanted_table_ == nullptr ? 0 : wanted_table_->space;
}

bool KeptColumns::is_filled() const {
  const sys::ReaderLock lock(mutex_);
  return is_filled_;
}

hidb::ScanRequest KeptColumns::Begin() {
  const sys::WriterLock lock(mutex_);
  HELIOS_CHECK(wanted_table_ != nullptr);
  table_ = std::exchange(wanted_table_, nullptr);
  operands_ = std::exchange(wanted_, {});
  columns_.clear();
  for (const FilterOperand& operand : operands_) {
    const uint32_t column = PositionOf(*table_, operand);
    if (std::ranges::count(columns_, column) == 0) columns_.push_back(column);
  }
  is_filled_ = false;
  pieces_.clear();
  recent_.clear();
  unknown_.clear();
  ForgetTouched();
  string_bytes_ = 0;
  hidb::ScanRequest request;
  request.table = table_;
  request.columns = columns_;
  request.ranges.emplace_back();
  request.with_row_key = true;

  return request;
}

KeptColumns::Piece& KeptColumns::PieceOf(uint32_t ordinal) {
  const size_t index = ordinal / kVectorRowsMax;
  while (pieces_.size() <= index) {
    Piece& piece = pieces_.emplace_back();
    piece.value_counts.assign(operands_.size(), 0);
    piece.failed.resize(operands_.size());
    for (const FilterOperand& operand : operands_) {
      Vector values(operand.value->type, operand.value->physical);
      for (size_t row = 0; row < kVectorRowsMax; ++row) values.SetNull(row);
      piece.values.AddColumn(std::move(values));
    }
  }
  return pieces_[index];
}

void KeptColumns::StoreOperand(size_t place, std::span<const uint32_t> ordinals,
                               const Vector& column) {
  expr::EvalContext no_context;
  expr::Evaluator evaluator(*operands_[place].value, no_context);
  Chunk rows;
  rows.AddColumn(column);
  rows.SetRowCount(ordinals.size());
  Vector from;
  const bool has_failed = !evaluator.Evaluate(rows, &from).ok();
  for (size_t row = 0; row < ordinals.size(); ++row) {
    if (has_failed && ordinals.size() > 1) {
      StoreOperand(place, ordinals.subspan(row, 1),
                   Vector::Dictionary(
                       column, std::make_shared<Selection>(1, static_cast<SelectionIndex>(row))));
      continue;
    }
    Piece& piece = PieceOf(ordinals[row]);
    const size_t at = ordinals[row] % kVectorRowsMax;
    Vector& to = piece.values.column(place);
    piece.failed[place][at] = has_failed;
    piece.value_counts[place] -= to.IsNull(at) ? 0 : 1;
    if (has_failed || from.IsNull(row)) {
      to.SetNull(at);
      continue;
    }
    if (from.physical() == PhysicalType::kVarlen) string_bytes_ += from.View(row).size();
    to.CopyFrom(at, from, row);
    to.validity().SetValid(at);
    ++piece.value_counts[place];
  }
}

void KeptColumns::Store(std::span<const std::pair<uint32_t, Timestamp>> ordinals,
                        const Chunk& rows) {
  const sys::WriterLock lock(mutex_);
  auto selection = std::make_shared<Selection>();
  std::vector<uint32_t> stored;
  for (size_t row = 0; row < ordinals.size(); ++row) {
    const auto [ordinal, version] = ordinals[row];
    const auto changed = unknown_.find(ordinal);
    if ((changed == unknown_.end() ? 0 : changed->second) != version) continue;
    selection->push_back(static_cast<SelectionIndex>(row));
    stored.push_back(ordinal);
    if (version == 0) continue;
    unknown_.erase(changed);
    Touch(ordinal);
  }
  for (size_t place = 0; place < operands_.size() && !stored.empty(); ++place) {
    const auto column =
        std::ranges::find(columns_, PositionOf(*table_, operands_[place])) - columns_.begin();
    StoreOperand(place, stored,
                 Vector::Dictionary(rows.column(static_cast<size_t>(column)), selection));
  }
}

bool KeptColumns::IsTooLarge() const {
  constexpr size_t kStringBytesMax = size_t{256} << 20;
  const sys::ReaderLock lock(mutex_);
  return string_bytes_ > kStringBytesMax;
}

void KeptColumns::Refuse() {
  Clear();
  const sys::WriterLock lock(mutex_);
  is_refused_ = true;
}

void KeptColumns::Clear() {
  const sys::WriterLock lock(mutex_);
  is_filled_ = false;
  operands_.clear();
  columns_.clear();
  pieces_.clear();
  recent_.clear();
  unknown_.clear();
  ForgetTouched();
  table_ = nullptr;
}

void KeptColumns::Renew() {
  const sys::WriterLock lock(mutex_);
  if (table_ == nullptr || wanted_table_ != nullptr) return;
  wanted_table_ = table_;
  wanted_ = operands_;
}

void KeptColumns::Finish(Timestamp timestamp) {
  const sys::WriterLock lock(mutex_);
  valid_from_ = timestamp;
  is_filled_ = true;
}

void KeptColumns::NoteChanged(uint32_t ordinal, Timestamp version) {
  const sys::WriterLock lock(mutex_);
  if (table_ == nullptr) return;
  PieceOf(ordinal);
  unknown_[ordinal] = version;
  recent_.push_back({ordinal, version});
  Touch(ordinal);
}

void KeptColumns::Touch(uint32_t ordinal) {
  if (touched_.size() == kTouchedMax) ForgetTouched();
  touched_.push_back(ordinal);
}

// What was evaluated goes too: nobody knows what to ask again.
void KeptColumns::ForgetTouched() {
  first_touched_ += touched_.size() + 1;
  touched_.clear();
  evaluated_.clear();
}

std::vector<std::pair<uint32_t, Timestamp>> KeptColumns::changed() const {
  const sys::ReaderLock lock(mutex_);
  return {unknown_.begin(), unknown_.end()};
}

std::shared_ptr<const hidb::TableLayout> KeptColumns::table() const {
  const sys::ReaderLock lock(mutex_);
  return table_;
}

std::vector<uint32_t> KeptColumns::columns() const {
  const sys::ReaderLock lock(mutex_);
  return columns_;
}

void KeptColumns::Settle(Timestamp watermark) {
  const sys::WriterLock lock(mutex_);
  std::erase_if(recent_, [watermark](const Change& change) { return change.version <= watermark; });
}

}  // namespace helios::storage
