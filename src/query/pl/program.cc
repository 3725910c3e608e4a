#include "query/pl/program.h"

#include "common/types/text.h"
#include "query/pl/internal/parser.h"
#include "query/pl/internal/tree.h"

namespace helios::pl {

Program::Program(std::unique_ptr<const Tree> tree) : tree_(std::move(tree)) {}
Program::~Program() = default;

std::span<const QueryText> Program::queries() const { return tree_->queries; }

Result<std::shared_ptr<const Program>> Parse(std::string_view body, const Signature& signature) {
  if (body.size() > Lexer::kTextBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("body of {} bytes is too long", body.size())
        .Detail("At most {} bytes are allowed.", Lexer::kTextBytesMax);
  }
  HELIOS_TRY(ValidateUtf8(body));
  HELIOS_TRY(std::unique_ptr<const Tree> tree, Parser(body, signature).Run());
  return std::make_shared<const Program>(std::move(tree));
}

}  // namespace helios::pl
