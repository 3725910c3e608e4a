#include "protocol/oracle/calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace helios::protocol::oracle {
namespace {

constexpr uint32_t kBindCountMax = 65535, kCursorIdMax = 65535;
// For the values of all rows of a call, and for its executions.
constexpr size_t kValueCountMax = size_t{16} << 20;

// Options of kExecute.
constexpr uint64_t kParses = 0x1, kExecutes = 0x20, kFetches = 0x40, kCommits = 0x100,
                   kIsSql = 0x8000, kDescribes = 0x20000, kCollectsErrors = 0x80000;
// Its further numbers, and the flags among them.
constexpr size_t kCountIndex = 1, kIsQueryIndex = 7, kFlagsIndex = 9, kNumberCountMax = 32;
constexpr uint64_t kScrolls = 0x2, kCountsRows = 0x4000;

WireFormat DecodeFormat(Reader& reader, ClientForm form) {
  constexpr uint8_t kIsArray = 0x40, kHasNoValue = 0x80, kNationalForm = 2;
  constexpr uint64_t kWantsLobSize = 0x2000000;
  WireFormat format{.type = static_cast<WireType>(reader.Byte())};
  const uint8_t flags = reader.Byte();
  format.has_no_value = (flags & kHasNoValue) != 0;
  reader.Skip(form.has_raw_scale ? "pp" : "pn");  // Precision and scale.
  format.bytes_max = reader.NumberUpTo(UINT32_MAX);
  const uint64_t element_count = reader.Number();
  format.wants_lob_size = (reader.Number() & kWantsLobSize) != 0;
  reader.Text();  // The type of an object.
  reader.Skip("nn");
  format.is_national = reader.Byte() == kNationalForm;
  format.lob_units_ahead = reader.NumberUpTo(UINT32_MAX);
  reader.Number();  // Collation.
  if ((flags & kIsArray) != 0 && element_count > 0) {
    reader.Fail(Unsupported("an array of PL/SQL as a bind"));
  }
  if (!BindTypeOf(format.type).valid()) {
    reader.Fail(Unsupported(fmt::format("the network datatype {}", static_cast<int>(format.type))));
  }
  return format;
}

std::vector<WireFormat> DecodeFormats(Reader& reader, ClientForm form, size_t count) {
  std::vector<WireFormat> formats;
  while (formats.size() < count && reader.ok()) formats.push_back(DecodeFormat(reader, form));
  return formats;
}

StatementCall DecodeExecute(Reader& reader, ClientForm form) {
  const uint64_t options = reader.Number();
  StatementCall call{.cursor_id = reader.NumberUpTo(kCursorIdMax),
                     .describes = (options & kDescribes) != 0,
                     .executes = (options & kExecutes) != 0,
                     .commits = (options & kCommits) != 0,
                     .collects_errors = (options & kCollectsErrors) != 0,
                     .sends_returning = (options & kIsSql) == 0};
  reader.Pointer();
  const size_t text_bytes = reader.NumberUpTo(UINT32_MAX);
  reader.Pointer();
  const size_t number_count = reader.NumberUpTo(kNumberCountMax);
  reader.Skip("ppn");
  const uint32_t rows_ahead = reader.NumberUpTo(UINT32_MAX);
  reader.Skip("np");
  const size_t bind_count = reader.NumberUpTo(kBindCountMax);
  reader.Skip("pppppp");
  const size_t define_count = reader.NumberUpTo(kBindCountMax);
  if (reader.Number() != 0) reader.Fail(Unsupported("the notification of changes"));
  reader.Skip(
      "pppnpnn"
      "pnp"
      "pnpnp");
  std::string text = reader.Characters(text_bytes, form);
  if ((options & kParses) != 0) call.text = std::move(text);
  std::array<uint32_t, kNumberCountMax> numbers{};
  for (size_t i = 0; i < number_count; ++i) numbers[i] = static_cast<uint32_t>(reader.Number());
  if ((numbers[kFlagsIndex] & kScrolls) != 0) reader.Fail(Unsupported("a scrollable cursor"));
  call.counts_rows = (numbers[kFlagsIndex] & kCountsRows) != 0;
  call.execution_count = std::max(numbers[kCountIndex], 1U);
  if ((options & kFetches) != 0) {
    call.fetch_count = rows_ahead != 0 ? rows_ahead : numbers[kCountIndex];
  } else if (call.text.has_value() && call.executes && numbers[kIsQueryIndex] != 0) {
    call.fetch_count = rows_ahead;
  }
  call.binds = DecodeFormats(reader, form, bind_count);
  call.defines = DecodeFormats(reader, form, define_count);
  return call;
}

StatementCall DecodeDescribe(Reader& reader, ClientForm form) {
  reader.Byte();  // Which facts are wanted.
  StatementCall call{.function = Function::kDescribe, .cursor_id = reader.NumberUpTo(kCursorIdMax)};
  reader.Pointer();
  const size_t text_bytes = reader.NumberUpTo(UINT32_MAX);
  reader.Skip("npp");
  if (text_bytes > 0) call.text = reader.Characters(text_bytes, form);
  return call;
}

// A table has the columns of a query for all of it, which is only described.
StatementCall DecodeDescribeObject(Reader& reader, ClientForm form) {
  constexpr uint32_t kNameBytesMax = 1024;
  constexpr uint8_t kView = 2;  // Before it come any kind, and a table.
  reader.Pointer();
  const size_t name_bytes = reader.NumberUpTo(kNameBytesMax);
  if (reader.Byte() > kView) reader.Fail(Unsupported("describing what is no table or view"));
  reader.Skip("npn");
  return {.function = Function::kDescribeObject,
          .text = "SELECT * FROM " + reader.Characters(name_bytes, form)};
}

void DecodeBindValue(Reader& reader, const WireFormat& format, std::string* out) {
  if (format.type == WireType::kCursor) {
    if (reader.Number() != 0) AppendBigEndian(reader.NumberUpTo(kCursorIdMax), 2, out);
  } else if (format.is_lob()) {
    *out += reader.Text();
  } else {
    reader.AppendBytes(out);
  }
}

}  // namespace

