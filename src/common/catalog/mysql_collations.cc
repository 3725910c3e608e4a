#include "common/catalog/mysql_collations.h"

namespace helios::catalog {

namespace {

constexpr MySqlCollation kMySqlCollations[] = {
    {"utf8mb4_0900_ai_ci", "mysql-ai-ci", MySqlCharset::kUtf8mb4, 255},
    {"utf8mb4_0900_as_ci", "mysql-as-ci", MySqlCharset::kUtf8mb4, 305},
    {"utf8mb4_general_ci", "mysql-ai-ci-pad", MySqlCharset::kUtf8mb4, 45},
    {"utf8mb4_unicode_ci", "mysql-ai-ci-pad", MySqlCharset::kUtf8mb4, 224},
    {"utf8mb4_unicode_520_ci", "mysql-ai-ci-pad", MySqlCharset::kUtf8mb4, 246},
    {"sql_latin1_general_cp1_ci_as", "mysql-as-ci-pad", MySqlCharset::kUtf8mb4, 0},
    {"mysql_general_ci", "mysql-weights-general-pad", MySqlCharset::kUtf8mb4, 45,
     "utf8mb4_general_ci"},
    {"utf8mb3_general_ci", "mysql-weights-general-pad", MySqlCharset::kUtf8mb3, 33},
    {"utf8mb3_unicode_ci", "mysql-ai-ci-pad", MySqlCharset::kUtf8mb3, 192},
    {"utf8mb3_unicode_520_ci", "mysql-ai-ci-pad", MySqlCharset::kUtf8mb3, 214},
    {"utf8mb3_bin", "C", MySqlCharset::kUtf8mb3, 83},
    {"latin1_swedish_ci", "mysql-weights-swedish-pad", MySqlCharset::kLatin1, 8},
    {"latin1_general_ci", "mysql-weights-latin1-pad", MySqlCharset::kLatin1, 48},
    {"latin1_general_cs", "mysql-weights-latin1-cs-pad", MySqlCharset::kLatin1, 49},
    {"latin1_bin", "C", MySqlCharset::kLatin1, 47},
    {"ascii_general_ci", "mysql-weights-general-pad", MySqlCharset::kAscii, 11},
    {"ascii_bin", "C", MySqlCharset::kAscii, 65},
    {"mysql_binary", "C", MySqlCharset::kBinary, 63, "binary"},
};

}  // namespace

std::span<const MySqlCollation> MySqlCollations() { return kMySqlCollations; }

const MySqlCollation* FindMySqlCollation(Oid oid) {
  static constexpr MySqlCollation kByBytes = {"C", "C", MySqlCharset::kUtf8mb4, 46, "utf8mb4_bin"};
  if (oid == kCCollation) return &kByBytes;
  const Oid place = oid - kFirstMySqlCollation;
  return place < std::size(kMySqlCollations) ? &kMySqlCollations[place] : nullptr;
}

bool YieldsTo(Oid one, Oid other) {
  const MySqlCollation* const weak = FindMySqlCollation(one);
  const MySqlCollation* const strong = FindMySqlCollation(other);
  if (weak == nullptr || strong == nullptr) return false;
  if (weak->charset != strong->charset) return weak->charset < strong->charset;
  return strong->locale == "C" || (weak->id == strong->id && one > other);
}

bool HasBinaryCharset(Oid collation) {
  const MySqlCollation* const known = FindMySqlCollation(collation);
  return known != nullptr && known->charset == MySqlCharset::kBinary;
}

bool IsCollationOfFormat5(Oid collation) {
  constexpr Oid kFirstOfFormat5 = 15006;
  return collation >= kFirstOfFormat5 && FindMySqlCollation(collation) != nullptr;
}

}  // namespace helios::catalog
