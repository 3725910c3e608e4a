// Words of documents. jsonb_ops has each name and each scalar by itself; strings in arrays count as
// names, because the operator ? finds both. jsonb_path_ops has a hash of each scalar and of the
// names on its way: fewer rows share such a word, and names alone cannot be searched.
#include <vector>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/types/array.h"
#include "common/types/codec/key_codec.h"
#include "common/types/json/json.h"
#include "common/types/json/jsonpath.h"
#include "common/types/numeric/numeric.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {
namespace {

// A scalar of a canonical document, or a name in front of one.
struct Token {
  std::string_view text;
  bool is_name = false;
  bool is_element = false;  // Of an array. A scalar that is a whole document counts as one.
  uint64_t path = 0;        // A hash of the names that lead to it.
};

uint64_t PathBelow(uint64_t path, std::string_view name) {
  return HashCombine(path, HashBytes(name));
}

// The end of the string that begins at `at` with its quote.
size_t StringEnd(std::string_view json, size_t at) {
  for (++at; json[at] != '"'; ++at) {
    if (json[at] == '\\') ++at;
  }
  return at + 1;
}

// Calls `visit` for each token, in one pass however deep the document is.
template <typename Visit>
Status VisitTokens(std::string_view json, Visit visit) {
  struct Level {
    bool is_object;
    bool expects_name;
    uint64_t path;    // Of the array or object,
    uint64_t member;  // and of the member that is being read.
  };
  std::vector<Level> levels;
  for (size_t at = 0; at < json.size();) {
    const char c = json[at];
    Level* const level = levels.empty() ? nullptr : &levels.back();
    const bool is_in_object = level != nullptr && level->is_object;
    const uint64_t path = level == nullptr ? 0 : (level->is_object ? level->member : level->path);
    if (c == ' ' || c == ':' || c == ',') {
      if (c == ',' && is_in_object) level->expects_name = true;
      ++at;
    } else if (c == '{' || c == '[') {
      levels.push_back({c == '{', c == '{', path, path});
      ++at;
    } else if (c == '}' || c == ']') {
      levels.pop_back();
      ++at;
    } else {
      const size_t end =
          c == '"' ? StringEnd(json, at) : std::min(json.find_first_of(",]} ", at), json.size());
      const std::string_view text = json.substr(at, end - at);
      at = end;
      if (is_in_object && level->expects_name) {
        level->expects_name = false;
        level->member = PathBelow(level->path, text);
        HELIOS_TRY(visit(Token{text, true, false, level->path}));
      } else {
        HELIOS_TRY(visit(Token{text, false, !is_in_object, path}));
      }
    }
  }
  return Status::Ok();
}

std::string NameWord(uint8_t number, std::string_view token) {
  return MakeWord(number, std::string(1, kWordValue).append(token));
}

Result<std::string> ScalarWord(uint8_t number, std::string_view token, bool is_element) {
  switch (JsonTypeOf(token)) {
    case JsonType::kString:
      if (is_element) return NameWord(number, token);
      return MakeWord(number, std::string(1, kWordNull).append(token));
    case JsonType::kNumber: {
      // Numbers of different scale are equal.
      HELIOS_TRY(const Numeric value, Numeric::Parse(token));
      std::string key(1, kWordNoElements);
      HELIOS_TRY(AppendKey(KeyColumn(SqlType{type_oid::kNumeric}),
                           Value::Bytes({type_oid::kNumeric}, value.Encode()), &key));
      return MakeWord(number, key);
    }
    case JsonType::kBool:
      return MakeWord(number, std::string(1, token[0] == 't' ? kWordTrue : kWordFalse));
    default:
      return MakeWord(number, std::string(1, kWordJsonNull));
  }
}

std::string PathWord(uint8_t number, uint64_t path, std::string_view scalar) {
  std::string word(1, static_cast<char>(number));
  AppendBigEndian(&word, HashCombine(path, HashJsonb(scalar)));
  return word;
}

// Which documents a jsonpath can find something in, or be true for.
class PathQuery {
 public:
  explicit PathQuery(const EntryPart& part)
      : number_(part.number), has_paths_(part.part.entry_class == EntryClass::kJsonbPaths) {}

  Result<EntryQuery> Make(std::string_view text, EntryOperator op) {
    HELIOS_TRY(const JsonPathTree tree, ParseJsonPath(text));
    if (!tree.root->is_predicate()) {
      std::vector<EntryQuery> needs;
      HELIOS_TRY(Walk(*tree.root, {}, &needs));
      return FindAll(std::move(needs));
    }
    // A predicate always gives an answer: @? finds it even when it is false.
    if (op == EntryOperator::kFindsPath) return EntryQuery();
    return Holds(*tree.root, {});
  }

 private:
  using Kind = PathNode::Kind;

  // Where a path leads: the hash of the names so far, unless some are not known.
  struct Place {
    bool is_known = true;
    uint64_t path = 0;
  };

