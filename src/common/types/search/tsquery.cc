#include "common/types/search/tsquery.h"

#include <algorithm>
#include <bit>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/types/internal/legacy_checksum.h"
#include "common/types/search/internal/lexeme_scanner.h"
#include "common/types/text.h"

namespace helios {
namespace {

using Kind = QueryNode::Kind;

// First bytes of the nodes of a value.
constexpr uint8_t kPrefixBit = 0x10;
constexpr int kKindShift = 5;

// PostgreSQL's numbers of operators, on the wire and in its order.
constexpr uint8_t kWireWord = 1, kWireOperator = 2;
constexpr Kind kWireOperators[] = {Kind::kNot, Kind::kAnd, Kind::kOr, Kind::kPhrase};
uint8_t WireNumber(Kind kind) {
  const auto* const found = std::ranges::find(kWireOperators, kind);
  return static_cast<uint8_t>(found - std::begin(kWireOperators) + 1);
}

size_t OperandCount(Kind kind) {
  if (kind == Kind::kWord || kind == Kind::kStopWord) return 0;
  return kind == Kind::kNot ? 1 : 2;
}

// Whether the nodes are one expression.
bool IsComplete(const QueryNodes& nodes) {
  size_t depth = 0;
  for (const QueryNode& node : nodes) {
    const size_t operands = OperandCount(node.kind);
    if (operands > depth) return false;
    depth += 1 - operands;
  }
  return depth == 1 || nodes.empty();
}

Status Malformed() {
  return Error(ErrorCode::kInvalidBinaryRepresentation).Message("invalid tsquery");
}

int PriorityOf(Kind kind) {
  switch (kind) {
    case Kind::kOr:
      return 1;
    case Kind::kAnd:
      return 2;
    case Kind::kPhrase:
      return 3;
    case Kind::kNot:
      return 4;
    default:
      return 5;
  }
}

// An expression as text, with the operator that was applied last.
struct ShownPart {
  std::string text;
  Kind kind;

