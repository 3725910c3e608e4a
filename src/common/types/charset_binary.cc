// Texts inside binary values, in the encoding of a client. The binary forms of arrays and
// composites name the type of what they hold, so that they can be taken apart without the catalog's
// columns. Those of ranges do not; of the built-in ones none has texts.

#include "common/base/codec.h"
#include "common/types/charset.h"
#include "common/types/type_lookup.h"

namespace helios {
namespace {

constexpr int32_t kDimensionsMax = 6;
constexpr int kDepthMax = 100;

class Recoder {
 public:
  Recoder(const Charset& charset, Recoding recoding, const TypeLookup* lookup)
      : charset_(charset), recoding_(recoding), lookup_(lookup) {}

  Status Recode(Oid type, std::string_view value, std::string* out, int depth = 0) const {
    const TypeLookup::UserType* user = nullptr;
    if (FindType(type) == nullptr && lookup_ != nullptr) user = lookup_->FindUserType(type);
    if (user != nullptr && user->kind == TypeLookup::UserKind::kDomain && depth < kDepthMax) {
      return Recode(user->base.oid, value, out, depth + 1);
    }
    if (IsText(type, user)) {
      return recoding_ == Recoding::kEncode ? charset_.Encode(value, out)
                                            : charset_.Decode(value, out);
    }
    const bool is_composite = type == type_oid::kRecord ||
                              (user != nullptr && user->kind == TypeLookup::UserKind::kComposite);
    const size_t begin = out->size();
    bool is_whole = false;
    if (depth < kDepthMax && is_composite) {
      HELIOS_TRY(is_whole, Composite(value, out, depth));
    } else if (depth < kDepthMax && user != nullptr && user->kind == TypeLookup::UserKind::kRange) {
      const RangeType range = user->range;
      HELIOS_TRY(is_whole, type == range.range ? Parts(range.subtype, 1, value, out, depth)
                                               : Parts(range.range, 4, value, out, depth));
    } else if (depth < kDepthMax && ElementTypeOf(type, lookup_) != kInvalidOid) {
      HELIOS_TRY(is_whole, Array(value, out, depth));
    }
    if (!is_whole) {
      out->resize(begin);
      out->append(value);
    }
    return Status::Ok();
  }

 private:
  static bool IsText(Oid type, const TypeLookup::UserType* user) {
    if (user != nullptr) return user->kind == TypeLookup::UserKind::kEnum;
    switch (type) {
      case type_oid::kText:
      case type_oid::kVarchar:
      case type_oid::kBpchar:
      case type_oid::kName:
      case type_oid::kUnknown:
      case type_oid::kCstring:
      case type_oid::kRefcursor:
      case type_oid::kJson:
      // The version before the text is ASCII.
      case type_oid::kJsonb:
      case type_oid::kJsonpath:
      case type_oid::kLtree:
      case type_oid::kLquery:
      case type_oid::kLtxtquery:
        return true;
      default:
        return false;
    }
  }

  // Takes a fixed part as it is; false when there is too little.
  static bool Take(std::string_view* rest, size_t byte_count, std::string* out) {
    if (rest->size() < byte_count) return false;
    out->append(rest->substr(0, byte_count));
    rest->remove_prefix(byte_count);
    return true;
  }

  // A length and so many bytes; -1: NULL.
  Result<bool> Counted(Oid type, std::string_view* rest, std::string* out, int depth) const {
    if (rest->size() < 4) return false;
    const auto length = LoadBigEndian<int32_t>(rest->data());
    if (length < 0) return Take(rest, 4, out);
    rest->remove_prefix(4);
    if (rest->size() < static_cast<size_t>(length)) return false;
    const size_t length_at = out->size();
    out->append(4, '\0');
    HELIOS_TRY(Recode(type, rest->substr(0, static_cast<size_t>(length)), out, depth + 1));
    StoreBigEndian(out->data() + length_at, static_cast<int32_t>(out->size() - length_at - 4));
    rest->remove_prefix(static_cast<size_t>(length));
    return true;
  }

  // Dimensions, a flag, the type, size and lower bound of each dimension, the elements.
  Result<bool> Array(std::string_view rest, std::string* out, int depth) const {
    if (rest.size() < 12) return false;
    const auto dimensions = LoadBigEndian<int32_t>(rest.data());
    const auto element = LoadBigEndian<Oid>(rest.data() + 8);
    if (dimensions < 0 || dimensions > kDimensionsMax) return false;
    if (!Take(&rest, 12 + static_cast<size_t>(dimensions) * 8, out)) return false;
    while (!rest.empty()) {
      HELIOS_TRY(const bool is_whole, Counted(element, &rest, out, depth));
      if (!is_whole) return false;
    }
    return true;
  }

  // Behind a header: the bounds of a range, or the ranges of a multirange.
  Result<bool> Parts(Oid type, size_t header_bytes, std::string_view rest, std::string* out,
                     int depth) const {
    if (!Take(&rest, header_bytes, out)) return false;
    while (!rest.empty()) {
      HELIOS_TRY(const bool is_whole, Counted(type, &rest, out, depth));
      if (!is_whole) return false;
    }
    return true;
  }

  // A count, and of each field its type and value.
  Result<bool> Composite(std::string_view rest, std::string* out, int depth) const {
    if (!Take(&rest, 4, out)) return false;
    while (!rest.empty()) {
      if (rest.size() < 4) return false;
      const auto type = LoadBigEndian<Oid>(rest.data());
      if (!Take(&rest, 4, out)) return false;
      HELIOS_TRY(const bool is_whole, Counted(type, &rest, out, depth));
      if (!is_whole) return false;
    }
    return true;
  }

  const Charset& charset_;
  const Recoding recoding_;
  const TypeLookup* const lookup_;
};

}  // namespace

Status RecodeBinary(const Charset& charset, Recoding recoding, Oid type, std::string_view value,
                    const TypeLookup* lookup, std::string* out) {
  return Recoder(charset, recoding, lookup).Recode(type, value, out);
}

}  // namespace helios
