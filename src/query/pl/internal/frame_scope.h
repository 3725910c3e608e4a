// The variables of a call, as queries see them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "query/pl/host.h"
#include "query/pl/internal/frame.h"

namespace helios::pl {

class FrameScope : public Scope {
 public:
  // Adds to `prepared` what the answers rest on.
  FrameScope(const Frame& frame, uint32_t names, PreparedQuery* prepared)
      : frame_(frame), names_(names), prepared_(prepared) {}

  Result<std::optional<Reference>> Find(std::span<const std::string> names) const override;
  std::optional<Reference> FindParameter(int number) const override;
  NameConflict conflict() const override { return frame_.tree_.conflict; }
  bool sees_overloads() const override { return frame_.tree_.sees_overloads; }
  Oid collation() const override { return frame_.tree_.signature.collation; }

 private:
  Reference Refer(VariableId variable, size_t name_count) const;

  const Frame& frame_;
  const uint32_t names_;
  PreparedQuery* const prepared_;
};

// What a query of EXECUTE sees: its parameters.
class ParameterScope : public Scope {
 public:
  ParameterScope(std::span<const Value> values, bool sees_overloads)
      : values_(values), sees_overloads_(sees_overloads) {}

  bool sees_overloads() const override { return sees_overloads_; }

  Result<std::optional<Reference>> Find(std::span<const std::string>) const override {
    return std::optional<Reference>();
  }
  std::optional<Reference> FindParameter(int number) const override;
  NameConflict conflict() const override { return NameConflict::kColumn; }

 private:
  const std::span<const Value> values_;
  const bool sees_overloads_;
};

}  // namespace helios::pl