  std::string InParentheses() && { return "( " + std::move(text) + " )"; }
  std::string Below(Kind outer) && {
    return PriorityOf(kind) < PriorityOf(outer) ? std::move(*this).InParentheses()
                                                : std::move(text);
  }
};

std::string ShowWord(const QueryNode& node) {
  std::string shown;
  AppendQuotedLexeme(node.word, &shown);
  if (node.weights == 0 && !node.is_prefix) return shown;
  shown.push_back(':');
  if (node.is_prefix) shown.push_back('*');
  for (int weight = 3; weight >= 0; --weight) {
    if ((node.weights >> weight & 1) != 0) shown.push_back("DCBA"[weight]);
  }
  return shown;
}

std::string_view ShowOperator(const QueryNode& node, std::string* scratch) {
  if (node.kind == Kind::kAnd) return " & ";
  if (node.kind == Kind::kOr) return " | ";
  if (node.distance == 1) return " <-> ";
  *scratch = " <" + std::to_string(node.distance) + "> ";
  return *scratch;
}

}  // namespace

std::string MakeTsquery(const QueryNodes& nodes) {
  std::string value;
  for (const QueryNode& node : nodes) {
    const uint8_t flags =
        node.kind == Kind::kWord
            ? static_cast<uint8_t>(node.weights | (node.is_prefix ? kPrefixBit : 0))
            : uint8_t{0};
    value.push_back(static_cast<char>(static_cast<uint8_t>(node.kind) << kKindShift | flags));
    if (node.kind == Kind::kPhrase) AppendLittleEndian(&value, node.distance);
    if (node.kind != Kind::kWord) continue;
    AppendLittleEndian(&value, static_cast<uint16_t>(node.word.size()));
    value += node.word;
  }
  return value;
}

QueryNodes ReadTsquery(std::string_view value) {
  QueryNodes nodes;
  while (!value.empty()) {
    const auto first = static_cast<uint8_t>(value[0]);
    value.remove_prefix(1);
    QueryNode& node = nodes.emplace_back();
    node.kind = static_cast<Kind>(first >> kKindShift);
    if (node.kind != Kind::kWord && node.kind != Kind::kPhrase) continue;
    const auto number = LoadLittleEndian<uint16_t>(value.data());
    value.remove_prefix(2);
    if (node.kind == Kind::kPhrase) {
      node.distance = number;
      continue;
    }
    node.weights = first & 0xf;
    node.is_prefix = (first & kPrefixBit) != 0;
    node.word = value.substr(0, number);
    value.remove_prefix(number);
  }
  return nodes;
}

void FormatQueryNodes(const QueryNodes& nodes, std::string* out) {
  std::vector<ShownPart> parts;
  std::string scratch;
  for (const QueryNode& node : nodes) {
    if (!node.is_operator()) {
      parts.push_back({ShowWord(node), node.kind});
      continue;
    }
    ShownPart right = std::move(parts.back());
    if (node.kind == Kind::kNot) {
      parts.back() = {"!" + std::move(right).Below(node.kind), node.kind};
      continue;
    }
    parts.pop_back();
    // A phrase on the right is another one than a phrase on the left.
    const bool is_nested = node.kind == Kind::kPhrase && right.kind == Kind::kPhrase;
    std::string shown = std::move(parts.back()).Below(node.kind);
    shown += ShowOperator(node, &scratch);
    shown += is_nested ? std::move(right).InParentheses() : std::move(right).Below(node.kind);
    parts.back() = {std::move(shown), node.kind};
  }
  if (!parts.empty()) *out += parts.back().text;
}

void FormatTsquery(std::string_view value, std::string* out) {
  FormatQueryNodes(ReadTsquery(value), out);
}

Result<std::string> ParseTsquery(std::string_view text) {
  const AddQueryWord add = [text](const QueryNode& word, QueryNodes* to) -> Status {
    if (word.word.size() > kLexemeBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("word is too long in tsquery: \"{}\"", text);
    }
    to->push_back(word);
    return Status::Ok();
  };
  HELIOS_TRY(const QueryNodes nodes, ParseQueryNodes(text, QuerySyntax::kOperators, add));
  return MakeTsquery(nodes);
}

// The wire has an operator in front of its operands, and the right one first.
Result<std::string> ParseTsqueryBinary(std::string_view bytes) {
  ByteReader reader(bytes);
  const Result<uint32_t> count = reader.BigEndian<uint32_t>();
  if (!count.ok()) return Malformed();
  QueryNodes nodes;
  for (uint32_t i = 0; i < *count; ++i) {
    const Result<uint8_t> type = reader.BigEndian<uint8_t>();
    const Result<uint8_t> number = reader.BigEndian<uint8_t>();
    if (!type.ok() || !number.ok()) return Malformed();
    QueryNode node;
    if (*type == kWireWord) {
      const Result<uint8_t> is_prefix = reader.BigEndian<uint8_t>();
      const std::string_view rest = reader.rest();
      const size_t length = rest.find('\0');
      if (!is_prefix.ok() || *number > 0xf || length > kLexemeBytesMax) return Malformed();
      node.weights = *number;
      node.is_prefix = *is_prefix != 0;
      node.word = rest.substr(0, length);
      HELIOS_TRY(ValidateUtf8(node.word));
      reader = ByteReader(rest.substr(length + 1));
    } else {
      if (*type != kWireOperator || *number == 0 || *number > std::size(kWireOperators)) {
        return Malformed();
      }
      node.kind = kWireOperators[*number - 1];
      if (node.kind == Kind::kPhrase) {
        const Result<uint16_t> distance = reader.BigEndian<uint16_t>();
        if (!distance.ok() || *distance > kPhraseDistanceMax) return Malformed();
        node.distance = *distance;
      }
    }
    nodes.push_back(std::move(node));
  }
  std::ranges::reverse(nodes);
  if (!reader.empty() || !IsComplete(nodes)) return Malformed();
  return MakeTsquery(nodes);
}

void FormatTsqueryBinary(std::string_view value, std::string* out) {
  const QueryNodes nodes = ReadTsquery(value);
  AppendBigEndian(out, static_cast<uint32_t>(nodes.size()));
  for (auto node = nodes.rbegin(); node != nodes.rend(); ++node) {
    if (node->kind == Kind::kWord) {
      out->push_back(static_cast<char>(kWireWord));
      out->push_back(static_cast<char>(node->weights));
      out->push_back(node->is_prefix ? 1 : 0);
      out->append(node->word);
      out->push_back('\0');
    } else {
      out->push_back(static_cast<char>(kWireOperator));
      out->push_back(static_cast<char>(WireNumber(node->kind)));
      if (node->kind == Kind::kPhrase) AppendBigEndian(out, node->distance);
    }
  }
}

// Operators come before words, and those with higher numbers first. Of words, PostgreSQL compares
// a checksum before it looks at their letters. Where all is equal, distances decide from the inside
// to the outside: they stand behind the operands.
void AppendTsqueryKey(std::string_view value, std::string* key) {
  const QueryNodes nodes = ReadTsquery(value);
  AppendBigEndian(key, static_cast<uint32_t>(nodes.size()));
  size_t word_bytes = 0;
  for (const QueryNode& node : nodes) {
    if (node.kind == Kind::kWord) word_bytes += node.word.size() + 1;
  }
  AppendBigEndian(key, static_cast<uint32_t>(word_bytes));
  struct Open {
    size_t missing_count;  // Operands that still come.
    const QueryNode* node;
  };
  std::vector<Open> open;
  for (auto node = nodes.rbegin(); node != nodes.rend(); ++node) {
    if (node->is_operator()) {
      key->push_back(static_cast<char>(std::size(kWireOperators) - WireNumber(node->kind)));
      open.push_back({OperandCount(node->kind), &*node});
      continue;
    }
    key->push_back(static_cast<char>(std::size(kWireOperators)));
    const auto checksum = static_cast<int32_t>(LegacyChecksum(node->word));
    AppendBigEndian(key, ~(static_cast<uint32_t>(checksum) ^ 0x80000000u));
    key->append(node->word);
    key->push_back('\0');
    while (!open.empty() && --open.back().missing_count == 0) {
      if (open.back().node->kind == Kind::kPhrase) {
        AppendBigEndian(key, static_cast<uint16_t>(~open.back().node->distance));
      }
      open.pop_back();
    }
  }
}

bool ReadTsqueryKey(std::string_view* key, std::string* value) {
  ByteReader reader(*key);
  const Result<uint32_t> count = reader.BigEndian<uint32_t>();
  if (!count.ok() || !reader.BigEndian<uint32_t>().ok()) return false;
  QueryNodes nodes;
  struct Open {
    size_t missing_count;
    size_t index;
  };
  std::vector<Open> open;
  for (uint32_t i = 0; i < *count; ++i) {
    const Result<uint8_t> tag = reader.BigEndian<uint8_t>();
    if (!tag.ok() || *tag > std::size(kWireOperators) || (i > 0 && open.empty())) return false;
    QueryNode& node = nodes.emplace_back();
    if (*tag < std::size(kWireOperators)) {
      node.kind = kWireOperators[std::size(kWireOperators) - 1 - *tag];
      open.push_back({OperandCount(node.kind), nodes.size() - 1});
      continue;
    }
    if (!reader.BigEndian<uint32_t>().ok()) return false;
    const std::string_view rest = reader.rest();
    const size_t length = rest.find('\0');
    if (length > kLexemeBytesMax) return false;
    node.word = rest.substr(0, length);
    if (!ValidateUtf8(node.word).ok()) return false;
    reader = ByteReader(rest.substr(length + 1));
    while (!open.empty() && --open.back().missing_count == 0) {
      QueryNode& closed = nodes[open.back().index];
      if (closed.kind == Kind::kPhrase) {
        const Result<uint16_t> inverted = reader.BigEndian<uint16_t>();
        if (!inverted.ok()) return false;
        closed.distance = static_cast<uint16_t>(~*inverted);
      }
      open.pop_back();
    }
  }
  if (!open.empty()) return false;
  std::ranges::reverse(nodes);
  *value = MakeTsquery(nodes);
  *key = reader.rest();
  return true;
}

int CompareTsqueries(std::string_view left, std::string_view right) {
  std::string left_key;
  std::string right_key;
  AppendTsqueryKey(left, &left_key);
  AppendTsqueryKey(right, &right_key);
  return left_key.compare(right_key);
}

uint64_t HashTsquery(std::string_view value) {
  std::string key;
  AppendTsqueryKey(value, &key);
  return HashBytes(key);
}

}  // namespace helios
