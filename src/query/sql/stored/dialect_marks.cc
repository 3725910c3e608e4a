#include "query/sql/stored/dialect_marks.h"

#include <algorithm>

#include "common/catalog/field_options.h"
#include "common/catalog/index_names.h"
#include "common/catalog/objects.h"
#include "common/catalog/routine.h"
#include "query/sql/ast/util.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

namespace {

using Copies = std::vector<std::shared_ptr<const catalog::Object>>;

bool IsMarked(const CatalogMarks& marks, const catalog::Table& table,
              const catalog::Constraint& key) {
  if (!marks.primary_key_suffix.empty() && key.name.ends_with(marks.primary_key_suffix))
    return true;
  const auto option = table.options.find(std::string(marks.primary_key_option));
  return option != table.options.end() && option->second == key.name;
}

bool CanBePrimary(const catalog::Table& table, const catalog::Constraint& key) {
  return key.kind == catalog::ConstraintKind::kUnique &&
         std::ranges::all_of(key.columns, [&table](int16_t number) {
           const catalog::Column* const column = table.FindColumn(number);
           return column != nullptr && column->not_null;
         });
}

// Earlier releases have made a primary key over texts whose case does not count a unique key.
Copies WithMarkedKeyAsPrimary(const catalog::Snapshot& snapshot, const catalog::Table* table) {
  if (table->table_kind != catalog::TableKind::kTable || table->partition_of != kInvalidOid ||
      table->PrimaryKey() != nullptr) {
    return {};
  }
  for (size_t position = 0; position < table->constraints.size(); ++position) {
    const catalog::Constraint& key = table->constraints[position];
    const catalog::Index* const index = snapshot.FindIndex(key.index);
    if (index == nullptr || !CanBePrimary(*table, key)) continue;
    for (const DialectParts& dialect : RegisteredDialects()) {
      if (!IsMarked(dialect.marks, *table, key)) continue;
      auto new_table = std::make_shared<catalog::Table>(*table);
      new_table->constraints[position].kind = catalog::ConstraintKind::kPrimary;
      new_table->options.erase(std::string(dialect.marks.primary_key_option));
      auto new_index = std::make_shared<catalog::Index>(*index);
      new_index->primary = true;
      return {std::move(new_table), std::move(new_index)};
    }
  }
  return {};
}

const DialectParts* MarkedDialectOf(const catalog::Table& view) {
  if (view.options.empty() || view.table_kind != catalog::TableKind::kView) return nullptr;
  return FindDialectIf(&CatalogMarks::view_option, [&view](std::string_view option) {
    return view.options.contains(std::string(option));
  });
}

Copies ConvertTable(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  const bool lacks_dialect = table.view_dialect.empty() && MarkedDialectOf(table) != nullptr;
  if (!lacks_dialect && !catalog::HasFieldOptions(table.options)) {
    return WithMarkedKeyAsPrimary(snapshot, &table);
  }
  auto copy = std::make_shared<catalog::Table>(table);
  if (lacks_dialect) SetViewDialect(copy.get());
  catalog::MoveOptionsToFields(copy.get());
  Copies copies = WithMarkedKeyAsPrimary(snapshot, copy.get());
  if (copies.empty() && (lacks_dialect || copy->options != table.options)) copies = {copy};
  return copies;
}

Copies ConvertIndex(const catalog::Snapshot& snapshot, const catalog::Index& index) {
  const catalog::Table* const table = snapshot.FindTable(index.table);
  if (table == nullptr) return {};
  const std::string_view implied = catalog::ImpliedLocalName(*table, index.name);
  const bool lacks_name = index.local_name.empty() && implied != index.name;
  if (!lacks_name && !catalog::HasFieldOptions(index.options)) return {};
  auto copy = std::make_shared<catalog::Index>(index);
  if (lacks_name) copy->local_name = implied;
  catalog::MoveOptionsToFields(copy.get());
  return {std::move(copy)};
}

// The text of a program in SQL/PSM begins with the declarations of its parameters.
void TakeDeclaredTypes(const DialectParts& parts, catalog::Routine* routine) {
  if (parts.read_program == nullptr) return;
  const Result<psm::Program> program = parts.read_program(*routine);
  // A call reports such a fault.
  if (!program.ok() || program->parameter_count != routine->arguments.size()) return;
  for (size_t i = 0; i < routine->arguments.size(); ++i) {
    routine->arguments[i].declared_type = program->variables[i].declared_type;
  }
}

Copies ConvertRoutine(const catalog::Routine& routine) {
  const DialectParts* parts = FindDialect(&CatalogMarks::routine_language, routine.language);
  if (parts == nullptr) {
    parts = FindDialectIf(&CatalogMarks::routine_prefix, [&](std::string_view prefix) {
      return routine.body.starts_with(prefix);
    });
  }
  if (parts == nullptr) return {};
  const bool lacks_result = routine.declared_result.empty() && !parts->marks.date_result.empty() &&
                            routine.body.contains(parts->marks.date_result);
  if (!routine.dialect.empty() && !lacks_result) return {};
  auto copy = std::make_shared<catalog::Routine>(routine);
  copy->dialect = parts->marks.dialect;
  if (lacks_result) copy->declared_result = "date";
  TakeDeclaredTypes(*parts, copy.get());
  return {std::move(copy)};
}

// The check of a SET's domain says: the members of the value <@ ARRAY['a', 'b'].
Copies ConvertType(const catalog::UserType& type) {
  const auto begins = [&type](std::string_view prefix) { return type.name.starts_with(prefix); };
  if (type.checks.empty() || !type.set_members.empty() ||
      FindDialectIf(&CatalogMarks::set_prefix, begins) == nullptr) {
    return {};
  }
  const Result<ast::ExprPtr> check = ParseExpression(type.checks[0].check_sql.text);
  const auto* const contained = check.ok() ? ast::TryAs<ast::Operator>(check->get()) : nullptr;
  if (contained == nullptr) return {};
  auto copy = std::make_shared<catalog::UserType>(type);
  ast::WalkExprs(*contained->right, [&copy](ast::Expr& part) {
    if (const auto* member = ast::TryAs<ast::Constant>(&part)) {
      copy->set_members.push_back(member->text);
    }
    return ast::WalkStep::kDescend;
  });
  return copy->set_members.empty() ? Copies() : Copies{copy};
}

}  // namespace

Copies WithMarksAsFields(const catalog::Snapshot& snapshot, Oid object) {
  if (const auto* table = snapshot.FindTable(object)) return ConvertTable(snapshot, *table);
  if (const auto* index = snapshot.FindIndex(object)) return ConvertIndex(snapshot, *index);
  if (const auto* routine = snapshot.FindRoutine(object)) return ConvertRoutine(*routine);
  if (const auto* type = snapshot.FindUserType(object)) return ConvertType(*type);
  return {};
}

void SetViewDialect(catalog::Table* view) {
  const DialectParts* const parts = MarkedDialectOf(*view);
  view->view_dialect = parts == nullptr ? "" : parts->marks.dialect;
  view->binds_late = parts != nullptr && parts->marks.views_bind_late;
}

}  // namespace helios::sql
