// Types as PostgreSQL has them: categories, which type turns into which and how (its parse_coerce.c
// and the chapter "Type Conversion"). What a dialect may decide otherwise, its Rules are asked.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/type_lookup.h"
#include "common/expr/expr.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "query/sql/resolve/rules.h"

namespace helios::sql::binder {

using expr::CastContext;
using expr::ExprPtr;

// Error(code) at a location in the statement (characters from 0; -1 unknown).
inline int PositionOf(int location) { return location < 0 ? 0 : location + 1; }
// Gives an error a position if it has none yet.
Status AtLocation(Status status, int location);

// The types of $1, $2, ... as far as they are known; kUnknown until something decides.
struct ParameterTypes {
  std::vector<Oid> types;
};

// Casts that analysis added and that PostgreSQL shows, by the location of the expression below, and
// whether an explicit cast stands between the two.
struct ShownCast {
  SqlType type;
  std::optional<std::string> text;  // Of a literal, as its type writes it.
};
using ShownCasts = std::map<std::pair<int, bool>, ShownCast>;

// Literals that other sessions may read as something else: '1/2/2020'::date, 'now',
// 'seq'::regclass.
struct SessionLiterals {
  // By location of the literal: a text that means the same value to all sessions.
  std::map<int, std::string> texts;
  // There are others, names that a search path resolves, for which there is no such text.
  bool has_names = false;
  // Those that name an object or have a user's type, by their location and text.
  struct Named {
    Oid type = kInvalidOid;
    Oid object = kInvalidOid;  // The value of a regclass, or of its like.
  };
  std::map<std::pair<int, std::string>, Named> named;

  bool empty() const { return texts.empty() && !has_names; }
};

// What a domain asks of its values.
struct DomainConditions {
  std::vector<expr::CastExpr::DomainCondition> list;
  bool has_session_literals = false;
};

// Thread safety: none. Lifetime: the lookup, format, parameters and rules outlive it.
class TypeRules {
 public:
  TypeRules(const catalog::CatalogTypeLookup* lookup, const TextFormat* format,
            ParameterTypes* parameters, const Rules& rules)
      : lookup_(lookup), format_(format), parameters_(parameters), rules_(&rules) {}

  // Those of what is being bound. Text of the catalog keeps PostgreSQL's: a view means the same to
  // all dialects.
  const Rules& rules() const { return names_are_granted_ ? *stored_rules_ : *rules_; }
  // Those of what the statement itself says. Never null.
  const Rules*& written_rules() { return rules_; }
  // Those of the catalog's text. Only a view may have others than PostgreSQL's. Never null.
  const Rules*& stored_rules() { return stored_rules_; }

  // Binds what a domain asks of its values. Without it casts to domains check nothing.
  void set_domain_binder(std::function<Result<DomainConditions>(const catalog::UserType&)> binder) {
    bind_domain_ = std::move(binder);
  }

  TypeCategory Category(Oid type) const;
  bool IsPreferred(Oid type) const;
  Oid BaseType(Oid type) const;          // Through domains.
  SqlType BaseType(SqlType type) const;  // The typmod of a domain is its definition's.
  Oid Element(Oid type) const;           // kInvalidOid: not an array.
  Oid ArrayOf(Oid type) const;           // kInvalidOid: none.
  bool IsArray(Oid type) const { return Element(BaseType(type)) != kInvalidOid; }
  bool IsEnum(Oid type) const;
  bool IsDomain(Oid type) const;
  bool IsComposite(Oid type) const;
  std::string Name(Oid type) const { return Name(SqlType{type, -1}); }
  std::string Name(SqlType type) const { return FormatType(type, lookup_); }
  // Whether what the extension brings can be used; what comes with none always can.
  bool HasExtension(std::string_view extension) const {
    return extension.empty() || lookup_->snapshot().FindExtension(extension) != nullptr;
  }
  PhysicalType Physical(Oid type) const { return PhysicalTypeOf(type, lookup_); }
  // Sets Expr::physical for types that only the catalog knows.
  ExprPtr Typed(ExprPtr expr) const;

  bool IsBinaryCoercible(Oid source, Oid target) const;
  enum class Path : uint8_t { kNone, kRelabel, kFunction, kArray, kText, kEnum };
  Path FindPath(Oid source, Oid target, CastContext context, const expr::Cast** cast) const;
  bool CanCoerce(Oid source, Oid target, CastContext context) const;

