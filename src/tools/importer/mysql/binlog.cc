#include "tools/importer/mysql/binlog.h"

#include <algorithm>
#include <array>
#include <cctype>

namespace helios::importer::mysql {

namespace {

enum EventType : uint8_t {
  kQuery = 2,
  kRotate = 4,
  kFormat = 15,
  kXid = 16,
  kLoadQuery = 18,
  kTableMap = 19,
  kOldWrite = 23,
  kOldUpdate = 24,
  kOldDelete = 25,
  kIncident = 26,
  kWrite = 30,
  kUpdate = 31,
  kDelete = 32,
  kXaPrepare = 38,
  kPartialUpdate = 39,
  kCompressedTransaction = 40,
  kFirstCompressedOfMariaDb = 165
};
constexpr size_t kHeaderBytes = 19;
constexpr size_t kTableIdBytes = 6;

Status CannotFollow(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the source has logged {}, which an import cannot follow", what)
      .Hint("Run the import with --abandon, and begin again.");
}

Result<uint64_t> ReadPacked(ByteReader* from) {
  HELIOS_TRY(const uint64_t first, ReadLittle(1, from));
  if (first < 252) return first;
  return ReadLittle(first == 254 ? 8 : first - 250, from);
}

Result<std::string_view> ReadShortName(ByteReader* from) {
  HELIOS_TRY(const uint64_t length, ReadLittle(1, from));
  HELIOS_TRY(const std::string_view name, from->Bytes(length + 1));
  return name.substr(0, length);
}

bool HasBit(std::string_view bitmap, size_t place) {
  return (bitmap[place / 8] >> (place % 8) & 1) != 0;
}

std::string Capitals(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<uint8_t>(c)));
  return upper;
}

bool HasWord(std::string_view text, std::string_view word) {
  const auto is_letter = [text](size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<uint8_t>(text[at])) != 0 || text[at] == '_');
  };
  for (size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
    if (!is_letter(at - 1) && !is_letter(at + word.size())) return true;
  }
  return false;
}

}  // namespace

void BinlogDecoder::EndTransaction() {
  is_in_transaction_ = false;
  mapped_.clear();
}

Status BinlogDecoder::DecodeQuery(ByteReader* from) {
  static constexpr auto kHarmless = std::to_array<std::string_view>(
      {"BEGIN", "SAVEPOINT ", "XA ", "ANALYZE ", "OPTIMIZE ", "FLUSH ", "GRANT ", "REVOKE ",
       "CREATE USER ", "ALTER USER ", "DROP USER ", "SET PASSWORD ", "DROP TEMPORARY ",
       "DROP /*!40005 TEMPORARY "});
  HELIOS_TRY(const std::string_view head, from->Bytes(13));
  HELIOS_TRY(from->Bytes(LoadLittleEndian<uint16_t>(head.data() + 11)));
  HELIOS_TRY(const std::string_view current, from->Bytes(static_cast<uint8_t>(head[8])));
  HELIOS_TRY(from->Bytes(1));
  const std::string statement = Capitals(from->rest());
  if (statement.starts_with("ROLLBACK") && !mapped_.empty()) return CannotFollow("a rollback");
  if (statement == "COMMIT" || statement == "ROLLBACK") {
    EndTransaction();
    return Status::Ok();
  }
  if (std::ranges::any_of(
          kHarmless, [&statement](std::string_view begin) { return statement.starts_with(begin); }))
    return Status::Ok();
  if (current != database_ && !HasWord(statement, Capitals(database_))) return Status::Ok();
  return CannotFollow(
      fmt::format("the statement \"{} ...\"",
                  statement.substr(0, statement.find(' ', statement.find(' ') + 1))));
}

Status BinlogDecoder::DecodeTableMap(ByteReader* from) {
  is_in_transaction_ = true;
  HELIOS_TRY(const uint64_t id, ReadLittle(kTableIdBytes, from));
  HELIOS_TRY(from->Bytes(2));
  HELIOS_TRY(const std::string_view database, ReadShortName(from));
  HELIOS_TRY(const std::string_view name, ReadShortName(from));
  if (database != database_) return Status::Ok();
  HELIOS_TRY(const uint64_t count, ReadPacked(from));
  // Indexes over expressions have hidden columns behind the others.
  const auto table = tables_.find(name);
  if (table == tables_.end() || count < table->second.columns.size() || count == 0)
    return CannotFollow(fmt::format("another definition of table {}", name));
  HELIOS_TRY(const std::string_view codes, from->Bytes(count));
  HELIOS_TRY(ReadPacked(from));
  MappedTable mapped{&table->second, {}};
  for (const uint8_t code : codes) {
    HELIOS_TRY(mapped.types.emplace_back(), ReadLoggedType(code, from));
  }
  mapped_.insert_or_assign(id, std::move(mapped));
  return Status::Ok();
}

