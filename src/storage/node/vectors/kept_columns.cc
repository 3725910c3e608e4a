#include "storage/node/vectors/kept_columns.h"

#include <algorithm>
#include <bit>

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
// So many ordinals are asked in the time in which one row is looked at.
constexpr double kOrdinalsForRow = 1000;

// The index may grow by so many while it is searched; none of them is visible to the search.
constexpr uint32_t kOrdinalsToCome = 1 << 17;

uint64_t CountBits(const std::vector<uint64_t>& words) {
  uint64_t count = 0;
  for (const uint64_t word : words) count += static_cast<uint64_t>(std::popcount(word));
  return count;
}

void SetBit(std::vector<uint64_t>* words, uint32_t ordinal) {
  if (ordinal / 64 < words->size()) (*words)[ordinal / 64] |= uint64_t{1} << (ordinal % 64);
}

}  // namespace

std::vector<uint32_t> KeptColumns::OutputsOf(const expr::Expr& filter) {
  std::vector<uint32_t> outputs;
  expr::Walk(filter, [&outputs](const expr::Expr& node) {
    if (node.kind == expr::ExprKind::kColumn) {
      outputs.push_back(expr::As<expr::ColumnExpr>(node).index);
    }
    return true;
  });
  std::ranges::sort(outputs);
  outputs.erase(std::unique(outputs.begin(), outputs.end()), outputs.end());
  return outputs;
}

KeptColumns::Passing KeptColumns::NonePassing(uint32_t ordinal_count) {
  return {.words = std::vector<uint64_t>((ordinal_count + kOrdinalsToCome) / kWordBits, 0)};
}

bool KeptColumns::CanServe(const expr::Expr& filter) {
  return expr::IsSameForAll(filter) && !OutputsOf(filter).empty();
}

