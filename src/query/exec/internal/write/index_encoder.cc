#include "query/exec/internal/write/index_encoder.h"

#include <algorithm>
#include <cstring>

#include "common/base/codec.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/scan.h"
#include "storage_api/inverted_index.h"
#include "storage_api/vector_values.h"

namespace helios::exec {

bool HaveSameValues(const Vector& old_values, const Vector& new_values, size_t row_count) {
  if (old_values.RawData() != new_values.RawData() || old_values.kind() != new_values.kind() ||
      old_values.selection() != new_values.selection()) {
    return false;
  }
  if (old_values.validity().AllValid() && new_values.validity().AllValid()) return true;
  for (size_t row = 0; row < row_count; ++row) {
    if (old_values.IsNull(row) != new_values.IsNull(row)) return false;
  }
  return true;
}

IndexEncoder::IndexEncoder(const plan::IndexTarget& target, expr::EvalContext& context)
    : target_(target),
      columns_(KeyColumnsOf(*target.layout)),
      parts_(target.parts, context),
      context_(context) {
  if (target.predicate != nullptr) predicate_.emplace(*target.predicate, context);
}

Status IndexEncoder::Encode(const Chunk& rows, Entries* out) {
  const size_t count = rows.row_count();
  out->present.clear();
  if (predicate_) {
    Selection selected;
    HELIOS_TRY(predicate_->Select(rows, &selected));
    out->present.assign(count, false);
    for (SelectionIndex row : selected) out->present[row] = true;
  }
  HELIOS_TRY(parts_.Evaluate(rows, &out->values));
  out->parts.assign(count, std::string());
  out->is_null.assign(count, false);
  if (target_.layout->inverted) {
    // The evaluators write to the same vectors for the next rows, and the words are taken later.
    for (size_t i = 0; i < target_.parts.size(); ++i) {
      if (target_.parts[i]->kind == expr::ExprKind::kColumn) continue;
      out->values.column(i) = CopyVector(out->values.column(i), nullptr, count);
    }
    return Status::Ok();
  }
  if (target_.layout->vector.has_value()) return TakeVectors(count, out);
  for (size_t row = 0; row < count; ++row) {
    if (!out->Has(row)) continue;
    size_t null_count = 0;
    for (size_t i = 0; i < columns_.size(); ++i) {
      const Vector& value = out->values.column(i);
      HELIOS_TRY(AppendKey(columns_[i], value, row, &out->parts[row]));
      if (value.IsNull(row)) ++null_count;
    }
    out->is_null[row] =
        target_.partial_nulls_distinct ? null_count > 0 : null_count == columns_.size();
  }
  return Status::Ok();
}

bool IndexEncoder::GivesSame(const Chunk& old_rows, const Chunk& new_rows) const {
  bool is_same = true;
  const auto look = [&](const expr::Expr& expression) {
    if (expression.kind == expr::ExprKind::kColumn) {
      const uint32_t column = expr::As<expr::ColumnExpr>(expression).index;
      is_same = is_same && HaveSameValues(old_rows.column(column), new_rows.column(column),
                                          new_rows.row_count());
    }
    return is_same;
  };
  for (const expr::ExprPtr& part : target_.parts) {
    if (is_same) expr::Walk(*part, look);
  }
  if (is_same && target_.predicate != nullptr) expr::Walk(*target_.predicate, look);
  return is_same;
}

Result<std::vector<std::string>> IndexEncoder::WordsOf(const Entries& entries, size_t row) const {
  std::vector<std::string> words;
  HELIOS_TRY(AppendWordsOf(entries, row, &words));
  std::ranges::sort(words);
  words.erase(std::unique(words.begin(), words.end()), words.end());
  return words;
}

Status IndexEncoder::AppendWordsOf(const Entries& entries, size_t row,
                                   std::vector<std::string>* words) const {
  const std::vector<hidb::IndexPart>& parts = target_.layout->parts;
  for (size_t i = 0; i < parts.size(); ++i) {
    HELIOS_TRY(hidb::AppendWords({static_cast<uint8_t>(i), parts[i]}, entries.values.column(i), row,
                                 words));
  }
  return Status::Ok();
}

bool IndexEncoder::HaveSameWords(const Entries& left, const Entries& right, size_t row) const {
  for (size_t i = 0; i < target_.layout->parts.size(); ++i) {
    const Vector& a = left.values.column(i);
    const Vector& b = right.values.column(i);
    if (a.IsNull(row) != b.IsNull(row)) return false;
    if (a.IsNull(row)) continue;
    const size_t width = PhysicalWidth(a.physical());
    const bool is_same = a.physical() == PhysicalType::kVarlen
                             ? a.At<StringRef>(row) == b.At<StringRef>(row)
                             : std::memcmp(a.RawData() + a.Position(row) * width,
                                           b.RawData() + b.Position(row) * width, width) == 0;
    if (!is_same) return false;
  }
  return true;
}

// Rows without a vector that the metric can compare have no entry.
Status IndexEncoder::TakeVectors(size_t row_count, Entries* out) {
  const hidb::VectorIndexOptions& options = *target_.layout->vector;
  const Vector& vectors = out->values.column(0);
  if (out->present.empty()) out->present.assign(row_count, true);
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->present[row]) continue;
    out->present[row] = !vectors.IsNull(row) && hidb::HasDistances(options, vectors.View(row));
    if (!out->present[row]) continue;
    if (!options.is_text()) {
      out->parts[row] = vectors.View(row);
      continue;
    }
    if (term_counter_ == nullptr) term_counter_ = std::make_unique<textsearch::TermCounter>();
    HELIOS_TRY(out->parts[row],
               term_counter_->Count(options.configuration, context_.text_format.lookup,
                                    options.type, vectors.View(row)));
  }
  return Status::Ok();
}

void IndexEncoder::MakeEntry(const std::string& parts, std::string_view row_key, std::string* key,
                             std::string* value) const {
  if (target_.layout->vector.has_value()) {
    key->assign(row_key);
    *value = parts;
    return;
  }
  *key = parts;
  key->append(row_key);
  value->clear();
  AppendVarint(value, parts.size());
}

}  // namespace helios::exec
