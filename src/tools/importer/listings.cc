#include "tools/importer/internal/listings.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/base/hash.h"

namespace helios::importer {
namespace {

// These remove what they have read from the front of the text.
bool TakePrefix(std::string_view* text, std::string_view prefix) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

template <typename Number>
bool TakeNumber(std::string_view* text, Number* number) {
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), *number);
  text->remove_prefix(end - text->data());
  return error == std::errc();
}

}  // namespace

std::vector<std::string_view> SplitAt(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const size_t end = std::min(text.find(separator), text.size());
    if (end > 0) parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

int ReadMajorVersion(std::string_view text) {
  const size_t start = text.find(") ");
  if (start == std::string_view::npos) return 0;
  text.remove_prefix(start + 2);
  int version = 0;
  return TakeNumber(&text, &version) ? version : 0;
}

std::vector<DumpEntry> ReadDumpEntries(std::string_view listing) {
  std::vector<DumpEntry> entries;
  for (std::string_view line : SplitAt(listing, '\n')) {
    DumpEntry entry;
    if (TakeNumber(&line, &entry.number) && TakePrefix(&line, "; ") &&
        TakeNumber(&line, &entry.catalog_oid) && TakePrefix(&line, " ") &&
        TakeNumber(&line, &entry.oid) && TakePrefix(&line, " ")) {
      entry.title = line.substr(0, line.find_last_not_of(' ') + 1);
      entries.push_back(std::move(entry));
    }
  }
  return entries;
}

std::vector<Refusal> ReadRefusals(std::string_view errors) {
  std::vector<Refusal> refusals;
  int64_t entry_number = 0;
  for (std::string_view line : SplitAt(errors, '\n')) {
    if (TakePrefix(&line, "pg_restore: from TOC entry ")) {
      if (!TakeNumber(&line, &entry_number)) entry_number = 0;
    } else if (TakePrefix(&line, "pg_restore: error: ")) {
      TakePrefix(&line, "could not execute query: ");
      TakePrefix(&line, "ERROR:  ");
      if (refusals.empty() || refusals.back().entry_number != entry_number) {
        refusals.push_back({entry_number, std::string(line)});
      }
    }
  }
  return refusals;
}

uint64_t HashSchemaScript(std::string_view script) {
  uint64_t hash = 0;
  for (const std::string_view line : SplitAt(script, '\n')) {
    const bool is_identity = line.starts_with("ALTER TABLE ONLY ") &&
                             line.find(" REPLICA IDENTITY ") != std::string_view::npos;
    // Lines with a backslash have a random key.
    if (is_identity || line.starts_with("--") || line.starts_with('\\')) continue;
    hash = HashCombine(hash, HashBytes(line));
  }
  return hash;
}

std::vector<std::string> ReadNameList(std::string_view list) {
  std::vector<std::string> names(1);
  bool is_quoted = false;
  for (size_t i = 0; i < list.size(); ++i) {
    const char c = list[i];
    if (is_quoted && list.substr(i).starts_with("\"\"")) {
      names.back() += list[++i];
    } else if (c == '"') {
      is_quoted = !is_quoted;
    } else if (is_quoted) {
      names.back() += c;
    } else if (c == ',') {
      names.emplace_back();
    } else if (c != ' ') {
      names.back() += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
  }
  return names;
}

}  // namespace helios::importer