Result<Row> BinlogDecoder::DecodeRow(const MappedTable& mapped, std::string_view present,
                                     ByteReader* from) {
  const std::vector<Column>& columns = mapped.table->columns;
  static const Column hidden{.is_generated = true};
  std::vector<size_t> places;
  for (size_t i = 0; i < mapped.types.size(); ++i) {
    if (HasBit(present, i)) {
      places.push_back(i);
    } else if (i < columns.size() && !columns[i].is_generated) {
      return CannotFollow("a part of a row (binlog_row_image)");
    }
  }
  if (places.empty()) return MalformedEvent();
  HELIOS_TRY(const std::string_view nulls, from->Bytes((places.size() + 7) / 8));
  Row row(columns.size());
  for (size_t i = 0; i < places.size(); ++i) {
    if (HasBit(nulls, i)) continue;
    const Column& column = places[i] < columns.size() ? columns[places[i]] : hidden;
    HELIOS_TRY(std::string value, ReadLoggedValue(mapped.types[places[i]], column, from));
    if (!column.is_generated) row[places[i]] = std::move(value);
  }
  return row;
}

Status BinlogDecoder::DecodeRows(uint8_t type, ByteReader* from, RowChanges* changes) {
  constexpr uint64_t kNoForeignKeyChecks = 2;
  HELIOS_TRY(const uint64_t id, ReadLittle(kTableIdBytes, from));
  const auto mapped = mapped_.find(id);
  if (mapped == mapped_.end()) return Status::Ok();
  if (type == kPartialUpdate)
    return CannotFollow("a part of a JSON value (binlog_row_value_options)");
  HELIOS_TRY(const uint64_t flags, ReadLittle(2, from));
  if (type >= kWrite) {
    HELIOS_TRY(const uint64_t extra_bytes, ReadLittle(2, from));
    HELIOS_TRY(from->Bytes(extra_bytes - 2));
  }
  HELIOS_TRY(const uint64_t count, ReadPacked(from));
  if (count != mapped->second.types.size()) return MalformedEvent();
  changes->table = mapped->second.table;
  changes->checks_foreign_keys = (flags & kNoForeignKeyChecks) == 0;
  std::vector<std::pair<std::vector<Row>*, std::string_view>> images;
  if (type != kWrite && type != kOldWrite) images.emplace_back(&changes->before, "");
  if (type != kDelete && type != kOldDelete) images.emplace_back(&changes->after, "");
  for (auto& image : images) {
    HELIOS_TRY(image.second, from->Bytes((count + 7) / 8));
  }
  while (!from->empty()) {
    for (const auto& image : images) {
      HELIOS_TRY(image.first->emplace_back(), DecodeRow(mapped->second, image.second, from));
    }
  }
  return Status::Ok();
}

Result<RowChanges> BinlogDecoder::Decode(std::string_view event) {
  if (event.size() < kHeaderBytes + checksum_bytes_.value_or(0)) return MalformedEvent();
  const auto type = static_cast<uint8_t>(event[4]);
  const auto end = LoadLittleEndian<uint32_t>(event.data() + 13);
  RowChanges changes;
  ByteReader from(
      event.substr(kHeaderBytes, event.size() - kHeaderBytes - checksum_bytes_.value_or(0)));
  if (type == kFormat) {
    checksum_bytes_ = event[event.size() - 5] == 1 ? 4 : 0;
  } else if (type == kRotate) {
    if (!checksum_bytes_.has_value()) return changes;  // It repeats where the reading begins.
    if (is_in_transaction_) return CannotFollow("half of a transaction");
    HELIOS_TRY(position_.offset, ReadLittle(8, &from));
    position_.file = from.rest();
    return changes;
  } else if (type == kQuery) {
    HELIOS_TRY(DecodeQuery(&from));
  } else if (type == kXid || type == kXaPrepare) {
    if (type == kXaPrepare && !mapped_.empty()) return CannotFollow("an XA transaction");
    EndTransaction();
  } else if (type == kTableMap) {
    HELIOS_TRY(DecodeTableMap(&from));
  } else if ((type >= kOldWrite && type <= kOldDelete) || (type >= kWrite && type <= kDelete) ||
             type == kPartialUpdate) {
    HELIOS_TRY(DecodeRows(type, &from, &changes));
  } else if (type == kIncident || type == kLoadQuery || type == kCompressedTransaction ||
             type >= kFirstCompressedOfMariaDb) {
    return CannotFollow(type == kIncident    ? "an incident"
                        : type == kLoadQuery ? "LOAD DATA as a statement"
                                             : "a compressed event");
  }
  if (!is_in_transaction_) position_.offset = std::max<uint64_t>(position_.offset, end);
  return changes;
}

}  // namespace helios::importer::mysql
