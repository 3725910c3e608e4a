// Words of the type tsvector: its lexemes. A search asks for those that the query needs; positions
// and weights are in the rows alone.
#include <iterator>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/types/codec/key_codec.h"
#include "common/types/search/tsquery.h"
#include "common/types/search/tsvector.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {
namespace {

// A short lexeme with a zero byte behind it, or the beginning of a longer one with a hash. So those
// that begin alike lie together, and no word is the prefix of another.
std::string LexemeWord(const EntryPart& part, std::string_view lexeme) {
  std::string word(1, static_cast<char>(part.number));
  word += lexeme.substr(0, kWordBytesMax);
  if (lexeme.size() <= kWordBytesMax) {
    word.push_back('\0');
  } else {
    word.push_back('\1');
    AppendBigEndian(&word, HashBytes(lexeme));
  }
  return word;
}

EntryQuery FindLexeme(const EntryPart& part, const QueryNode& node) {
  const bool is_exact = node.weights == 0 && node.word.size() <= kWordBytesMax;
  if (!node.is_prefix) {
    EntryQuery query = FindWord(LexemeWord(part, node.word));
    query.is_exact = is_exact;
    return query;
  }
  std::string begin(1, static_cast<char>(part.number));
  begin += std::string_view(node.word).substr(0, kWordBytesMax);
  EntryQuery query;
  query.kind = EntryQuery::Kind::kRanges;
  query.is_exact = is_exact;
  std::string end = KeyPrefixEnd(begin);
  query.ranges.push_back({std::move(begin), std::move(end)});
  return query;
}

// What has been read of a query: rows that all parts find, or any of them. Neighbours that are
// joined alike make one list, however many they are.
struct Group {
  bool needs_all = true;
  std::vector<EntryQuery> parts;

  EntryQuery Finish() && {
    if (parts.size() == 1) return std::move(parts.front());
    return needs_all ? FindAll(std::move(parts)) : FindAny(std::move(parts));
  }
  void Add(Group other) {
    if (other.parts.size() == 1 || other.needs_all == needs_all) {
      std::ranges::move(other.parts, std::back_inserter(parts));
    } else {
      parts.push_back(std::move(other).Finish());
    }
  }
};

}  // namespace

void AppendLexemeWords(const EntryPart& part, std::string_view tsvector,
                       std::vector<std::string>* words) {
  const TsvectorReader reader(tsvector);
  for (uint32_t i = 0; i < reader.size(); ++i) words->push_back(LexemeWord(part, reader.word(i)));
}

EntryQuery MakeLexemeQuery(const EntryPart& part, std::string_view tsquery) {
  std::vector<Group> groups;
  for (const QueryNode& node : ReadTsquery(tsquery)) {
    if (!node.is_operator()) {
      groups.push_back({true, {FindLexeme(part, node)}});
      continue;
    }
    if (node.kind == QueryNode::Kind::kNot) {
      groups.back() = {true, {EntryQuery()}};
      continue;
    }
    Group right = std::move(groups.back());
    groups.pop_back();
    Group joined;
    joined.needs_all = node.kind != QueryNode::Kind::kOr;
    joined.Add(std::move(groups.back()));
    joined.Add(std::move(right));
    // Where the words stand, the rows alone tell.
    if (node.kind == QueryNode::Kind::kPhrase) joined.parts.front().is_exact = false;
    groups.back() = std::move(joined);
  }
  return groups.empty() ? FindAny({}) : std::move(groups.back()).Finish();
}

}  // namespace helios::hidb
