#pragma once

#include <memory>
#include <string>

#include "cdc/publisher/output_plugin.h"
#include "common/catalog/type_lookup.h"

namespace helios::publisher {

// Writes values and the names of their types as the plugin's session shows them.
//
// Thread safety: none. Lifetime: the context outlives it.
class ValueWriter {
 public:
  explicit ValueWriter(const PluginContext& context) : context_(context), format_(context.format) {
    Refresh();
  }

  // Takes over the types of users as they are now. Once for each transaction is enough.
  void Refresh();
  const catalog::Snapshot& snapshot() const { return lookup_->snapshot(); }
  const TypeLookup* lookup() const { return lookup_.get(); }

  // Requires, like the next: the value is not NULL.
  Result<std::string> Text(const Value& value) const;
  Result<std::string> Binary(const Value& value) const;
  std::string TypeName(SqlType type) const;
  // A time of the change log, as a timestamptz.
  std::string Time(int64_t time_us) const;

 private:
  const PluginContext& context_;
  TextFormat format_;
  std::unique_ptr<catalog::CatalogTypeLookup> lookup_;
};

// Whether the text of the type's values is a number, or NaN or an infinity.
bool IsNumberType(Oid type);

// Whether an update has left out the value at this position.
bool IsUnchanged(const compute::Change& change, size_t position);
// Whether a client needs the old row to find the row that has changed.
bool NeedsOldRow(const compute::Change& change);

}  // namespace helios::publisher
