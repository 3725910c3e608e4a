#pragma once

#include <span>
#include <vector>

#include "common/expr/expr.h"
#include "common/types/type_lookup.h"
#include "fragment.pb.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {

// What is deeper stays with compute: whoever reads or frees an expression recurses over it. That
// holds for each expression, and casts have others within, so many levels of them at most.
inline constexpr int kExpressionDepthMax = 500;
inline constexpr int kExpressionNestingMax = 4;

// The function of this OID, or null. Thread safety: any thread. The result lives forever.
const expr::ScalarFunction* FindFunction(Oid oid);

// Reads expressions of a request. `columns` are those of their input, `parameters` the values that
// came with them. kDataCorrupted for what would not fit together when it is evaluated.
class ExpressionDecoder {
 public:
  ExpressionDecoder(std::span<const TypeForm> columns, std::span<const Value> parameters,
                    const TypeLookup* lookup)
      : columns_(columns), parameters_(parameters), lookup_(lookup) {}

  Result<expr::ExprPtr> Decode(const messages::Expression& expression) const;

 private:
  Result<expr::ExprPtr> DecodeInner(const messages::Expression& expression,
                                    const TypeForm& input) const;
  Result<expr::ExprPtr> MakeNode(const messages::Node& node, const TypeForm& form,
                                 std::span<const expr::ExprPtr> children) const;
  Result<expr::ExprPtr> MakeEquality(const messages::Node::Equality& equality, SqlType type) const;
  Result<expr::ExprPtr> MakeCast(const messages::Node::Cast& cast, SqlType type,
                                 std::span<const expr::ExprPtr> children) const;

  const std::span<const TypeForm> columns_;
  const std::span<const Value> parameters_;
  const TypeLookup* const lookup_;
  int nesting_ = 0;
};

}  // namespace helios::hidb