  // Adds what a document must have for the path to lead anywhere.
  Result<Place> Walk(const PathNode& node, Place current, std::vector<EntryQuery>* needs) {
    if (node.kind == Kind::kRoot) return Place();
    if (node.kind == Kind::kCurrent) return current;
    if (!node.is_accessor()) {
      // Arithmetic needs its operands, and what it gives is not in the document.
      for (const auto& child : node.children) {
        if (child != nullptr) HELIOS_TRY(Walk(*child, current, needs).status());
      }
      return Place{.is_known = false};
    }
    HELIOS_TRY(Place place, Walk(*node.children[0], current, needs));
    switch (node.kind) {
      case Kind::kMember: {
        const std::string name = JsonString(node.text);
        if (!has_paths_) needs->push_back(FindWord(NameWord(number_, name)));
        place.path = PathBelow(place.path, name);
        return place;
      }
      case Kind::kIndex:
      case Kind::kAnyIndex:
        return place;
      case Kind::kFilter: {
        HELIOS_TRY(EntryQuery condition, Holds(*node.children[1], place));
        needs->push_back(std::move(condition));
        return place;
      }
      default:
        return Place{.is_known = false};
    }
  }

  // What a document must have for the predicate to be true.
  Result<EntryQuery> Holds(const PathNode& node, Place current) {
    std::vector<EntryQuery> needs;
    switch (node.kind) {
      case Kind::kAnd:
      case Kind::kOr:
        for (const auto& child : node.children) {
          HELIOS_TRY(EntryQuery part, Holds(*child, current));
          needs.push_back(std::move(part));
        }
        return node.kind == Kind::kAnd ? FindAll(std::move(needs)) : FindAny(std::move(needs));
      case Kind::kNot:
      case Kind::kIsUnknown:
        return EntryQuery();
      default:
        break;
    }
    std::vector<Place> places;
    for (const auto& child : node.children) {
      HELIOS_TRY(const Place place, Walk(*child, current, &needs));
      places.push_back(place);
    }
    if (node.kind == Kind::kEqual) {
      for (const size_t side : {0, 1}) {
        const PathNode& value = *node.children[side];
        const PathNode& path = *node.children[1 - side];
        if (value.kind != Kind::kLiteral || !LeadsToValue(path)) continue;
        HELIOS_TRY(EntryQuery scalar, FindScalar(value.text, places[1 - side]));
        needs.push_back(std::move(scalar));
      }
    }
    return FindAll(std::move(needs));
  }

  // Whether what the path gives stands in the document.
  static bool LeadsToValue(const PathNode& path) {
    if (path.kind == Kind::kRoot || path.kind == Kind::kCurrent) return true;
    return path.is_accessor() && path.kind != Kind::kMethod && LeadsToValue(*path.children[0]);
  }

  Result<EntryQuery> FindScalar(std::string_view scalar, Place place) {
    if (has_paths_) {
      if (!place.is_known) return EntryQuery();
      return FindWord(PathWord(number_, place.path, scalar));
    }
    // A path also looks into arrays, where strings have words of their own.
    std::vector<std::string> words;
    for (const bool is_element : {false, true}) {
      HELIOS_TRY(std::string word, ScalarWord(number_, scalar, is_element));
      words.push_back(std::move(word));
    }
    return FindWords(std::move(words), /*all=*/false);
  }

  const uint8_t number_;
  const bool has_paths_;
};

}  // namespace

Status AppendJsonbWords(const EntryPart& part, std::string_view json,
                        std::vector<std::string>* words) {
  const bool has_paths = part.part.entry_class == EntryClass::kJsonbPaths;
  return VisitTokens(json, [&](const Token& token) -> Status {
    if (token.is_name) {
      if (!has_paths) words->push_back(NameWord(part.number, token.text));
      return Status::Ok();
    }
    if (has_paths) {
      words->push_back(PathWord(part.number, token.path, token.text));
      return Status::Ok();
    }
    HELIOS_TRY(std::string word, ScalarWord(part.number, token.text, token.is_element));
    words->push_back(std::move(word));
    return Status::Ok();
  });
}

Result<EntryQuery> MakeJsonbQuery(const EntryPart& part, EntryOperator op, const Value& argument) {
  std::vector<std::string> words;
  switch (op) {
    case EntryOperator::kContains:
      HELIOS_TRY(AppendJsonbWords(part, argument.bytes(), &words));
      return FindWords(std::move(words), /*all=*/true);
    case EntryOperator::kHasName:
      return FindWord(NameWord(part.number, JsonString(argument.bytes())));
    case EntryOperator::kHasAnyName:
    case EntryOperator::kHasAllNames: {
      const ArrayReader names(argument.bytes());
      for (uint32_t i = 0; i < names.size(); ++i) {
        // NULL is left out, as the operators do.
        if (!names.IsNull(i)) words.push_back(NameWord(part.number, JsonString(names.Bytes(i))));
      }
      return FindWords(std::move(words), op == EntryOperator::kHasAllNames);
    }
    case EntryOperator::kFindsPath:
    case EntryOperator::kMatchesPath:
      return PathQuery(part).Make(argument.bytes(), op);
    default:
      return EntryQuery();
  }
}

}  // namespace helios::hidb
