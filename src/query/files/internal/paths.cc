#include "query/files/internal/paths.h"

#include <algorithm>
#include <iterator>
#include <optional>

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
    if (found.size() > kFilesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("more than {} files match the path", kFilesMax);
    }
  }
  return found;
}

Result<std::vector<std::string>> ExpandPaths(const std::vector<std::string>& patterns) {
  std::vector<std::string> paths;
  for (const std::string& pattern : patterns) {
    HELIOS_TRY(std::vector<std::string> found, ExpandPath(pattern));
    paths.insert(paths.end(), std::make_move_iterator(found.begin()),
                 std::make_move_iterator(found.end()));
  }
  return paths;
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

Result<std::vector<std::string>> ExpandPath(const std::string& path) {
  if (!HasWildcard(path) || sys::PathExists(path)) return std::vector{path};
  if (path.find("**") != std::string::npos) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("\"**\" in a path is not supported")
        .Hint("Write one * for each level of directories.");
  }
  std::vector<std::string> found = {path.starts_with('/') ? "/" : ""};
  for (size_t begin = 0; begin < path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    if (end > begin) {
      const std::string_view part = std::string_view(path).substr(begin, end - begin);
      HELIOS_TRY(found, Descend(found, part, end == path.size()));
    }
    begin = end + 1;
  }
  if (found.empty()) {
    return Error(ErrorCode::kUndefinedFile).Message("no file matches \"{}\"", path);
  }
  std::ranges::sort(found);
  return found;
}

Result<FileList> FileList::Find(std::vector<std::string> patterns) {
  FileList list;
  list.patterns_ = std::move(patterns);
  HELIOS_TRY(list.paths_, ExpandPaths(list.patterns_));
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

bool FileList::IsCurrent() const {
  const Result<std::vector<std::string>> paths = ExpandPaths(patterns_);
  if (!paths.ok() || *paths != paths_) return false;
  const Result<sys::FileIdentity> first = sys::IdentifyRegularFile(paths_[0]);
  return first.ok() && *first == first_;
}

Result<std::unique_ptr<sys::File>> OpenRegular(const std::string& path) {
  const Result<sys::FileIdentity> identity = sys::IdentifyRegularFile(path);
  if (!identity.ok()) return identity.status();
  return sys::File::OpenForRead(path);
}

}  // namespace helios::files
