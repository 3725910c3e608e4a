#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// At the target, this empty schema marks an import that has not ended.
inline constexpr const char* kJournalSchema = "heliosdb_import";

// The words of a text, between spaces.
std::vector<std::string> WordsOf(std::string_view text);

// What an import has done to a database, kept in that database as the comment of an object. So a
// note can commit with the change that it tells of, and any machine can resume.
//
// The text has a line "name value" for each note. Whoever owns the object can write it, so values
// never become part of a statement unchecked.
//
// Thread safety: none. The site must outlive it.
class Journal {
 public:
  static Result<Journal> AtSource(Site& site, const std::string& publication);
  static Result<Journal> AtTarget(Site& site);

  bool exists() const { return exists_; }
  // Empty if there is no such note.
  std::string Get(std::string_view name) const;
  bool Has(std::string_view name) const { return !Get(name).empty(); }
  // Kept by the next Save.
  void Set(const std::string& name, std::string value) { notes_[name] = std::move(value); }
  // Makes the object if it is missing. `statements` commit together with the notes.
  Status Save(const std::string& statements = "");
  Status Save(const std::string& name, std::string value, const std::string& statements = "");
  Status Drop(const std::string& statements = "");

 private:
  Journal(Site& site, std::string object) : site_(&site), object_(std::move(object)) {}
  static Result<Journal> Read(Site& site, std::string object, const std::string& query);

  Site* site_;
  std::string object_;  // As in "SCHEMA heliosdb_import".
  bool exists_ = false;
  std::map<std::string, std::string, std::less<>> notes_;
};

}  // namespace helios::importer