StatementCall DecodeStatementCall(Function function, Reader& reader, ClientForm form) {
  constexpr uint64_t kCommitsAgain = 1;
  if (function == Function::kExecute) return DecodeExecute(reader, form);
  if (function == Function::kDescribe) return DecodeDescribe(reader, form);
  if (function == Function::kDescribeObject) return DecodeDescribeObject(reader, form);
  StatementCall call{.function = function, .cursor_id = reader.NumberUpTo(kCursorIdMax)};
  const uint32_t count = reader.NumberUpTo(UINT32_MAX);
  (function == Function::kExecuteAgain ? call.execution_count : call.fetch_count) =
      std::max(count, 1U);
  if (function == Function::kFetch) return call;
  call.executes = true;
  reader.Number();
  call.commits = (reader.Number() & kCommitsAgain) != 0;
  return call;
}

BindRows BindRows::Decode(Reader& reader, std::span<const WireFormat> formats,
                          const std::vector<bool>& is_sent, bool is_block, size_t row_count) {
  BindRows rows;
  rows.places_.assign(formats.size(), kNotSent);
  // Values that may be long come last in their row.
  std::vector<const WireFormat*> sent;
  for (const bool wants_late : {false, true}) {
    for (size_t i = 0; i < formats.size(); ++i) {
      const WireFormat& format = formats[i];
      const bool is_late = format.bytes_max > kInlineBytesMax && (!is_block || format.is_long());
      if (!is_sent[i] || is_late != wants_late) continue;
      rows.places_[i] = sent.size();
      sent.push_back(&format);
    }
  }
  rows.sent_count_ = sent.size();
  if (row_count * std::max<size_t>(sent.size(), 1) > kValueCountMax) {
    reader.Fail(Unsupported(fmt::format("a call with more than {} values", kValueCountMax)));
  }
  for (size_t row = 0; row < row_count && !sent.empty() && reader.ok(); ++row) {
    reader.Expect(MessageType::kRow);
    for (const WireFormat* format : sent) {
      DecodeBindValue(reader, *format, &rows.bytes_);
      rows.ends_.push_back(static_cast<uint32_t>(rows.bytes_.size()));
    }
  }
  return rows;
}

