#include "query/files/internal/json_table.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "common/base/canceled.h"
#include "common/sys/mutex.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/text.h"
#include "query/files/internal/column_names.h"
#include "query/files/internal/json_file.h"
#include "query/files/internal/value_kind.h"

namespace helios::files {

namespace {

// Nothing: only jsonb holds it.
using JsonKind = std::optional<ValueKind>;

JsonKind KindOfJson(std::string_view value) {
  if (value[0] == '{' || value[0] == '[') return std::nullopt;
  if (value == "null") return ValueKind::kNone;
  if (value[0] != '"') {
    const ValueKind kind = KindOf(value);
    return kind == ValueKind::kText ? ValueKind::kLongFloat : kind;
  }
  const ValueKind kind = KindOf(value.substr(1, value.size() - 2));
  return kind >= ValueKind::kDate ? kind : ValueKind::kText;
}

JsonKind MergeJson(JsonKind a, JsonKind b) {
  if (!a.has_value() || !b.has_value()) return std::nullopt;
  const ValueKind both = Merge(*a, *b);
  const auto is_string = [](ValueKind kind) {
    return kind == ValueKind::kNone || kind >= ValueKind::kDate;
  };
  return both != ValueKind::kText || (is_string(*a) && is_string(*b)) ? JsonKind(both)
                                                                      : std::nullopt;
}

Status AtLine(const std::string& path, const JsonPart& part, size_t index, Status status) {
  if (status.ok()) return status;
  ErrorInfo& info = status.mutable_info();
  info.message = fmt::format("line {} of \"{}\": {}", part.LineAt(part.values[index].begin), path,
                             info.message);
  info.context.clear();
  return status;
}

Status NotInSample(std::string_view what) {
  return Error(ErrorCode::kInvalidTextRepresentation)
      .Message("the sample has not shown {}", what)
      .Hint(
          "Say sample_size => -1 to look at all rows first, or name the column in the option "
          "types.");
}

class JsonTable : public Table {
 public:
  JsonTable(FileList files, const CsvOptions& options)
      : files_(std::move(files)), options_(options) {
    name_ = files_.Name();
  }

  Result<std::unique_ptr<Scan>> Open(const ScanOptions& options) const override;
  bool IsCurrent() const override { return files_.IsCurrent(); }
  const std::vector<std::string>& paths() const { return files_.paths(); }

  Result<std::unique_ptr<JsonFile>> OpenFile(size_t number) const {
    HELIOS_TRY(std::unique_ptr<TextSource> text,
               TextSource::Open(files_.file(number), options_.encoding));
    return std::make_unique<JsonFile>(paths()[number], std::move(text));
  }

  Status FindColumns(const std::atomic<bool>* canceled) {
    size_t row_count = 0, byte_count = 0;
    for (size_t number = 0; number < paths().size() && row_count < options_.sample_rows; ++number) {
      HELIOS_TRY(const std::unique_ptr<JsonFile> file, OpenFile(number));
      while (row_count < options_.sample_rows) {
        if (canceled != nullptr && canceled->load()) return Canceled();
        HELIOS_TRY(const JsonPart part, file->NextPart());
        if (part.values.empty()) break;
        for (size_t i = 0; i < part.values.size() && row_count < options_.sample_rows;
             ++i, ++row_count) {
          byte_count += part.ValueAt(i).size();
          HELIOS_TRY(AtLine(paths()[number], part, i, Sample(part.ValueAt(i))));
        }
      }
    }
    row_count_ =
        files_.CountBytes() * static_cast<double>(row_count) / static_cast<double>(byte_count + 1);
    MakeColumns();
    return Status::Ok();
  }

  // The text of each column's value.
  Status Split(std::string_view row, std::vector<std::string_view>* values) const {
    HELIOS_TRY(ValidateUtf8(row));
    HELIOS_TRY(ValidateJson(row));
    values->assign(columns_.size(), "null");
    if (!has_objects_) {
      (*values)[0] = row;
      return Status::Ok();
    }
    if (row[0] != '{') return NotInSample("a row that is no object");
    for (const JsonMember& member : JsonMembers(row)) {
      HELIOS_TRY(const std::string key, JsonUnescape(member.key));
      const auto place = places_.find(key);
      if (place == places_.end()) return NotInSample(fmt::format("the key {}", member.key));
      (*values)[place->second] = member.value;
    }
    return Status::Ok();
  }

  Status Store(size_t column, std::string_view value, const TextFormat& format, Vector* out,
               size_t row) const {
    if (value == "null") {
      out->SetNull(row);
      return Status::Ok();
    }
    const SqlType type = columns_[column].type;
    if (const JsonKind& known = kinds_[column]; known.has_value() && type.oid != type_oid::kText) {
      const JsonKind kind = KindOfJson(value);
      if (!kind.has_value() || !Takes(*known, *kind))
        return NotInSample(fmt::format("a value such as {:.60} for the column \"{}\"", value,
                                       columns_[column].name));
    }
    if (value[0] != '"' || type.oid == type_oid::kJsonb || type.oid == type_oid::kJson)
      return ParseText(type, value, format, out, row);
    HELIOS_TRY(const std::string text, JsonUnescape(value));
    return ParseText(type, text, format, out, row);
  }

