#include "query/sql/vector_index.h"

#include <algorithm>
#include <charconv>

#include "common/base/check.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/names.h"
#include "common/catalog/text_search.h"
#include "common/catalog/vector_opclasses.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios::sql {
namespace {

// Where storage has the options of the methods.
struct OptionField {
  std::string_view name;
  uint32_t hidb::VectorIndexOptions::*value;
};
constexpr OptionField kFields[] = {
    {"m", &hidb::VectorIndexOptions::m},
    {"ef_construction", &hidb::VectorIndexOptions::ef_construction},
    {"lists", &hidb::VectorIndexOptions::lists},
};

Result<uint32_t> ParseOption(const catalog::IndexOption& option, std::string_view text) {
  uint32_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (end != text.data() + text.size() || error == std::errc::invalid_argument) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for integer option \"{}\": {}", option.name, text);
  }
  if (error != std::errc() || value < option.minimum || value > option.maximum) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("value {} out of bounds for option \"{}\"", text, option.name)
        .Detail("Valid values are between \"{}\" and \"{}\".", option.minimum, option.maximum);
  }
  return value;
}

Status SetOption(const catalog::Index& index, std::string_view name, std::string_view text,
                 hidb::VectorIndexOptions* options) {
  if (name == catalog::kOnDiskOption) {
    const Result<Value> value = ParseTextValue({type_oid::kBool}, text.empty() ? "on" : text, {});
    if (!value.ok())
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("invalid value for boolean option \"{}\": {}", name, text);
    options->is_on_disk = value->As<uint8_t>() != 0;
    return Status::Ok();
  }
  for (const catalog::IndexOption& option : catalog::MethodOf(index).options) {
    if (option.name != name) continue;
    const auto* const field = std::ranges::find(kFields, name, &OptionField::name);
    HELIOS_CHECK(field != std::end(kFields));
    HELIOS_TRY(options->*field->value, ParseOption(option, text));
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidParameterValue).Message("unrecognized parameter \"{}\"", name);
}

Result<const catalog::VectorOpclass*> OpclassOf(const catalog::Index& index, SqlType column,
                                                const TypeLookup* lookup) {
  const std::string& name = index.keys[0].opclass;
  const catalog::IndexMethod& method = catalog::MethodOf(index);
  const catalog::VectorOpclass* found = catalog::FindVectorOpclass(method, name, column.oid);
  if (found != nullptr) return found;
  const std::string type = FormatType({column.oid, -1}, lookup);
  if (name.empty()) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("data type {} has no default operator class for access method \"{}\"", type,
                 index.method)
        .Hint(
            "You must specify an operator class for the index or define a default operator class "
            "for the data type.");
  }
  for (const catalog::VectorOpclass& other : catalog::VectorOpclasses()) {
    if (other.kind != method.kind || other.name != name) continue;
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("operator class \"{}\" does not accept data type {}", name, type);
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("operator class \"{}\" does not exist for access method \"{}\"", name, index.method);
}

Result<float> ParseFactor(std::string_view name, std::string_view text, float minimum,
                          float maximum) {
  float value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (end != text.data() + text.size() || error != std::errc()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for floating point option \"{}\": {}", name, text);
  }
  if (value >= minimum && value <= maximum) return value;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("value {} out of bounds for option \"{}\"", text, name)
      .Detail("Valid values are between \"{:f}\" and \"{:f}\".", minimum, maximum);
}

Result<Oid> FindTextConfig(const std::vector<std::string>& names,
                           const catalog::CatalogTypeLookup& lookup) {
  return catalog::FindSearchObject(lookup, catalog::ObjectKind::kSearchConfiguration, names);
}

Result<hidb::VectorIndexOptions> TextOptionsOf(const catalog::Index& index, SqlType column,
                                               const catalog::CatalogTypeLookup& lookup) {
  HELIOS_TRY(const catalog::VectorOpclass* opclass, OpclassOf(index, column, &lookup));
  hidb::VectorIndexOptions options{
      .method = hidb::VectorIndexOptions::Method::kBm25, .type = opclass->type, .is_on_disk = true};
  for (const auto& [name, text] : index.options) {
    if (name == "k1") {
      HELIOS_TRY(options.k1, ParseFactor(name, text, 0.1f, 10));
    } else if (name == "b") {
      HELIOS_TRY(options.b, ParseFactor(name, text, 0, 1));
    } else if (name == catalog::kTextConfigOption) {
      HELIOS_TRY(std::vector<std::string> names, catalog::ParseQualifiedName(text));
      if (names.size() == 1) names.emplace(names.begin(), "pg_catalog");
      // One that was dropped is reported by whoever needs it.
      if (const Result<Oid> found = FindTextConfig(names, lookup); found.ok())
        options.configuration = *found;
    } else {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("unrecognized parameter \"{}\"", name);
    }
  }
  return options;
}

}  // namespace

Status QualifyTextConfig(const catalog::CatalogTypeLookup& lookup, catalog::Index* index) {
  if (catalog::MethodOf(*index).kind != catalog::IndexKind::kBm25) return Status::Ok();
  const auto option = index->options.find(catalog::kTextConfigOption);
  if (option == index->options.end()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("a bm25 index needs the parameter text_config")
        .Hint("Add WITH (text_config = 'english'), or another text search configuration.");
  }
  HELIOS_TRY(const std::vector<std::string> names, catalog::ParseQualifiedName(option->second));
  HELIOS_TRY(const Oid oid, FindTextConfig(names, lookup));
  if (oid < kFirstUserOid) return Status::Ok();
  const catalog::Object& own = *lookup.snapshot().Find(oid);
  option->second = QuoteIdentifier(lookup.snapshot().FindSchema(own.schema)->name) + "." +
                   QuoteIdentifier(own.name);
  return Status::Ok();
}

Result<hidb::VectorIndexOptions> VectorOptionsOf(const catalog::Index& index, SqlType column,
                                                 const catalog::CatalogTypeLookup* lookup) {
  if (catalog::MethodOf(index).kind == catalog::IndexKind::kBm25)
    return TextOptionsOf(index, column, *lookup);
  hidb::VectorIndexOptions options;
  const bool is_hnsw = catalog::MethodOf(index).kind == catalog::IndexKind::kHnsw;
  options.method = is_hnsw ? hidb::VectorIndexOptions::Method::kHnsw
                           : hidb::VectorIndexOptions::Method::kIvfflat;
  HELIOS_TRY(const catalog::VectorOpclass* opclass, OpclassOf(index, column, lookup));
  options.type = column.oid;
  options.metric = opclass->metric;
  if (column.typmod < 1) {
    return Error(ErrorCode::kInvalidParameterValue).Message("column does not have dimensions");
  }
  options.dimension_count = static_cast<uint32_t>(column.typmod);
  if (column.oid == type_oid::kBit && options.dimension_count > ann::kBitDimensionsMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("column cannot have more than {} dimensions for {} index", ann::kBitDimensionsMax,
                 index.method);
  }
  for (const auto& [name, text] : index.options) {
    HELIOS_TRY(SetOption(index, name, text, &options));
  }
  if (is_hnsw && options.ef_construction < 2 * options.m) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("ef_construction must be greater than or equal to 2 * m");
  }
  return options;
}

}  // namespace helios::sql
