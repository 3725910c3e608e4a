#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/status.h"

namespace helios {

class CharsetTables;
struct CharsetDefinition;
class TypeLookup;

// An encoding in which clients and files may have their texts, under PostgreSQL's name. Texts
// inside are always UTF-8.
//
// Thread safety: all calls, from any thread. Lifetime: the process.
class Charset {
 public:
  explicit Charset(const CharsetDefinition& definition) : definition_(definition) {}

  // Letters and digits alone count: "ISO-8859-15" and "iso8859_15" are LATIN9. Null: no encoding
  // that is supported.
  static const Charset* Find(std::string_view name);
  // By PostgreSQL's number for it.
  static const Charset* Find(int32_t number);

  std::string_view name() const;
  int32_t number() const;
  // UTF8, and SQL_ASCII, which promises nothing: its bytes are taken for UTF-8.
  bool is_utf8() const;

  // Appends `bytes` as UTF-8. 22021: they are no text of this encoding; 22P05: Unicode has no such
  // character. `out` then has what stood before the fault. With `rest` the bytes at the end may
  // begin a character without ending it; it gets their number.
  Status Decode(std::string_view bytes, std::string* out, size_t* rest = nullptr) const;
  // Appends a text, which must be valid UTF-8, in this encoding. 22P05 when it has no such
  // character.
  Status Encode(std::string_view text, std::string* out) const;
  // The same with question marks for what is missing, for messages that must get through.
  std::string EncodeLossy(std::string_view text) const;

 private:
  const CharsetTables& Tables() const;
  Status DecodeUtf8(std::string_view bytes, std::string* out, size_t* rest) const;
  // Appends the text up to the first character that is missing here; returns where that is.
  size_t EncodeKnown(std::string_view text, std::string* out) const;

  const CharsetDefinition& definition_;
};

enum class Recoding : uint8_t { kDecode, kEncode };

// A value in PostgreSQL's binary form with its texts recoded, also those inside arrays and
// composites. Bytes that are no such form go through as they are: whoever reads them says why.
Status RecodeBinary(const Charset& charset, Recoding recoding, Oid type, std::string_view value,
                    const TypeLookup* lookup, std::string* out);

}  // namespace helios
