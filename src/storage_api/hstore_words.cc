// Words of the type hstore: each name by itself, and each with its value.
#include "common/types/array.h"
#include "common/types/codec/key_codec.h"
#include "common/types/hstore.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {
namespace {

// The text as a column of a key, which is the prefix of no other.
Status AppendText(const std::optional<std::string>& text, std::string* key) {
  const SqlType type{type_oid::kText};
  return AppendKey(KeyColumn(type), text.has_value() ? Value::Text(*text) : Value::Null(type), key);
}

Status AppendNameWord(const EntryPart& part, const std::string& name,
                      std::vector<std::string>* words) {
  std::string key(1, kWordValue);
  HELIOS_TRY(AppendText(name, &key));
  words->push_back(MakeWord(part.number, key));
  return Status::Ok();
}

Status AppendPairWord(const EntryPart& part, const HstorePair& pair,
                      std::vector<std::string>* words) {
  std::string key(1, kWordNull);
  HELIOS_TRY(AppendText(pair.name, &key));
  HELIOS_TRY(AppendText(pair.value, &key));
  words->push_back(MakeWord(part.number, key));
  return Status::Ok();
}

}  // namespace

Status AppendHstoreWords(const EntryPart& part, std::string_view value,
                         std::vector<std::string>* words) {
  for (const HstorePair& pair : ReadHstore(value)) {
    HELIOS_TRY(AppendNameWord(part, pair.name, words));
    HELIOS_TRY(AppendPairWord(part, pair, words));
  }
  return Status::Ok();
}

Result<EntryQuery> MakeHstoreQuery(const EntryPart& part, EntryOperator op, const Value& argument) {
  std::vector<std::string> words;
  switch (op) {
    case EntryOperator::kContains:
      for (const HstorePair& pair : ReadHstore(argument.bytes())) {
        HELIOS_TRY(AppendPairWord(part, pair, &words));
      }
      return FindWords(std::move(words), /*all=*/true);
    case EntryOperator::kHasName:
      HELIOS_TRY(AppendNameWord(part, std::string(argument.bytes()), &words));
      return FindWords(std::move(words), /*all=*/true);
    case EntryOperator::kHasAnyName:
    case EntryOperator::kHasAllNames: {
      const ArrayReader names(argument.bytes());
      for (uint32_t i = 0; i < names.size(); ++i) {
        if (names.IsNull(i)) continue;  // As the operators do.
        HELIOS_TRY(AppendNameWord(part, std::string(names.Bytes(i)), &words));
      }
      return FindWords(std::move(words), op == EntryOperator::kHasAllNames);
    }
    default:
      return EntryQuery();
  }
}

}  // namespace helios::hidb
