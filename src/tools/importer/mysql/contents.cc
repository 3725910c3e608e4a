#include "tools/importer/mysql/contents.h"

#include <cstdlib>
#include <map>

namespace helios::importer::mysql {

namespace {

Result<std::pair<uint64_t, uint64_t>> SumRows(Client& side, const Table& table) {
  std::pair<uint64_t, uint64_t> count_and_sum;
  HELIOS_TRY(side.Stream(table.Select(), [&](const Row& row) {
    ++count_and_sum.first;
    count_and_sum.second += table.Hash(row);
    return CheckInterrupt();
  }));
  return count_and_sum;
}

Result<std::map<std::string, uint64_t>> ReadCounters(Client& side) {
  HELIOS_TRY(const auto rows,
             side.Rows("SELECT table_name, auto_increment FROM information_schema.tables WHERE "
                       "table_schema = DATABASE()"));
  std::map<std::string, uint64_t> counters;
  for (const auto& row : rows) counters[row.at(0)] = std::strtoull(row.at(1).c_str(), nullptr, 10);
  return counters;
}

Status CopyTable(Client& source, Client& target, const Table& table, Console& console) {
  constexpr size_t kStatementBytes = 1 << 20;
  std::string insert;
  uint64_t row_count = 0;
  const auto send = [&]() -> Status {
    if (insert.empty()) return Status::Ok();
    const Result<uint64_t> count = target.Run(std::exchange(insert, {}));
    if (!count.ok())
      return Error(count.status().code())
          .Message("table {}: {}", table.name, count.status().info().message);
    row_count += *count;
    console.Show("Copying " + table.name, std::nullopt,
                 Counted(static_cast<int64_t>(row_count), "row"));
    return CheckInterrupt();
  };
  HELIOS_TRY(source.Stream(table.Select(), [&](const Row& row) {
    insert += (insert.empty() ? table.InsertHead() : ",") + table.Values(row);
    return insert.size() < kStatementBytes ? Status::Ok() : send();
  }));
  return send();
}

}  // namespace

Status CopyRows(Client& source, Client& target, const Tables& tables, Console& console) {
  HELIOS_TRY(target.Run("SET foreign_key_checks = 0"));
  for (const auto& entry : tables) HELIOS_TRY(CopyTable(source, target, entry.second, console));
  console.Say(fmt::format("Copied {}.", Counted(std::ssize(tables), "table")));
  return Status::Ok();
}

Status CompareRows(Client& source, Client& target, const Tables& tables, Console& console) {
  std::vector<std::string> different;
  for (const auto& [name, table] : tables) {
    console.Show("Comparing", std::nullopt, name);
    HELIOS_TRY(const auto there, SumRows(source, table));
    HELIOS_TRY(const auto here, SumRows(target, table));
    if (here != there) different.push_back(name);
  }
  if (!different.empty())
    return Error(ErrorCode::kDataCorrupted)
        .Message("the rows of these tables differ: {}", Listed(different));
  console.Say("All tables are equal.");
  return Status::Ok();
}

Status CarryCounters(Client& source, Client& target) {
  if (!source.is_mariadb()) HELIOS_TRY(source.Run("SET information_schema_stats_expiry = 0"));
  HELIOS_TRY(const auto there, ReadCounters(source));
  HELIOS_TRY(auto here, ReadCounters(target));
  for (const auto& [table, next] : there) {
    if (next > here[table])
      HELIOS_TRY(
          target.Run(fmt::format("ALTER TABLE {} AUTO_INCREMENT = {}", QuoteName(table), next)));
  }
  return Status::Ok();
}

}  // namespace helios::importer::mysql
