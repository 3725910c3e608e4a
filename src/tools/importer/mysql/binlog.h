#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "tools/importer/mysql/binlog_values.h"

namespace helios::importer::mysql {

struct Position {
  std::string file;
  uint64_t offset = 0;

  // The numbers of files get more digits.
  bool operator<(const Position& other) const {
    return std::tuple(file.size(), file, offset) <
           std::tuple(other.file.size(), other.file, other.offset);
  }
};

// What one event does to a table.
struct RowChanges {
  const Table* table = nullptr;
  bool checks_foreign_keys = true;
  std::vector<Row> before;  // Empty for an INSERT.
  std::vector<Row> after;   // Empty for a DELETE.
};

// Reads the events of a binlog of MySQL 8 or MariaDB, for the tables of one database.
//
// Thread safety: none. Lifetime: the tables outlive it.
class BinlogDecoder {
 public:
  BinlogDecoder(std::string database, const Tables& tables, Position start)
      : database_(std::move(database)), tables_(tables), position_(std::move(start)) {}

  // 0A000 for whatever may change the database and is no whole row: DDL, XA, compressed events.
  Result<RowChanges> Decode(std::string_view event);
  // Behind the last whole transaction. Reading may begin there again.
  const Position& position() const { return position_; }
  bool is_in_transaction() const { return is_in_transaction_; }

 private:
  struct MappedTable {
    const Table* table;
    std::vector<LoggedType> types;
  };
  Status DecodeQuery(ByteReader* from);
  Status DecodeTableMap(ByteReader* from);
  Status DecodeRows(uint8_t type, ByteReader* from, RowChanges* changes);
  static Result<Row> DecodeRow(const MappedTable& mapped, std::string_view present,
                               ByteReader* from);
  void EndTransaction();

  const std::string database_;
  const Tables& tables_;
  Position position_;
  std::optional<size_t> checksum_bytes_;  // None until the first file has described itself.
  bool is_in_transaction_ = false;
  std::map<uint64_t, MappedTable>
      mapped_;  // Those of the database in this transaction, by their ids.
};

}  // namespace helios::importer::mysql