 private:
  Status Sample(std::string_view row) {
    constexpr size_t kKeysMax = 1600;  // The columns of a table.
    HELIOS_TRY(ValidateUtf8(row));
    HELIOS_TRY(ValidateJson(row));
    has_objects_ = has_objects_ && row[0] == '{';
    if (!has_objects_) return Status::Ok();
    for (const JsonMember& member : JsonMembers(row)) {
      HELIOS_TRY(std::string key, JsonUnescape(member.key));
      const size_t place = places_.try_emplace(std::move(key), kinds_.size()).first->second;
      kinds_.resize(places_.size(), ValueKind::kNone);
      kinds_[place] = MergeJson(kinds_[place], KindOfJson(member.value));
    }
    has_objects_ = places_.size() <= kKeysMax;
    return Status::Ok();
  }

  void MakeColumns() {
    if (!has_objects_ || (places_.empty() && options_.types.empty())) {
      has_objects_ = false;
      places_ = {{"json", 0}};
      kinds_ = {std::nullopt};
    }
    // They may be missing in the sample.
    for (const auto& [key, type] : options_.types) places_.try_emplace(key, places_.size());
    kinds_.resize(places_.size());
    std::vector<std::string> keys(places_.size());
    for (const auto& [key, place] : places_) keys[place] = key;
    for (std::string& name : NameColumns(keys, options_.normalize_names)) {
      const JsonKind& kind = kinds_[columns_.size()];
      columns_.push_back(
          {std::move(name), kind.has_value() ? TypeOf(*kind) : SqlType{type_oid::kJsonb}});
    }
    for (const auto& [key, type] : options_.types) {
      columns_[places_[key]].type = type;
      kinds_[places_[key]].reset();
    }
  }

  const FileList files_;
  const CsvOptions options_;
  bool has_objects_ = true;
  std::map<std::string, size_t> places_;  // Of the columns, by key.
  std::vector<JsonKind> kinds_;           // Nothing: the column's type decides what it takes.
};

class JsonRows : public Rows {
 public:
  JsonRows(const JsonTable& table, std::shared_ptr<const ScanOptions> options, JsonPart part,
           size_t file)
      : table_(table),
        options_(std::move(options)),
        part_(std::move(part)),
        file_(file),
        memory_(options_->memory) {}

  size_t file() const override { return file_; }

  Status Next(Chunk* out) override {
    if (options_->memory != nullptr) HELIOS_TRY(memory_.Resize(part_.text.capacity()));
    *out = Chunk();
    for (const uint32_t column : options_->columns)
      out->AddColumn(Vector(table_.columns()[column].type));
    out->SetRowCount(std::min(kVectorRowsMax, part_.values.size() - next_));
    for (size_t row = 0; row < out->row_count(); ++row, ++next_)
      HELIOS_TRY(AtLine(table_.paths()[file_], part_, next_, ReadRow(row, out)));
    return Status::Ok();
  }

 private:
  Status ReadRow(size_t row, Chunk* out) {
    HELIOS_TRY(table_.Split(part_.ValueAt(next_), &values_));
    for (size_t i = 0; i < options_->columns.size(); ++i) {
      const uint32_t column = options_->columns[i];
      HELIOS_TRY(table_.Store(column, values_[column], options_->format, &out->column(i), row));
    }
    return Status::Ok();
  }

  const JsonTable& table_;
  const std::shared_ptr<const ScanOptions> options_;  // With the scan and its other parts.
  const JsonPart part_;
  const size_t file_;
  MemoryReservation memory_;
  size_t next_ = 0;
  std::vector<std::string_view> values_;
};

class JsonScan : public Scan {
 public:
  JsonScan(const JsonTable& table, const ScanOptions& options)
      : table_(table), options_(std::make_shared<const ScanOptions>(options)) {}

  Result<std::unique_ptr<Rows>> NextPart() override {
    const sys::MutexLock lock(mutex_);
    for (; number_ < table_.paths().size(); ++number_, file_.reset()) {
      if (options_->Skips(number_)) continue;
      if (file_ == nullptr) {
        HELIOS_TRY(file_, table_.OpenFile(number_));
      }
      HELIOS_TRY(JsonPart part, file_->NextPart());
      if (!part.values.empty())
        return std::make_unique<JsonRows>(table_, options_, std::move(part), number_);
    }
    return std::unique_ptr<Rows>();
  }

 private:
  const JsonTable& table_;
  const std::shared_ptr<const ScanOptions> options_;  // With the parts.
  sys::Mutex mutex_;
  size_t number_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::unique_ptr<JsonFile> file_ HELIOS_GUARDED_BY(mutex_);
};

Result<std::unique_ptr<Scan>> JsonTable::Open(const ScanOptions& options) const {
  return std::make_unique<JsonScan>(*this, options);
}

}  // namespace

Result<std::shared_ptr<const Table>> OpenJson(FileList files, const CsvOptions& options,
                                              const std::atomic<bool>* canceled) {
  auto table = std::make_shared<JsonTable>(std::move(files), options);
  HELIOS_TRY(table->FindColumns(canceled));
  return std::shared_ptr<const Table>(std::move(table));
}

}  // namespace helios::files