  // Casts without checks of context beyond `context`; `location` is the cast's. Null result: there
  // is no such cast (the caller words the error). Resolves unknown literals and parameters.
  Result<ExprPtr> TryCoerce(ExprPtr expr, SqlType target, CastContext context, int location);
  // As TryCoerce; 42846 "cannot cast type a to b" when impossible.
  Result<ExprPtr> Cast(ExprPtr expr, SqlType target, int location);
  // To the type of a function's argument or the like, implicitly; the caller knows that it is
  // possible.
  Result<ExprPtr> CoerceArgument(ExprPtr expr, Oid target);
  // Of a value that was read as its type, from text or JSON: the same, once it has passed the
  // conditions of its domain, and its elements and fields those of theirs. The expression itself
  // when there are none.
  Result<ExprPtr> AskDomains(ExprPtr value);
  // For INSERT, UPDATE: Rules::Assign.
  Result<ExprPtr> CoerceAssignment(ExprPtr expr, SqlType target, std::string_view column,
                                   int location);
  // For WHERE and the like: Rules::Condition.
  Result<ExprPtr> CoerceBoolean(ExprPtr expr, std::string_view construct);
  Result<ExprPtr> CoerceInt8(ExprPtr expr, std::string_view construct);
  // A literal or parameter whose type nothing decides is text.
  Result<ExprPtr> ResolveUnknown(ExprPtr expr);

  // Rules::CommonType.
  Result<Oid> CommonType(std::span<const ExprPtr> exprs, std::string_view context) const;
  Result<Oid> CommonType(std::span<const SqlType> types, std::span<const int> locations,
                         std::string_view context) const;
  Result<ExprPtr> CoerceToCommon(ExprPtr expr, Oid type, std::string_view context);
  // The typmod of all when they agree, else -1.
  static int32_t CommonTypmod(std::span<const ExprPtr> exprs, Oid type);

  // The type named; 42704.
  const catalog::CatalogTypeLookup* lookup() const { return lookup_; }
  const TextFormat& format() const { return *format_; }
  ParameterTypes& parameters() { return *parameters_; }

  // Of a stored definition: who uses it need not be allowed to name what it names, since whoever
  // made it was. It decides about rules(), too.
  bool& names_are_granted() { return names_are_granted_; }

  // Where to note casts; null: nowhere.
  ShownCasts*& shown_casts() { return shown_casts_; }
  // Where to note literals that depend on the session; null: nowhere.
  SessionLiterals*& session_literals() { return session_literals_; }

  // Equality and order of a type, user types included; null when there is none.
  const expr::Operator* Equality(Oid type) const;
  const expr::Operator* Less(Oid type) const;

 private:
  // Of a composite: whether `find` finds something for the type of each field.
  bool EachFieldHas(const expr::Operator* (TypeRules::*find)(Oid) const, Oid type) const;
  Result<ExprPtr> CoerceUnknownConstant(const expr::ConstantExpr& constant, SqlType target,
                                        CastContext context, int location);
  Result<ExprPtr> ComputeNow(ExprPtr literal) const;
  Result<Value> ParseConstant(SqlType type, std::string_view text) const;
  Result<ExprPtr> CoerceParameter(ExprPtr expr, SqlType target, int location);
  Result<ExprPtr> CoerceToDomain(ExprPtr expr, SqlType target, CastContext context, int location);
  Result<ExprPtr> AskElements(ExprPtr array, Oid element_type);
  Result<ExprPtr> AskFields(ExprPtr row, const std::vector<SqlType>& field_types);
  Result<ExprPtr> CoerceRow(ExprPtr expr, SqlType target, CastContext context, int location);
  Result<ExprPtr> ConvertByPath(ExprPtr expr, SqlType target, Path path, const expr::Cast* cast,
                                CastContext context);
  ExprPtr ApplyTypmodTo(ExprPtr expr, SqlType target, CastContext context);
  void NoteConstant(const Value& value, int location, CastContext context);
  void NoteSessionLiteral(const Value& value, std::string_view text, int location);
  void NoteCast(const expr::Expr& operand, Oid target, CastContext context);

  const catalog::CatalogTypeLookup* lookup_;
  const TextFormat* format_;
  ParameterTypes* parameters_;
  const Rules* rules_;
  const Rules* stored_rules_ = &PostgreSqlRules();
  ShownCasts* shown_casts_ = nullptr;
  SessionLiterals* session_literals_ = nullptr;
  bool names_are_granted_ = false;
  std::function<Result<DomainConditions>(const catalog::UserType&)> bind_domain_;
};

}  // namespace helios::sql::binder
