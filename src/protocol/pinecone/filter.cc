#include "protocol/pinecone/filter.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/record.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kFilterDepthMax = 32;
constexpr size_t kFilterTermsMax = 2000;
constexpr size_t kListedValuesMax = 10'000;

constexpr std::pair<std::string_view, std::string_view> kComparisons[] = {
    {"$gt", ">"}, {"$gte", ">="}, {"$lt", "<"}, {"$lte", "<="}};

std::string JoinConditions(const std::vector<std::string>& conditions, bool is_or) {
  if (conditions.empty()) return is_or ? "false" : "true";
  if (conditions.size() == 1) return conditions[0];
  std::string joined;
  for (const std::string& condition : conditions) {
    joined += joined.empty() ? "(" : is_or ? " OR " : " AND ";
    joined += condition;
  }
  return joined + ')';
}

// A vector index keeps this for its filters as it keeps a column of numbers.
std::string NumberOf(std::string_view value) {
  return fmt::format("CASE WHEN jsonb_typeof({0}) = 'number' THEN ({0})::numeric END", value);
}

class FilterWriter {
 public:
  FilterWriter(const Index& index, Parameters& parameters)
      : index_(index), parameters_(parameters) {}

  Result<std::string> WriteObject(std::string_view filter, size_t depth) {
    if (depth > kFilterDepthMax) return Invalid("a filter has at most {} levels", kFilterDepthMax);
    HELIOS_TRY(CountTerm());
    HELIOS_TRY(const JsonObject object, JsonObject::Of(filter, "a filter"));
    if (object.members().empty()) return Invalid("a filter in a list must not be empty");
    std::vector<std::string> conditions;
    for (const JsonObject::Member& member : object.members()) {
      if (member.name == "$and" || member.name == "$or") {
        HELIOS_TRY(conditions.emplace_back(), WriteList(member, depth));
      } else if (member.name.starts_with('$')) {
        return Invalid("{} is not a valid operator here", member.name);
      } else if (JsonTypeOf(member.value) != JsonType::kObject) {
        HELIOS_TRY(conditions.emplace_back(), WriteTest(member.name, "$eq", member.value));
      } else {
        HELIOS_TRY(WriteTests(member, &conditions));
      }
    }
    return JoinConditions(conditions, /*is_or=*/false);
  }

 private:
  Status CountTerm() {
    if (++term_count_ <= kFilterTermsMax) return Status::Ok();
    return Invalid("a filter has at most {} parts", kFilterTermsMax);
  }

  Result<std::string> WriteList(const JsonObject::Member& list, size_t depth) {
    if (JsonTypeOf(list.value) != JsonType::kArray) {
      return Invalid("{} takes a list of filters", list.name);
    }
    std::vector<std::string> conditions;
    for (const JsonMember& element : JsonMembers(list.value)) {
      HELIOS_TRY(conditions.emplace_back(), WriteObject(element.value, depth + 1));
    }
    // It would hold for all records, and a delete would take them.
    if (conditions.empty() && list.name == "$and") return Invalid("$and takes at least one filter");
    return JoinConditions(conditions, list.name == "$or");
  }

  Status WriteTests(const JsonObject::Member& field, std::vector<std::string>* conditions) {
    HELIOS_TRY(const JsonObject tests, JsonObject::Of(field.value, "a filter"));
    if (tests.members().empty()) return Invalid("\"{}\" has no operator", field.name);

    for (const JsonObject::Member& test : tests.members()) {
      HELIOS_TRY(conditions->emplace_back(), WriteTest(field.name, test.name, test.value));
    }
    return Status::Ok();
  }

