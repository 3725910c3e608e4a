#include "tools/importer/mysql/tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "common/base/hash.h"

namespace helios::importer::mysql {

namespace {

Column::Kind KindOfType(const std::string& type, const std::string& charset) {
  using enum Column::Kind;
  if (type == "json") return kJson;
  if (type == "bit") return kBits;
  if (type == "float" || type == "double") return kFloat;
  if (type == "decimal" || type == "year" || (type.ends_with("int") && !type.ends_with("point")))
    return kNumber;
  return !charset.empty() || type == "enum" || type == "set" || type.starts_with("date") ||
                 type.starts_with("time")
             ? kText
             : kBytes;
}

// Of enum('a','it''s').
std::vector<std::string> LabelsOfType(std::string_view type) {
  std::vector<std::string> labels;
  for (size_t at = type.find('\''); at < type.size(); at += 2) {
    std::string& label = labels.emplace_back();
    for (++at; at + 1 < type.size() && (type[at] != '\'' || type[at + 1] == '\''); ++at) {
      const bool is_escape = type[at] == '\\';
      if (is_escape || type[at] == '\'') ++at;
      label += is_escape && type[at] == 'n' ? '\n' : is_escape && type[at] == 'r' ? '\r' : type[at];
    }
  }
  return labels;
}

std::string LiteralOf(const Column& column, const Cell& cell) {
  using enum Column::Kind;
  if (!cell.has_value()) return "NULL";
  if (column.kind == kBytes)
    return fmt::format("X'{:02x}'",
                       fmt::join(std::vector<uint8_t>(cell->begin(), cell->end()), ""));
  if (column.kind == kText || column.kind == kJson ||
      cell->find_first_not_of("0123456789.e+-") != std::string::npos)
    return QuoteText(*cell);
  return column.kind == kFloat && !cell->contains('e') ? *cell + "e0" : *cell;
}

template <typename Part>
std::string JoinStored(const Table& table, std::string_view separator, const Part& part) {
  std::string all;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    const std::string one =
        table.columns[i].is_generated ? std::string() : part(table.columns[i], i);
    if (!one.empty()) all.append(all.empty() ? "" : separator).append(one);
  }
  return all;
}

// Without a key: any one of the rows with the very same bytes.
std::string WhereRowIs(const Table& table, const Row& row) {
  const bool has_key = table.has_key();
  return " WHERE " +
         JoinStored(table, " AND ",
                    [&](const Column& column, size_t i) -> std::string {
                      const std::string name = QuoteName(column.name);
                      if (has_key && !column.is_in_key) return "";
                      if (!row[i].has_value()) return name + " IS NULL";
                      if (column.kind == Column::Kind::kFloat)
                        return fmt::format("{} + 0e0 = {}", name, LiteralOf(column, row[i]));
                      if (column.kind == Column::Kind::kJson)
                        return fmt::format("{} = CAST({} AS JSON)", name, QuoteText(*row[i]));
                      return fmt::format("{}{} = {}",
                                         has_key || column.charset.empty() ? "" : "BINARY ", name,
                                         LiteralOf(column, row[i]));
                    }) +
         (has_key ? "" : " LIMIT 1");
}

// All numbers outside of quotes that may be doubles get one spelling.
std::string WithShortestDoubles(std::string_view text) {
  std::string out;
  bool is_quoted = false;
  while (!text.empty()) {
    size_t length = is_quoted && text.size() > 1 && text[0] == '\\' ? 2 : 1;
    if (text[0] == '"') is_quoted = !is_quoted;
    double number = 0;
    const auto [end, error] =
        std::from_chars(text.data(), text.data() + (is_quoted ? 0 : text.size()), number);
    if (error == std::errc()) length = static_cast<size_t>(end - text.data());
    out += error == std::errc() ? fmt::format("{}", number + 0.0)
                                : std::string(text.substr(0, length));
    text.remove_prefix(length);
  }
  return out;
}

}  // namespace

bool Table::has_key() const {
  return std::ranges::any_of(columns, &Column::is_in_key) &&
         std::ranges::none_of(columns,
                              [](const Column& one) { return one.is_in_key && one.is_generated; });
}

std::string Table::Select() const {
  using enum Column::Kind;
  std::vector<std::string> values;
  values.reserve(columns.size());
  for (const Column& one : columns) {
    // A FLOAT by itself shows only six digits.
    values.push_back(one.is_generated ? "NULL"
                                      : QuoteName(one.name) +
                                            (one.kind == kFloat                         ? " + 0e0"
                                             : one.kind == kBits || one.kind == kNumber ? " + 0"
                                                                                        : ""));
  }
  return fmt::format("SELECT {} FROM {}", fmt::join(values, ", "), QuoteName(name));
}

std::string Table::InsertHead() const {
  return fmt::format(
      "INSERT INTO {} ({}) VALUES ", QuoteName(name),
      JoinStored(*this, ",", [](const Column& column, size_t) { return QuoteName(column.name); }));
}

std::string Table::Values(const Row& row) const {
  return "(" +
         JoinStored(*this, ",",
                    [&row](const Column& column, size_t i) { return LiteralOf(column, row[i]); }) +
         ")";
}

std::string Table::Update(const Row& before, const Row& after) const {
  // Unchanged ones too, or ON UPDATE would set them.
  const std::string set = JoinStored(*this, ",", [&](const Column& column, size_t i) {
    return column.is_in_key && before[i] == after[i] && before != after
               ? std::string()
               : QuoteName(column.name) + "=" + LiteralOf(column, after[i]);
  });
  return fmt::format("UPDATE {} SET {}{}", QuoteName(name), set, WhereRowIs(*this, before));
}

std::string Table::Delete(const Row& row) const {
  return "DELETE FROM " + QuoteName(name) + WhereRowIs(*this, row);
}

uint64_t Table::Hash(const Row& row) const {
  std::string all;
  for (size_t i = 0; i < columns.size(); ++i) {
    const Cell& cell = row[i];
    const bool has_doubles =
        columns[i].kind == Column::Kind::kFloat || columns[i].kind == Column::Kind::kJson;
    all += !cell.has_value() ? "N" : QuoteText(has_doubles ? WithShortestDoubles(*cell) : *cell);
  }
  return HashBytes(all);
}

Result<Tables> ListTables(Client& source) {
  Tables tables;
  HELIOS_TRY(const auto names, source.Rows("SHOW FULL TABLES WHERE Table_type <> 'VIEW'"));
  for (const auto& row : names) tables[row.at(0)].name = row.at(0);
  HELIOS_TRY(
      const auto columns,
      source.Rows(
          "SELECT table_name, column_name, data_type, column_type, NULLIF(character_set_name, "
          "'binary'), generation_expression, column_key FROM information_schema.columns WHERE "
          "table_schema = DATABASE() ORDER BY ordinal_position"));
  for (const auto& row : columns) {
    const auto table = tables.find(row.at(0));
    if (table == tables.end()) continue;
    table->second.columns.push_back({row.at(1), KindOfType(row.at(2), row.at(4)),
                                     row.at(3).contains(" unsigned"), !row.at(5).empty(),
                                     row.at(6) == "PRI", row.at(4), LabelsOfType(row.at(3))});
  }
  return tables;
}

}  // namespace helios::importer::mysql
