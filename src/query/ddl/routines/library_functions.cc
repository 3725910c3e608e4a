#include "query/ddl/routines/library_functions.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "query/sql/ast/ast.h"
#include "query/sql/ast/util.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

bool NamesUnaccent(const ast::CreateFunctionStatement& statement) {
  const auto language = std::ranges::find(statement.options, "language", &ast::Option::name);
  const auto as = std::ranges::find(statement.options, "as", &ast::Option::name);
  return language != statement.options.end() && EqualsIgnoringCase(language->text, "c") &&
         as != statement.options.end() && as->list.size() == 2 &&
         (as->list[0] == "$libdir/unaccent" || as->list[0] == "unaccent") &&
         as->list[1] == "unaccent_dict";
}

}  // namespace

Result<std::unique_ptr<ast::CreateFunctionStatement>> WrapLibraryFunction(
    SessionCatalog& catalog, const ast::CreateFunctionStatement& statement) {
  std::unique_ptr<ast::CreateFunctionStatement> wrapper;
  if (!NamesUnaccent(statement)) return wrapper;
  if (!catalog.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege).Message("permission denied for language c");
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Extension* const extension = snapshot->FindExtension("unaccent");
  if (extension == nullptr) {
    return Error(ErrorCode::kUndefinedObject).Message("extension \"unaccent\" does not exist");
  }
  auto call = std::make_unique<ast::FunctionCall>();
  call->name = {snapshot->FindSchema(extension->schema)->name, "unaccent"};
  while (call->args.size() < statement.parameters.size()) {
    auto argument = std::make_unique<ast::Parameter>();
    argument->number = static_cast<int>(call->args.size()) + 1;
    call->args.push_back(std::move(argument));
  }
  auto query = std::make_unique<ast::SelectStatement>();
  query->targets.emplace_back().expr = std::move(call);
  wrapper.reset(&ast::As<ast::CreateFunctionStatement>(
      *ast::Clone(static_cast<const ast::Statement&>(statement)).release()));
  std::erase_if(wrapper->options, [](const ast::Option& option) {
    return option.name == "language" || option.name == "as";
  });
  wrapper->body.push_back(std::move(query));
  wrapper->has_body = wrapper->returns_expression = true;
  return wrapper;
}

}  // namespace helios::compute