  Result<std::string> WriteTest(const std::string& field, std::string_view name,
                                std::string_view operand) {
    HELIOS_TRY(CountTerm());
    if (name.starts_with("$match_")) return WriteMatch(field, name, operand);
    const Field* const searched = index_.FindField(field);
    if (searched != nullptr && searched->kind != Field::Kind::kText) {
      return Invalid("a filter cannot test the vector field \"{}\"", field);
    }
    if (name == "$exists") {
      if (JsonTypeOf(operand) != JsonType::kBool) return Invalid("$exists takes true or false");
      return fmt::format("{}metadata ? {}", operand == "true" ? "" : "NOT ",
                         parameters_.Constant(field));
    }
    const std::string value = "metadata -> " + parameters_.Constant(field);
    if (name == "$eq" || name == "$ne" || name == "$in" || name == "$nin") {
      HELIOS_TRY(const std::string test, name == "$eq" || name == "$ne"
                                             ? WriteEqual(field, value, operand)
                                             : WriteAmong(field, value, operand));
      // A record without the field has none of the values.
      return name[1] == 'n' ? fmt::format("({}) IS NOT TRUE", test) : test;
    }
    for (const auto& [known, sql_operator] : kComparisons) {
      if (name != known) continue;
      if (JsonTypeOf(operand) != JsonType::kNumber) return Invalid("{} takes a number", name);
      HELIOS_TRY(std::string number, CanonicalScalar(operand, field));
      return fmt::format("{} {} {}::numeric", NumberOf(value), sql_operator,
                         parameters_.Jsonb(std::move(number)));
    }
    return Invalid("{} is not a valid operator", name);
  }

  // `?` finds a string both as the value and as an element of it.
  Result<std::string> WriteEqual(std::string_view field, std::string_view value,
                                 std::string_view operand) {
    if (JsonTypeOf(operand) == JsonType::kString) {
      HELIOS_TRY(std::string text, ReadText(operand, field));
      return fmt::format("{} ? {}", value, parameters_.Text(std::move(text)));
    }
    HELIOS_TRY(std::string scalar, CanonicalScalar(operand, field));
    if (JsonTypeOf(operand) == JsonType::kNumber)
      return fmt::format("{} = {}::numeric", NumberOf(value), parameters_.Jsonb(std::move(scalar)));
    return fmt::format("{} = {}", value, parameters_.Jsonb(std::move(scalar)));
  }

  Result<std::string> WriteAmong(std::string_view field, std::string_view value,
                                 std::string_view operand) {
    if (JsonTypeOf(operand) != JsonType::kArray) return Invalid("$in and $nin take a list");
    std::vector<std::string> texts;
    std::vector<std::string> others;
    for (const JsonMember& element : JsonMembers(operand)) {
      if (texts.size() + others.size() == kListedValuesMax) {
        return Invalid("$in and $nin take at most {} values", kListedValuesMax);
      }
      if (JsonTypeOf(element.value) == JsonType::kString) {
        HELIOS_TRY(texts.emplace_back(), ReadText(element.value, field));
      } else {
        HELIOS_TRY(others.emplace_back(), CanonicalScalar(element.value, field));
      }
    }
    std::vector<std::string> tests;
    if (!texts.empty()) tests.push_back(fmt::format("{} ?| {}", value, parameters_.Texts(texts)));
    if (!others.empty()) {
      tests.push_back(fmt::format("{} = ANY({})", value, parameters_.Jsonbs(others)));
    }
    return JoinConditions(tests, /*is_or=*/true);
  }

  Result<std::string> WriteMatch(std::string_view field, std::string_view name,
                                 std::string_view operand) {
    const Field* const searched = index_.FindField(field);
    if (searched == nullptr || searched->kind != Field::Kind::kText) {
      return Invalid("{} needs a field with full-text search, which \"{}\" is not", name, field);
    }
    HELIOS_TRY(std::string text, ReadText(operand, name));
    const std::string arguments =
        fmt::format("('{}', {})", searched->configuration, parameters_.Text(std::move(text)));
    const std::string& words = searched->column;
    if (name == "$match_phrase") return fmt::format("{} @@ phraseto_tsquery{}", words, arguments);
    if (name == "$match_all") return fmt::format("{} @@ plainto_tsquery{}", words, arguments);
    if (name != "$match_any") return Invalid("{} is not a valid operator", name);
    return fmt::format("{} @@ replace(plainto_tsquery{}::text, ' & ', ' | ')::tsquery", words,
                       arguments);
  }

  const Index& index_;
  Parameters& parameters_;
  size_t term_count_ = 0;
};

}  // namespace

Result<std::string> FilterCondition(const Index& index, std::string_view filter,
                                    Parameters* parameters) {
  if (filter.empty() || (JsonTypeOf(filter) == JsonType::kObject && JsonMembers(filter).empty())) {
    return std::string();
  }
  return FilterWriter(index, *parameters).WriteObject(filter, 1);
}

}  // namespace helios::protocol::pinecone