// The filter with its constants and the values of its parameters.
std::string KeptColumns::KeyOf(const hidb::ScanRequest& request) {
  std::string key = expr::ToString(*request.filter);
  for (const uint32_t output : OutputsOf(*request.filter)) {
    key += fmt::format("|{}={}", output, request.columns[output]);
  }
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

Status KeptColumns::Evaluate(const hidb::ScanRequest& request, size_t step,
                             std::vector<uint64_t>* words) const {
  expr::EvalContext no_context;
  expr::Evaluator filter(*request.filter,
                         request.context != nullptr ? *request.context : no_context);
  // Columns that the filter does not look at stand there as NULL.
  std::vector<int32_t> places;
  for (const uint32_t column : request.columns) places.push_back(PlaceOf(*request.table, column));
  Selection selection;
  for (size_t index = 0; index < pieces_.size(); index += step) {
    const Piece& piece = pieces_[index];
    Chunk rows;
    for (size_t output = 0; output < places.size(); ++output) {
      if (places[output] >= 0) {
        const auto place = static_cast<size_t>(places[output]);
        rows.AddColumn(piece.values.column(place));
        // Without a look at each row whether it is NULL.
        if (piece.value_counts[place] == kVectorRowsMax) rows.column(output).validity().Reset();
        continue;
      }
      const uint32_t column = request.columns[output];
      rows.AddColumn(column == hidb::kWriterColumn
                         ? Vector::ConstantNull({type_oid::kXid})
                         : Vector::ConstantNull(request.table->columns[column].type,
                                                request.table->columns[column].physical));
    }
    rows.SetRowCount(kVectorRowsMax);
    HELIOS_TRY(filter.Select(rows, &selection));
    const auto first = static_cast<uint32_t>(index * kVectorRowsMax);
    for (const SelectionIndex row : selection) SetBit(words, first + row);
  }
  return Status::Ok();
}

double KeptColumns::SampleShare(const hidb::ScanRequest& request, uint32_t ordinal_count) const {
  constexpr size_t kSampledChunks = 8;
  const size_t step = std::max<size_t>(pieces_.size() / kSampledChunks, 1);
  std::vector<uint64_t> words((ordinal_count + kWordBits - 1) / kWordBits, 0);
  if (!Evaluate(request, step, &words).ok()) return 0;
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
                                      uint32_t ordinal_count) {
  const std::vector<uint32_t> outputs = OutputsOf(*request.filter);
  const std::string key = KeyOf(request);
  sys::ReaderLock reading(mutex_);
  const bool has_columns =
      is_filled_ && table_->space == request.table->space &&
      std::ranges::all_of(outputs, [&](uint32_t output) HELIOS_REQUIRES_SHARED(mutex_) {
        return PlaceOf(*request.table, request.columns[output]) >= 0;
      });
  if (!has_columns) {
    reading.Unlock();
    Want(request, outputs);
    return {};
  }
  if (read_point.timestamp() < valid_from_) return {};

  std::vector<uint64_t> evaluated;  // To be remembered.
  Passing passing = NonePassing(ordinal_count);
  const auto known = evaluated_.find(key);
  const uint64_t change_number = first_touched_ + touched_.size();
  if (known == evaluated_.end()) {
    // A filter that comes again is worth knowing in full.
    const double share = SampleShare(request, ordinal_count);
    if (share * ordinal_count >
        kOrdinalsForRow * static_cast<double>(request.nearest->options.first_rows)) {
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
    if (!Evaluate(request, 1, &passing.words).ok()) return {};
    evaluated = passing.words;
  }
  // Under the same lock: what is not known now may be read again in the next moment.
  for (const auto& [ordinal, version] : unknown_) SetBit(&passing.words, ordinal);
  for (const Change& change : recent_) {
    if (!read_point.Sees(change.version)) SetBit(&passing.words, change.ordinal);
  }
  reading.Unlock();
  if (!evaluated.empty()) Remember(key, std::move(evaluated), change_number);
  passing.count = CountBits(passing.words);
  return {.passing = std::move(passing)};
}

void KeptColumns::Want(const hidb::ScanRequest& request, const std::vector<uint32_t>& outputs) {
  auto wanted = std::make_shared<hidb::ScanRequest>();
  wanted->table = request.table;
  for (const uint32_t output : outputs) {
    if (request.columns[output] == hidb::kWriterColumn) return;
    wanted->columns.push_back(request.columns[output]);
  }
  const sys::WriterLock writing(mutex_);
  if (is_refused_) return;
  // They are being read now.
  if (table_ != nullptr && table_->space == wanted->table->space &&
      std::ranges::all_of(wanted->columns, [&](uint32_t column) HELIOS_REQUIRES_SHARED(mutex_) {
        return PlaceOf(*wanted->table, column) >= 0;
      })) {
    return;
  }
  // Those of filters before go on being kept, as far as the table has them still.
  for (uint32_t column = 0; column < wanted->table->columns.size(); ++column) {
    if (PlaceOf(*wanted->table, column) >= 0 &&
        std::ranges::find(wanted->columns, column) == wanted->columns.end()) {
      wanted->columns.push_back(column);
    }
  }
  wanted_ = std::move(wanted);
}

// Layouts of a table before and after an ALTER TABLE have the same columns in other positions.
int32_t KeptColumns::PlaceOf(const hidb::TableLayout& table, uint32_t column) const {
  if (column == hidb::kWriterColumn || table_ == nullptr) return -1;
  for (size_t place = 0; place < columns_.size(); ++place) {
    if (table_->columns[columns_[place]].id == table.columns[column].id) {
      return static_cast<int32_t>(place);
    }
  }
  return -1;
}

std::shared_ptr<const hidb::ScanRequest> KeptColumns::wanted() const {
  const sys::ReaderLock lock(mutex_);
  return wanted_;
}

bool KeptColumns::is_filled() const {
  const sys::ReaderLock lock(mutex_);
  return is_filled_;
}

hidb::ScanRequest KeptColumns::Begin() {
  const sys::WriterLock lock(mutex_);
  HELIOS_CHECK(wanted_ != nullptr);
  table_ = wanted_->table;
  columns_ = wanted_->columns;
  wanted_ = nullptr;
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
  request.view.timestamp = kTimestampMax;
  return request;
}

KeptColumns::Piece& KeptColumns::PieceOf(uint32_t ordinal) {
  const size_t index = ordinal / kVectorRowsMax;
  while (pieces_.size() <= index) {
    Piece& piece = pieces_.emplace_back();
    piece.value_counts.assign(columns_.size(), 0);
    for (const uint32_t column : columns_) {
      Vector values(table_->columns[column].type, table_->columns[column].physical);
      for (size_t row = 0; row < kVectorRowsMax; ++row) values.SetNull(row);
      piece.values.AddColumn(std::move(values));
    }
  }
  return pieces_[index];
}

void KeptColumns::Store(uint32_t ordinal, const Chunk& rows, size_t row) {
  Piece& piece = PieceOf(ordinal);
  const size_t place = ordinal % kVectorRowsMax;
  for (size_t column = 0; column < columns_.size(); ++column) {
    const Vector& from = rows.column(column);
    Vector& to = piece.values.column(column);
    piece.value_counts[column] -= to.IsNull(place) ? 0 : 1;
    if (from.IsNull(row)) {
      to.SetNull(place);
      continue;
    }
    if (from.physical() == PhysicalType::kVarlen) string_bytes_ += from.View(row).size();
    to.CopyFrom(place, from, row);
    to.validity().SetValid(place);
    ++piece.value_counts[column];
  }
}

void KeptColumns::Add(uint32_t ordinal, const Chunk& rows, size_t row) {
  const sys::WriterLock lock(mutex_);
  // Changed while the table is scanned: it is read again.
  if (!unknown_.contains(ordinal)) Store(ordinal, rows, row);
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
  columns_.clear();
  pieces_.clear();
  recent_.clear();
  unknown_.clear();
  ForgetTouched();
  table_ = nullptr;
}

void KeptColumns::Renew() {
  const sys::WriterLock lock(mutex_);
  if (table_ == nullptr || wanted_ != nullptr) return;
  auto wanted = std::make_shared<hidb::ScanRequest>();
  wanted->table = table_;
  wanted->columns = columns_;
  wanted_ = std::move(wanted);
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

void KeptColumns::Refresh(uint32_t ordinal, Timestamp version, const Chunk& rows, size_t row) {
  const sys::WriterLock lock(mutex_);
  const auto found = unknown_.find(ordinal);
  if (found == unknown_.end() || found->second != version) return;
  Store(ordinal, rows, row);
  unknown_.erase(found);
  Touch(ordinal);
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
