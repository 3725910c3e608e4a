#include "common/catalog/definition_places.h"

#include "common/catalog/partition.h"
#include "common/catalog/policy.h"
#include "common/catalog/publication.h"
#include "common/catalog/routine.h"
#include "common/catalog/rule.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"

namespace helios::catalog {

namespace {

using Kind = DefinitionPlace::Kind;
using Change = std::function<void(const DefinitionPlace&, Definition&)>;

void ChangeInTable(Table& table, const Change& change) {
  change({Kind::kView}, table.view_sql);
  for (Column& column : table.columns) {
    change({column.generated ? Kind::kGenerated : Kind::kDefault, column.name, column.number,
            column.type},
           column.default_sql);
  }
  for (Constraint& check : table.constraints) change({Kind::kCheck, check.name}, check.check_sql);
  for (Trigger& trigger : table.triggers) {
    change({Kind::kTriggerWhen, trigger.name}, trigger.when_sql);
  }
  for (Policy& policy : table.policies) {
    change({Kind::kPolicy, policy.name}, policy.using_sql);
    change({Kind::kPolicy, policy.name}, policy.check_sql);
  }
  if (!table.partition_key.has_value()) return;
  for (PartitionKey::Part& part : table.partition_key->parts) {
    change({Kind::kPartitionKey}, part.expression_sql);
  }
}

// Empty ones too.
void ChangeAll(Object& object, const Change& change) {
  if (auto* table = dynamic_cast<Table*>(&object)) {
    ChangeInTable(*table, change);
  } else if (auto* index = dynamic_cast<Index*>(&object)) {
    for (IndexKey& key : index->keys) change({Kind::kIndexKey}, key.expression_sql);
    change({Kind::kIndexPredicate}, index->predicate_sql);
  } else if (auto* routine = dynamic_cast<Routine*>(&object)) {
    for (RoutineArgument& argument : routine->arguments) {
      change({Kind::kArgumentDefault, argument.name, 0, argument.type}, argument.default_sql);
    }
    change({Kind::kRoutineBody}, routine->analyzed_body);
  } else if (auto* type = dynamic_cast<UserType*>(&object)) {
    change({Kind::kDomainDefault, {}, 0, type->base}, type->default_sql);
    for (Constraint& check : type->checks) {
      change({Kind::kDomainCheck, check.name}, check.check_sql);
    }
  } else if (auto* statistics = dynamic_cast<StatisticsObject*>(&object)) {
    for (auto& expression : statistics->expressions) change({Kind::kStatistics}, expression.sql);
  } else if (auto* rule = dynamic_cast<Rule*>(&object)) {
    change({Kind::kRule}, rule->condition);
    for (Definition& action : rule->actions) change({Kind::kRule}, action);
  } else if (auto* published = dynamic_cast<PublishedTable*>(&object)) {
    change({Kind::kRowFilter}, published->filter_sql);
  }
}

}  // namespace

void ChangeDefinitions(Object& object, const Change& change) {
  ChangeAll(object, [&change](const DefinitionPlace& place, Definition& definition) {
    if (!definition.empty()) change(place, definition);
  });
}

void ForEachDefinition(
    const Object& object,
    const std::function<void(const DefinitionPlace&, const Definition&)>& visit) {
  // The visitor cannot change what it is shown.
  ChangeDefinitions(const_cast<Object&>(object), visit);
}

}  // namespace helios::catalog
