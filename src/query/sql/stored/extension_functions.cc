#include "query/sql/stored/extension_functions.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/expr/function_library.h"
#include "common/expr/function_registry.h"
#include "query/sql/ast/expr_forms.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

const catalog::Extension* ExtensionOfFunction(const ast::NameList& name,
                                              const catalog::CatalogTypeLookup& lookup) {
  const std::string& function = name.back();
  const std::string schema = name.size() < 2 ? "" : name[name.size() - 2];
  const bool is_built_in =
      !expr::ScalarFunctionsNamed(function).empty() || !expr::TableFunctionsNamed(function).empty();
  if (schema.empty() && is_built_in) return nullptr;
  const std::vector<Oid>& path = lookup.search_path();
  for (const auto& [extension_name, oid] : lookup.snapshot().extensions()) {
    const std::string registered = extension_name + "." + function;
    if (expr::ScalarFunctionsNamed(registered).empty() &&
        expr::TableFunctionsNamed(registered).empty()) {
      continue;
    }
    const catalog::Extension* extension = lookup.snapshot().FindExtension(extension_name);
    const catalog::Schema* lies_in = lookup.snapshot().FindSchema(extension->schema);
    const bool found = schema.empty()
                           ? std::find(path.begin(), path.end(), extension->schema) != path.end()
                           : schema == extension_name || schema == lies_in->name;
    if (found) return extension;
  }
  return nullptr;
}

namespace {

bool LiesIn(std::string_view extension_name, std::string_view schema,
            const catalog::CatalogTypeLookup& lookup) {
  if (extension_name.empty()) return false;
  const catalog::Extension* extension = lookup.snapshot().FindExtension(extension_name);
  return extension != nullptr && lookup.snapshot().FindSchema(extension->schema)->name == schema;
}

}  // namespace

bool HasExtensionOperator(std::string_view schema, std::string_view name,
                          const catalog::CatalogTypeLookup& lookup) {
  return std::ranges::any_of(expr::OperatorsNamed(name), [&](const expr::Operator* op) {
    return LiesIn(op->extension, schema, lookup);
  });
}

bool HasExtensionAggregate(std::string_view schema, std::string_view name,
                           const catalog::CatalogTypeLookup& lookup) {
  return std::ranges::any_of(expr::AggregatesNamed(name),
                             [&](const expr::AggregateFunction* aggregate) {
                               return LiesIn(aggregate->extension, schema, lookup);
                             });
}

std::string RegisteredName(const ast::NameList& name, const catalog::CatalogTypeLookup& lookup) {
  const catalog::Extension* extension = ExtensionOfFunction(name, lookup);
  if (extension != nullptr) return extension->name + "." + name.back();
  if (name.size() < 2 || name[name.size() - 2] == "pg_catalog" ||
      HasExtensionAggregate(name[name.size() - 2], name.back(), lookup)) {
    return name.back();
  }
  // Nothing else is built in than what the information schema has, and dialects under their names.
  const std::string& schema = name[name.size() - 2];
  const bool is_built_in = schema == "information_schema" || expr::IsLibrarySchema(schema);
  return is_built_in ? schema + "." + name.back() : "";
}

void NameByExtension(const catalog::CatalogTypeLookup& lookup, ast::FunctionCall* call) {
  const catalog::Extension* extension = ExtensionOfFunction(call->name, lookup);
  if (extension != nullptr) call->name = {extension->name, call->name.back()};
}

void NameBySearchPath(const catalog::CatalogTypeLookup& lookup, ast::FunctionCall* call) {
  const catalog::Extension* extension = ExtensionOfFunction(call->name, lookup);
  if (extension == nullptr) return;
  const std::string function = call->name.back();
  call->name = {function};
  if (ExtensionOfFunction(call->name, lookup) == extension) return;
  call->name = {lookup.snapshot().FindSchema(extension->schema)->name, function};
}

bool CallsFunction(std::string_view stored_sql, std::string_view schema, std::string_view name) {
  if (stored_sql.find(name) == std::string_view::npos) return false;
  const auto tree = ParseExpression(stored_sql);
  if (!tree.ok()) return false;
  const ast::Expr& root = **tree;
  return !ast::WalkExprs(root, [&](const ast::Expr& expr) {
    const auto* call = ast::TryAs<ast::FunctionCall>(&expr);
    const bool calls = call != nullptr && call->name.size() == 2 && call->name[0] == schema &&
                       call->name[1] == name;
    return calls ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
}

bool UsesOperator(std::string_view stored_sql, std::string_view schema, std::string_view name) {
  if (stored_sql.find("OPERATOR(") == std::string_view::npos) return false;
  const auto tree = ParseExpression(stored_sql);
  if (!tree.ok()) return false;
  const ast::Expr& root = **tree;
  return !ast::WalkExprs(root, [&](const ast::Expr& expr) {
    const auto* op = ast::TryAs<ast::Operator>(&expr);
    const bool uses =
        op != nullptr && op->op.size() == 2 && op->op[0] == schema && op->op[1] == name;
    return uses ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
}

bool CastsTo(std::string_view stored_sql, std::string_view schema, std::string_view name) {
  if (stored_sql.find("::" + QuoteQualifiedName({std::string(schema), std::string(name)})) ==
      std::string_view::npos) {
    return false;
  }
  const auto tree = ParseExpression(stored_sql);
  if (!tree.ok()) return false;
  const ast::Expr& root = **tree;
  return !ast::WalkExprs(root, [&](const ast::Expr& expr) {
    const auto* cast = ast::TryAs<ast::Cast>(&expr);
    const bool names_it = cast != nullptr && cast->type.names.size() == 2 &&
                          cast->type.names[0] == schema && cast->type.names[1] == name;
    return names_it ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
}

bool CallsExtension(std::string_view stored_sql, const catalog::Extension& extension) {
  if (stored_sql.find(extension.name) == std::string_view::npos) return false;
  const auto tree = ParseExpression(stored_sql);
  if (!tree.ok()) return false;
  const ast::Expr& root = **tree;
  return !ast::WalkExprs(root, [&extension](const ast::Expr& expr) {
    const auto* call = ast::TryAs<ast::FunctionCall>(&expr);
    const auto* cast = ast::TryAs<ast::Cast>(&expr);
    const bool calls =
        (call != nullptr && call->name.size() == 2 && call->name[0] == extension.name) ||
        (cast != nullptr && cast->type.names.size() == 2 && cast->type.names[0] == extension.name);
    return calls ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
}

}  // namespace helios::sql
