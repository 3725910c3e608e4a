#include "query/session/object_types.h"

#include <algorithm>

namespace helios::compute {

namespace {

using catalog::ObjectKind;
using sql::ast::ObjectType;

// Names of statements are literals, so that nobody has to keep them.
struct TypeRow {
  ObjectType type;
  std::string_view word;
  std::string_view alter;
  std::string_view drop;
  std::optional<ObjectKind> kind;
};
#define HELIOS_WORD(word) word, "ALTER " word, "DROP " word

constexpr TypeRow kTypes[] = {
    {ObjectType::kTable, HELIOS_WORD("TABLE"), ObjectKind::kTable},
    {ObjectType::kView, HELIOS_WORD("VIEW"), ObjectKind::kTable},
    {ObjectType::kMaterializedView, HELIOS_WORD("MATERIALIZED VIEW"), ObjectKind::kTable},
    {ObjectType::kIndex, HELIOS_WORD("INDEX"), ObjectKind::kIndex},
    {ObjectType::kSequence, HELIOS_WORD("SEQUENCE"), ObjectKind::kSequence},
    {ObjectType::kSchema, HELIOS_WORD("SCHEMA"), ObjectKind::kSchema},
    {ObjectType::kType, HELIOS_WORD("TYPE"), ObjectKind::kType},
    {ObjectType::kDomain, HELIOS_WORD("DOMAIN"), ObjectKind::kType},
    {ObjectType::kDatabase, HELIOS_WORD("DATABASE"), ObjectKind::kDatabase},
    {ObjectType::kRole, HELIOS_WORD("ROLE"), ObjectKind::kRole},
    {ObjectType::kFunction, HELIOS_WORD("FUNCTION"), ObjectKind::kRoutine},
    {ObjectType::kProcedure, HELIOS_WORD("PROCEDURE"), ObjectKind::kRoutine},
    {ObjectType::kRoutine, HELIOS_WORD("ROUTINE"), ObjectKind::kRoutine},
    {ObjectType::kAggregate, HELIOS_WORD("AGGREGATE"), ObjectKind::kRoutine},
    {ObjectType::kExtension, HELIOS_WORD("EXTENSION"), ObjectKind::kExtension},
    {ObjectType::kForeignTable, HELIOS_WORD("FOREIGN TABLE"), ObjectKind::kTable},
    {ObjectType::kForeignDataWrapper, HELIOS_WORD("FOREIGN DATA WRAPPER"), ObjectKind::kWrapper},
    {ObjectType::kForeignServer, HELIOS_WORD("SERVER"), ObjectKind::kServer},
    {ObjectType::kCast, HELIOS_WORD("CAST"), ObjectKind::kCast},
    {ObjectType::kCollation, HELIOS_WORD("COLLATION"), ObjectKind::kCollation},
    {ObjectType::kEventTrigger, HELIOS_WORD("EVENT TRIGGER"), ObjectKind::kEventTrigger},
    {ObjectType::kOperator, HELIOS_WORD("OPERATOR"), ObjectKind::kOperator},
    {ObjectType::kStatistics, HELIOS_WORD("STATISTICS"), ObjectKind::kStatistics},
    {ObjectType::kPublication, HELIOS_WORD("PUBLICATION"), ObjectKind::kPublication},
    {ObjectType::kSubscription, HELIOS_WORD("SUBSCRIPTION"), ObjectKind::kSubscription},
    {ObjectType::kRule, HELIOS_WORD("RULE"), ObjectKind::kRule},
    {ObjectType::kTextSearchConfiguration, HELIOS_WORD("TEXT SEARCH CONFIGURATION"),
     ObjectKind::kSearchConfiguration},
    {ObjectType::kTextSearchDictionary, HELIOS_WORD("TEXT SEARCH DICTIONARY"),
     ObjectKind::kSearchDictionary},
    // Parts of objects.
    {ObjectType::kColumn, HELIOS_WORD("TABLE"), {}},
    {ObjectType::kTableConstraint, HELIOS_WORD("TABLE"), {}},
    {ObjectType::kAttribute, HELIOS_WORD("TYPE"), {}},
    {ObjectType::kDomainConstraint, HELIOS_WORD("DOMAIN"), {}},
    {ObjectType::kTrigger, HELIOS_WORD("TRIGGER"), {}},

    {ObjectType::kPolicy, HELIOS_WORD("POLICY"), {}},
    // What has no object in the catalog.
    {ObjectType::kLanguage, HELIOS_WORD("LANGUAGE"), {}},
    {ObjectType::kLargeObject, HELIOS_WORD("LARGE OBJECT"), {}},
};
constexpr TypeRow kOther = {ObjectType::kNone, HELIOS_WORD("OBJECT"), {}};
#undef HELIOS_WORD

const TypeRow& RowOf(ObjectType type) {
  const auto* const row = std::ranges::find(kTypes, type, &TypeRow::type);
  return row == std::end(kTypes) ? kOther : *row;
}

}  // namespace

std::string_view WordOf(ObjectType type) { return RowOf(type).word; }
std::string_view AlterNameOf(ObjectType type) { return RowOf(type).alter; }
std::string_view DropNameOf(ObjectType type) { return RowOf(type).drop; }

std::optional<ObjectKind> KindOf(ObjectType type) { return RowOf(type).kind; }

std::optional<ObjectKind> KindCalled(std::string_view word) {
  const auto* const row = std::ranges::find(kTypes, word, &TypeRow::word);
  return row == std::end(kTypes) ? std::nullopt : row->kind;
}

bool IsRelation(ObjectType type) {
  const std::optional<ObjectKind> kind = KindOf(type);
  return kind.has_value() && catalog::TraitsOf(*kind).scope == catalog::NameScope::kRelations;
}

std::string WithArticle(std::string_view noun) {
  const bool has_vowel = std::string_view("aeiou").find(noun[0]) != std::string_view::npos;
  return (has_vowel ? "an " : "a ") + std::string(noun);
}

}  // namespace helios::compute
