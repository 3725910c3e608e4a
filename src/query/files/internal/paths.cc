#include "query/files/internal/paths.h"

#include <algorithm>
#include <iterator>
#include <optional>

#include "common/s3/client.h"

namespace helios::files {
namespace {

constexpr size_t kFilesMax = 100'000;
constexpr std::string_view kWildcards = "*?[";

bool HasWildcard(std::string_view text) {
  return text.find_first_of(kWildcards) != std::string_view::npos;
}

// Whether `c` is in the set that begins behind `pattern`'s bracket. `length`: of the whole set with
// its brackets; nothing when the bracket is never closed and so stands for itself.
std::optional<bool> IsInSet(char c, std::string_view pattern, size_t* length) {
  size_t at = 1;
  const bool is_negated = at < pattern.size() && (pattern[at] == '!' || pattern[at] == '^');
  if (is_negated) ++at;
  bool is_in = false;
  for (const size_t first = at; at < pattern.size(); ++at) {
    if (pattern[at] == ']' && at > first) {
      *length = at + 1;
      return is_in != is_negated;
    }
    if (at + 2 < pattern.size() && pattern[at + 1] == '-' && pattern[at + 2] != ']') {
      is_in |= pattern[at] <= c && c <= pattern[at + 2];
      at += 2;
    } else {
      is_in |= pattern[at] == c;
    }
  }
  return std::nullopt;
}

Status TooManyFiles() {
  return Error(ErrorCode::kProgramLimitExceeded)
      .Message("more than {} files match the path", kFilesMax);
}

// Replaces `paths` by what the next part of the pattern finds below them.
Result<std::vector<std::string>> Descend(const std::vector<std::string>& paths,
                                         std::string_view part, bool is_last) {
  std::vector<std::string> found;
  for (const std::string& path : paths) {
    const std::string prefix = path.empty() || path.ends_with('/') ? path : path + "/";
    if (!HasWildcard(part)) {
      std::string next = prefix + std::string(part);
      if (sys::PathExists(next)) found.push_back(std::move(next));
      continue;
    }
    const Result<std::vector<std::string>> names = sys::ListDirectory(path.empty() ? "." : path);
    if (!names.ok()) {
      // Only directories have entries: other matches of the parts before lead nowhere.
      if (names.status().Is(ErrorCode::kInsufficientPrivilege)) return names.status();
      continue;
    }
    for (const std::string& name : *names) {
      if (name[0] == '.' && part[0] != '.') continue;
      if (!MatchesPattern(name, part)) continue;
      std::string next = prefix + name;
      const Result<bool> is_directory = sys::IsDirectory(next);
      if (!is_directory.ok() || *is_directory == is_last) continue;
      found.push_back(std::move(next));
    }
    if (found.size() > kFilesMax) return TooManyFiles();
  }
  return found;
}

// A last ** stands for all files at any depth.
std::vector<std::string_view> SplitPath(std::string_view path) {
  std::vector<std::string_view> parts;
  for (size_t begin = 0; begin < path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    if (end > begin) parts.push_back(path.substr(begin, end - begin));
    begin = end + 1;
  }
  if (!parts.empty() && parts.back() == "**") parts.emplace_back("*");
  return parts;
}

Status AddDirectoriesBelow(std::vector<std::string>* paths) {
  constexpr int kDepthMax = 32;
  std::vector<std::string> level = *paths;
  for (int depth = 0; !level.empty(); ++depth) {
    if (depth == kDepthMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("\"**\" leads through more than {} directories", kDepthMax)
          .Hint("A symbolic link may lead back to a directory above it.");
    }
    HELIOS_TRY(level, Descend(level, "*", /*is_last=*/false));
    paths->insert(paths->end(), level.begin(), level.end());
  }
  return Status::Ok();
}

Result<std::vector<FilePath>> FindOnServer(const std::string& path) {
  if (!HasWildcard(path) || sys::PathExists(path)) return std::vector{FilePath{path}};
  std::vector<std::string> found = {path.starts_with('/') ? "/" : ""};
  const std::vector<std::string_view> parts = SplitPath(path);
  for (size_t i = 0; i < parts.size(); ++i) {
    if (parts[i] == "**") {
      HELIOS_TRY(AddDirectoriesBelow(&found));
    } else {
      HELIOS_TRY(found, Descend(found, parts[i], i + 1 == parts.size()));
    }
    std::ranges::sort(found);
    found.erase(std::unique(found.begin(), found.end()), found.end());
  }
  std::vector<FilePath> files(found.size());
  for (size_t i = 0; i < found.size(); ++i) files[i].text = std::move(found[i]);
  return files;
}

bool MatchesParts(const std::vector<std::string_view>& names,
                  const std::vector<std::string_view>& parts) {
  // By the number of names: whether the parts so far match just these.
  std::vector<bool> reached(names.size() + 1);
  reached[0] = true;
  for (const std::string_view part : parts) {
    std::vector<bool> next = part == "**" ? reached : std::vector<bool>(reached.size());
    for (size_t i = 0; i < names.size(); ++i) {
      if (names[i][0] == '.' && part[0] != '.') continue;
      if (part == "**" ? next[i] : reached[i] && MatchesPattern(names[i], part)) next[i + 1] = true;
    }
    reached = std::move(next);
  }
  return reached.back();
}

Result<std::vector<FilePath>> FindObjects(const FilePath& pattern) {
  std::vector<FilePath> found;
  const auto add = [&](const s3::Object& object) {
    found.push_back({pattern.store->location().url + "/" + object.name, pattern.store, object.size,
                     object.etag});
  };
  const std::string name = pattern.ObjectName();
  if (!HasWildcard(name)) {
    HELIOS_TRY(const std::optional<s3::Object> object, pattern.store->Find(name));
    if (object.has_value()) add(*object);
    return found;
  }
  const std::vector<std::string_view> parts = SplitPath(name);
  HELIOS_TRY(pattern.store->List(name.substr(0, name.find_first_of(kWildcards)), "",
                                 [&](const s3::Object& object) {
                                   if (MatchesParts(SplitPath(object.name), parts)) add(object);
                                   return found.size() <= kFilesMax;
                                 }));
  if (found.size() > kFilesMax) return TooManyFiles();
  return found;
}

}  // namespace

// Only the last star has to give back characters.
bool MatchesPattern(std::string_view name, std::string_view pattern) {
  size_t at = 0;
  size_t in_pattern = 0;
  std::optional<size_t> star;
  size_t star_at = 0;
  while (at < name.size()) {
    size_t length = 1;
    bool is_match = false;
    if (in_pattern < pattern.size()) {
      const char c = pattern[in_pattern];
      if (c == '*') {
        star = in_pattern++;
        star_at = at;
        continue;
      }
      is_match = c == '?' || c == name[at];
      if (c == '[') {
        is_match = IsInSet(name[at], pattern.substr(in_pattern), &length).value_or(is_match);
      }
    }
    if (is_match) {
      ++at;
      in_pattern += length;
    } else if (star.has_value()) {
      in_pattern = *star + 1;
      at = ++star_at;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', in_pattern) == std::string_view::npos;
}

std::string FilePath::ObjectName() const { return text.substr(store->location().url.size() + 1); }

Result<std::vector<FilePath>> FindFiles(const FilePath& pattern) {
  HELIOS_TRY(std::vector<FilePath> found,
             pattern.store != nullptr ? FindObjects(pattern) : FindOnServer(pattern.text));
  if (found.empty())
    return Error(ErrorCode::kUndefinedFile).Message("no file matches \"{}\"", pattern.text);
  return found;
}

Result<FileList> FileList::Find(std::vector<FilePath> patterns) {
  FileList list;
  list.patterns_ = std::move(patterns);
  for (const FilePath& pattern : list.patterns_) {
    HELIOS_TRY(std::vector<FilePath> found, FindFiles(pattern));
    std::ranges::move(found, std::back_inserter(list.files_));
  }
  std::ranges::transform(list.files_, std::back_inserter(list.paths_), &FilePath::text);
  if (list.files_[0].store != nullptr) return list;
  Result<sys::FileIdentity> first = sys::IdentifyRegularFile(list.paths_[0]);
  if (!first.ok()) {
    Status status = std::move(first).status();
    const Result<bool> is_directory = sys::IsDirectory(list.paths_[0]);
    if (is_directory.ok() && *is_directory) {
      status.mutable_info().hint = fmt::format("Name its files, as in '{}/*.csv'.", list.paths_[0]);
    }
    return status;
  }
  list.first_ = *first;
  return list;
}

std::string FileList::Name() const {
  return paths_.size() == 1 ? paths_[0]
                            : fmt::format("{} and {} more", paths_[0], paths_.size() - 1);
}

double FileList::CountBytes() const {
  double byte_count = 0;
  for (const FilePath& file : files_) {
    byte_count += static_cast<double>(file.size);
    if (file.store != nullptr) continue;
    const Result<sys::FileIdentity> identity = sys::IdentifyRegularFile(file.text);
    if (identity.ok()) byte_count += static_cast<double>(identity->size);
  }
  return byte_count;
}

bool FileList::IsCurrent() const {
  if (std::ranges::any_of(patterns_, [](const FilePath& one) { return one.store != nullptr; }))
    return false;
  const Result<FileList> now = Find(patterns_);
  return now.ok() && now->paths_ == paths_ && now->first_ == first_;
}

}  // namespace helios::files
