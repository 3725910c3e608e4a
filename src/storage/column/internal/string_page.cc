// Pages of strings, and of numerics that have no common scale.

#include <algorithm>

#include "common/types/text.h"
#include "storage/column/internal/page_reader.h"
#include "storage/column/internal/string_list.h"

namespace helios::column {
namespace {

// Gives char(n) its blanks back.
Result<std::string_view> Pad(std::string_view text, uint32_t padded_length, std::string* scratch) {
  const size_t length = Utf8Length(text);
  if (length > padded_length) return DamagedPage("string longer than its type");
  if (length == padded_length) return text;
  // `text` may lie in the scratch already.
  if (text.data() == scratch->data()) {
    scratch->resize(text.size());
  } else {
    scratch->assign(text);
  }
  scratch->append(padded_length - length, ' ');
  return std::string_view(*scratch);
}

Status PadAll(const PageHead& head, size_t count, Vector* strings) {
  if (head.padded_length == 0) return Status::Ok();
  StringRef* const refs = strings->Data<StringRef>();
  std::string scratch;
  for (size_t index = 0; index < count; ++index) {
    HELIOS_TRY(const std::string_view padded,
               Pad(refs[index].view(), head.padded_length, &scratch));
    refs[index] = strings->StoreString(padded);
  }
  return Status::Ok();
}

Status StoreString(const PageHead& head, const StringList& list, uint32_t index, size_t out_row,
                   Vector* out) {
  std::string scratch;
  HELIOS_TRY(std::string_view text, list.At(index, &scratch));
  if (head.padded_length > 0) {
    HELIOS_TRY(text, Pad(text, head.padded_length, &scratch));
  }
  out->SetString(out_row, text);
  return Status::Ok();
}

class StringPage final : public PageReader {
 public:
  StringPage(PageHead head, StringList strings)
      : PageReader(std::move(head)), strings_(std::move(strings)) {}

 private:
  Status ReadValues(const RowChoice& rows, Vector* out) override {
    *out = Vector(head().spec.type, head().spec.physical);
    StringRef* const to = out->Data<StringRef>();
    if (rows.selection == nullptr) {
      HELIOS_TRY(strings_.Read(rows.first, rows.count, to, out));
    } else {
      HELIOS_TRY(strings_.Read(rows.first, *rows.selection, to, out));
    }
    return PadAll(head(), rows.count, out);
  }
  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    return StoreString(head(), strings_, row, out_row, out);
  }

  const StringList strings_;
};

class StringDictionaryPage final : public PageReader {
 public:
  StringDictionaryPage(PageHead head, StringList strings, IntegerStream codes)
      : PageReader(std::move(head)), strings_(std::move(strings)), codes_(std::move(codes)) {}

 private:
  // The code of a NULL is that of an entry behind the strings.
  uint32_t entry_count() const { return strings_.count() + (head().has_null_entry ? 1 : 0); }

  Status ReadValues(const RowChoice& rows, Vector* out) override {
    if (!has_entries_) {
      HELIOS_TRY(DecodeEntries());
    }
    if (const auto constant = codes_.ConstantIn(rows.first, rows.span())) {
      if (static_cast<uint64_t>(*constant) >= entry_count()) return DamagedPage("code");
      return ShowConstant(static_cast<size_t>(*constant), out);
    }
    auto codes = std::make_shared<Selection>(kVectorRowsMax);
    HELIOS_TRY(ReadCodes(codes_, rows, entry_count(), codes->data()));
    codes->resize(rows.count);
    *out = Vector::OfEntries(entries_, entry_count(), std::move(codes));
    return Status::Ok();
  }

  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    HELIOS_TRY(const size_t code, ReadCode(codes_, row, entry_count()));
    if (code == strings_.count()) {
      out->SetNull(out_row);
      return Status::Ok();
    }
    return StoreString(head(), strings_, static_cast<uint32_t>(code), out_row, out);
  }

  Status DecodeEntries() {
    const size_t room = (entry_count() + kVectorRowsMax - 1) / kVectorRowsMax * kVectorRowsMax;
    entries_ = Vector(head().spec.type, head().spec.physical, room);
    StringRef* const to = entries_.Data<StringRef>();
    for (uint32_t first = 0; first < strings_.count(); first += kVectorRowsMax) {
      const size_t count = std::min<size_t>(strings_.count() - first, kVectorRowsMax);
      HELIOS_TRY(strings_.Read(first, count, to + first, &entries_));
    }
    HELIOS_TRY(PadAll(head(), strings_.count(), &entries_));
    if (head().has_null_entry) {
      to[strings_.count()] = StringRef();
      entries_.SetNull(strings_.count());
    }
    has_entries_ = true;
    return Status::Ok();
  }

  Status ShowConstant(size_t entry, Vector* out) const {
    if (entry == strings_.count()) {
      *out = Vector::ConstantNull(head().spec.type, head().spec.physical);
      return Status::Ok();
    }
    *out = Vector(head().spec.type, head().spec.physical, 1);
    out->Set(0, entries_.Data<StringRef>()[entry]);
    out->ReferenceHeaps(entries_);
    out->MakeConstant();
    return Status::Ok();
  }

  const StringList strings_;
  const IntegerStream codes_;
  Vector entries_;
  bool has_entries_ = false;
};

}  // namespace

OpenedPage OpenStrings(PageHead head, PageBody body) {
  HELIOS_TRY(StringList strings,
             StringList::Open(body.from, head.row_count, body.sections, body.owner));
  return std::make_unique<StringPage>(std::move(head), std::move(strings));
}

OpenedPage OpenStringDictionary(PageHead head, PageBody body) {
  HELIOS_TRY(const uint64_t string_count, body.from->Varint());
  if (string_count > head.row_count) return DamagedPage("more entries than rows");
  HELIOS_TRY(StringList strings, StringList::Open(body.from, static_cast<uint32_t>(string_count),
                                                  body.sections, body.owner));
  HELIOS_TRY(IntegerStream codes,
             IntegerStream::Open(body.from, head.row_count, body.sections, body.owner));
  return std::make_unique<StringDictionaryPage>(std::move(head), std::move(strings),
                                                std::move(codes));
}

}  // namespace helios::column
