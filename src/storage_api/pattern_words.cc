// What texts must hold for a pattern to match them. A pattern is cut into pieces of which every
// character is known: a matching text has the trigrams of all pieces. Of a regular expression, a
// group is taken by itself, and an alternative asks for the pieces of one branch.
#include <algorithm>
#include <optional>

#include "common/types/text.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {
namespace {

// Collects characters of a sequence into pieces.
class Pieces {
 public:
  Pieces(const EntryPart& part, bool opens_left) : part_(part) { piece_.opens_left = opens_left; }

  void Add(std::string_view character) { piece_.text.append(character); }
  // Something unknown follows.
  void Cut() { Close(/*opens_right=*/true, /*opens_left=*/true); }
  // Nothing follows, or nothing that belongs to a word.
  void End() { Close(/*opens_right=*/false, /*opens_left=*/false); }
  void Require(EntryQuery query) { queries_.push_back(std::move(query)); }
  EntryQuery Take() { return FindAll(std::move(queries_)); }

 private:
  void Close(bool opens_right, bool opens_left) {
    piece_.opens_right = opens_right;
    if (!piece_.text.empty()) queries_.push_back(FindPiece(part_, std::move(piece_)));
    piece_ = {"", opens_left, false};
  }

  const EntryPart& part_;
  TextPiece piece_;
  std::vector<EntryQuery> queries_;
};

std::string_view TakeCharacter(std::string_view* rest) {
  const size_t bytes =
      std::min(rest->size(), Utf8CharBytes(static_cast<unsigned char>(rest->front())));
  const std::string_view character = rest->substr(0, bytes);
  rest->remove_prefix(bytes);
  return character;
}

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsLetterOrDigit(char c) {
  return IsDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// The part of regular expressions that is understood. At anything else the reader gives up, and the
// whole expression counts as one that any text may match.
class RegexReader {
 public:
  RegexReader(const EntryPart& part, std::string_view pattern) : part_(part), rest_(pattern) {}

  EntryQuery Read() {
    // Other syntax, or options that change the meaning of what follows.
    if (rest_.starts_with("***")) return {};
    if (rest_.starts_with("(?i)") || rest_.starts_with("(?c)")) rest_.remove_prefix(4);
    EntryQuery query = Branches(0);
    return is_understood_ && rest_.empty() ? std::move(query) : EntryQuery();
  }

 private:
  static constexpr int kDepthMax = 50;

  EntryQuery GiveUp() {
    is_understood_ = false;
    return {};
  }
  bool Take(std::string_view token) {
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  EntryQuery Branches(int depth) {
    if (depth > kDepthMax) return GiveUp();
    std::vector<EntryQuery> branches;
    do {
      branches.push_back(Sequence(depth));
    } while (is_understood_ && Take("|"));
    return FindAny(std::move(branches));
  }

  EntryQuery Sequence(int depth) {
    Pieces pieces(part_, /*opens_left=*/true);
    while (is_understood_ && !rest_.empty() && rest_[0] != '|' && rest_[0] != ')') {
      if (Take("^") || Take("$")) {
        pieces.End();  // Beside them there is a line's end, if anything.
      } else if (Take("(")) {
        pieces.Cut();
        EntryQuery group = Group(depth);
        if (IsThere(Quantifier())) pieces.Require(std::move(group));
      } else {
        const std::optional<std::string_view> character = Atom();
        const Repeated repeated = Quantifier();
        if (!character.has_value()) {
          pieces.Cut();
        } else if (repeated == Repeated::kOnce) {
          pieces.Add(*character);
        } else {
          if (IsThere(repeated)) pieces.Add(*character);
          pieces.Cut();
        }
      }
    }
    pieces.Cut();
    return pieces.Take();
  }

  // Behind the opening parenthesis.
  EntryQuery Group(int depth) {
    if (rest_.starts_with("?") && !Take("?:")) return GiveUp();
    EntryQuery query = Branches(depth + 1);
    if (!Take(")")) return GiveUp();
    return query;
  }

  // One character: which, if that is known.
  std::optional<std::string_view> Atom() {
    if (Take(".")) return std::nullopt;
    if (Take("[")) {
      SkipBrackets();
      return std::nullopt;
    }
    if (std::string_view("*+?").find(rest_[0]) != std::string_view::npos) GiveUp();  // An error.
    if (!Take("\\")) return TakeCharacter(&rest_);
    if (rest_.empty()) {
      GiveUp();
      return std::nullopt;
    }
    if (!IsLetterOrDigit(rest_[0])) return TakeCharacter(&rest_);
    // Classes, ends of words and control characters have one letter. Codes and references go on.
    constexpr std::string_view kOneLetter = "dwsDWSmMyYAZaBefnrtv";
    if (kOneLetter.find(rest_[0]) == std::string_view::npos) GiveUp();
    rest_.remove_prefix(1);
    return std::nullopt;
  }

  void SkipBrackets() {
    Take("^");
    for (bool is_first = true; !rest_.empty(); is_first = false) {
      if (!is_first && Take("]")) return;
      if (rest_[0] == '[' && rest_.size() > 1 &&
          std::string_view(":.=").find(rest_[1]) != std::string_view::npos) {
        const std::string end = {rest_[1], ']'};
        const size_t at = rest_.find(end, 2);
        if (at == std::string_view::npos) break;
        rest_.remove_prefix(at + 2);
        continue;
      }
      if (Take("\\") && rest_.empty()) break;
      TakeCharacter(&rest_);
    }
    GiveUp();
  }

  enum class Repeated : uint8_t { kOnce, kOftenPerhaps, kOften };
  static bool IsThere(Repeated repeated) { return repeated != Repeated::kOftenPerhaps; }

  Repeated Quantifier() {
    Repeated repeated = Repeated::kOnce;
    if (Take("*") || Take("?")) {
      repeated = Repeated::kOftenPerhaps;
    } else if (Take("+")) {
      repeated = Repeated::kOften;
    } else if (rest_.size() > 1 && rest_[0] == '{' && IsDigit(rest_[1])) {
      repeated = rest_[1] == '0' ? Repeated::kOftenPerhaps : Repeated::kOften;
      const size_t end = rest_.find('}');
      if (end == std::string_view::npos) {
        GiveUp();
        return repeated;
      }
      rest_.remove_prefix(end + 1);
    } else {
      return repeated;
    }
    Take("?");  // Non-greedy.
    return repeated;
  }

  const EntryPart& part_;
  std::string_view rest_;
  bool is_understood_ = true;
};

}  // namespace

EntryQuery FindLike(const EntryPart& part, std::string_view pattern) {
  Pieces pieces(part, /*opens_left=*/false);
  while (!pattern.empty()) {
    const std::string_view character = TakeCharacter(&pattern);
    if (character == "%" || character == "_") {
      pieces.Cut();
    } else if (character != "\\") {
      pieces.Add(character);
    } else if (!pattern.empty()) {
      pieces.Add(TakeCharacter(&pattern));
    } else {
      return {};  // An error, if a text gets so far.
    }
  }
  pieces.End();
  return pieces.Take();
}

EntryQuery FindRegex(const EntryPart& part, std::string_view pattern) {
  return RegexReader(part, pattern).Read();
}

}  // namespace helios::hidb