std::string_view BindRows::At(size_t row, size_t bind_index) const {
  if (places_[bind_index] == kNotSent) return {};
  const size_t index = row * sent_count_ + places_[bind_index];
  return std::string_view(bytes_).substr(ends_[index], ends_[index + 1] - ends_[index]);
}

LobCall DecodeLobCall(Reader& reader) {
  constexpr uint32_t kSnapshotNumbersMax = 16;
  LobCall call;
  std::array<size_t, 2> locator_bytes{};
  for (size_t& byte_count : locator_bytes) {
    const bool is_there = reader.Pointer();
    const size_t given = reader.NumberUpTo(UINT32_MAX);
    byte_count = is_there ? given : 0;
  }
  reader.Skip("nn");  // Offsets of 32 bits, which older clients had.
  const bool has_charset = reader.Pointer();
  reader.Pointer();
  call.wants_flag = reader.Pointer();
  call.operation = reader.Number();
  reader.Pointer();
  const size_t snapshot_numbers = reader.NumberUpTo(kSnapshotNumbersMax);
  call.offset = reader.Number();
  call.second_offset = reader.Number();
  const bool has_amount = reader.Pointer();
  reader.Skip("pnpnpn");
  call.locator = reader.Raw(locator_bytes[0]);
  call.second_locator = reader.Raw(locator_bytes[1]);
  if (has_charset) call.charset = reader.Number();
  reader.Skip(std::string(snapshot_numbers, 'n'));
  if (has_amount) call.amount = reader.Number();
  if (call.operation == kWriteLob) {
    reader.Expect(MessageType::kLobData);
    call.data = reader.Bytes();
  }
  return call;
}

std::vector<uint32_t> DecodeCursorIds(Reader& reader) {
  reader.Pointer();
  std::vector<uint32_t> ids(reader.NumberUpTo(kCursorIdMax));
  for (uint32_t& id : ids) id = reader.NumberUpTo(kCursorIdMax);
  return ids;
}

std::vector<std::pair<std::string, std::string>> DecodeTags(Reader& reader, ClientForm form) {
  constexpr uint32_t kTagBytesMax = 4096;
  struct Tag {
    uint64_t flag;
    std::string_view setting;
    size_t byte_count = 0;
  };
  // A field without a flag is a pointer and a number, like the others.
  Tag tags[] = {{0x1, "oracle.client_identifier"},
                {0x8, "application_name"},
                {0x10, "oracle.action"},
                {0x20, "oracle.execution_context"},
                {0, ""},
                {0x100, "oracle.client_info"},
                {0, ""},
                {0, ""},
                {0x200, "oracle.operation"}};
  reader.Skip("pp");
  const uint64_t flags = reader.Number();
  for (Tag& tag : tags) {
    const bool is_there = reader.Pointer();
    const uint64_t given = reader.Number();
    if (is_there && tag.flag != 0) tag.byte_count = given;
    if (tag.byte_count > kTagBytesMax) reader.Fail(Unsupported("a tag of more than 4096 bytes"));
  }
  std::vector<std::pair<std::string, std::string>> settings;
  for (const Tag& tag : tags) {
    std::string value = reader.Characters(tag.byte_count, form);
    if ((flags & tag.flag) != 0) settings.emplace_back(tag.setting, std::move(value));
  }
  return settings;
}

}  // namespace helios::protocol::oracle
