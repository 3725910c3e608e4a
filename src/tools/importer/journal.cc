#include "tools/importer/internal/journal.h"

#include <fmt/format.h>

#include <utility>

#include "cdc/pgclient/quote.h"
#include "tools/importer/internal/listings.h"

namespace helios::importer {

std::vector<std::string> WordsOf(std::string_view text) {
  const std::vector<std::string_view> words = SplitAt(text, ' ');
  return {words.begin(), words.end()};
}

Result<Journal> Journal::AtSource(Site& site, const std::string& publication) {
  return Read(site, "PUBLICATION " + pgclient::QuoteName(publication),
              "SELECT obj_description(oid, 'pg_publication') FROM pg_publication WHERE pubname = " +
                  pgclient::QuoteText(publication));
}

Result<Journal> Journal::AtTarget(Site& site) {
  return Read(site, fmt::format("SCHEMA {}", kJournalSchema),
              "SELECT obj_description(oid, 'pg_namespace') FROM pg_namespace WHERE nspname = " +
                  pgclient::QuoteText(kJournalSchema));
}

Result<Journal> Journal::Read(Site& site, std::string object, const std::string& query) {
  HELIOS_TRY(const pgclient::Rows rows, site.Query(query));
  Journal journal(site, std::move(object));
  journal.exists_ = rows.row_count() > 0;
  for (const std::string_view line : SplitAt(rows.Text(0, 0), '\n')) {
    const size_t space = line.find(' ');
    if (space == std::string_view::npos) continue;
    journal.Set(std::string(line.substr(0, space)), std::string(line.substr(space + 1)));
  }
  return journal;
}

std::string Journal::Get(std::string_view name) const {
  const auto found = notes_.find(name);
  return found == notes_.end() ? "" : found->second;
}

Status Journal::Save(const std::string& statements) {
  std::string text;
  for (const auto& [name, value] : notes_) {
    if (!value.empty()) text += fmt::format("{} {}\n", name, value);
  }
  HELIOS_TRY(site_->Run(fmt::format("{}; {}; COMMENT ON {} IS {}", statements,
                                    exists_ ? "" : "CREATE " + object_, object_,
                                    pgclient::QuoteText(text))));
  exists_ = true;
  return Status::Ok();
}

Status Journal::Save(const std::string& name, std::string value, const std::string& statements) {
  Set(name, std::move(value));
  return Save(statements);
}

Status Journal::Drop(const std::string& statements) {
  if (exists_) HELIOS_TRY(site_->Run(fmt::format("{}; DROP {}", statements, object_)));
  exists_ = false;
  notes_.clear();
  return Status::Ok();
}

}  // namespace helios::importer
