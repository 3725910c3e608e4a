#include "protocol/mysql/collations.h"

#include <algorithm>

namespace helios::protocol::mysql {
namespace {

struct Range {
  uint16_t first;
  uint16_t last;
  WireCharset charset;
};
// information_schema.COLLATIONS of MySQL 8. Its latin1 is Windows' code page 1252.
constexpr WireCharset kUtf8mb3{33, 3, "UTF8"};
constexpr WireCharset kLatin1{8, 1, "WIN1252"};
constexpr WireCharset kLatin2{9, 1, "LATIN2"};
constexpr WireCharset kWin1250{26, 1, "WIN1250"};
constexpr WireCharset kWin1251{51, 1, "WIN1251"};
constexpr WireCharset kWin1256{57, 1, "WIN1256"};
constexpr WireCharset kWin1257{59, 1, "WIN1257"};
constexpr WireCharset kLatin7{41, 1, "LATIN7"};
constexpr WireCharset kGreek{25, 1, "ISO_8859_7"};
constexpr WireCharset kHebrew{16, 1, "ISO_8859_8"};
constexpr WireCharset kLatin5{30, 1, "LATIN5"};
constexpr WireCharset kBig5{1, 2, "BIG5"};
constexpr WireCharset kKoi8r{7, 1, "KOI8R"};
constexpr WireCharset kKoi8u{22, 1, "KOI8U"};
constexpr WireCharset kEucJp{12, 3, "EUC_JP"};
constexpr WireCharset kSjis{13, 2, "SJIS"};
constexpr WireCharset kEucKr{19, 2, "UHC"};
constexpr WireCharset kGb2312{24, 2, "EUC_CN"};
constexpr WireCharset kGbk{28, 2, "GBK"};
constexpr WireCharset kCp866{36, 1, "WIN866"};
constexpr WireCharset kTis620{18, 1, "WIN874"};
constexpr WireCharset kGb18030{248, 4, "GB18030"};
constexpr WireCharset kBinary{kBinaryCollation, 1, "UTF8"};
constexpr Range kRanges[] = {
    {1, 1, kBig5},      {2, 2, kLatin2},    {5, 5, kLatin1},      {7, 7, kKoi8r},
    {8, 8, kLatin1},    {9, 9, kLatin2},    {12, 12, kEucJp},     {13, 13, kSjis},
    {14, 14, kWin1251}, {15, 15, kLatin1},  {16, 16, kHebrew},    {18, 18, kTis620},
    {19, 19, kEucKr},   {20, 20, kLatin7},  {21, 21, kLatin2},    {22, 22, kKoi8u},
    {23, 23, kWin1251}, {24, 24, kGb2312},  {25, 25, kGreek},     {26, 26, kWin1250},
    {27, 27, kLatin2},  {28, 28, kGbk},     {29, 29, kWin1257},   {30, 30, kLatin5},
    {31, 31, kLatin1},  {33, 33, kUtf8mb3}, {34, 34, kWin1250},   {36, 36, kCp866},
    {41, 42, kLatin7},  {44, 44, kWin1250}, {47, 49, kLatin1},    {50, 52, kWin1251},
    {57, 57, kWin1256}, {58, 59, kWin1257}, {63, 63, kBinary},    {66, 66, kWin1250},
    {67, 67, kWin1256}, {68, 68, kCp866},   {70, 70, kGreek},     {71, 71, kHebrew},
    {74, 74, kKoi8r},   {75, 75, kKoi8u},   {76, 76, kUtf8mb3},   {77, 77, kLatin2},
    {78, 78, kLatin5},  {79, 79, kLatin7},  {83, 83, kUtf8mb3},   {84, 84, kBig5},
    {85, 85, kEucKr},   {86, 86, kGb2312},  {87, 87, kGbk},       {88, 88, kSjis},
    {89, 89, kTis620},  {91, 91, kEucJp},   {94, 94, kLatin1},    {95, 96, kSjis},
    {97, 98, kEucJp},   {99, 99, kWin1250}, {192, 223, kUtf8mb3}, {248, 250, kGb18030},
};

}  // namespace

WireCharset CharsetOfCollation(uint16_t collation) {
  for (const Range& range : kRanges) {
    if (range.first <= collation && collation <= range.last) return range.charset;
  }
  return {};
}

WireCharset CharsetOfEncoding(std::string_view encoding) {
  // UTF-8 has several numbers, of which the widest is the default.
  if (encoding == WireCharset().encoding) return {};
  const auto* const found = std::ranges::find(
      kRanges, encoding, [](const Range& range) { return range.charset.encoding; });
  return found == std::end(kRanges) ? WireCharset() : found->charset;
}

}  // namespace helios::protocol::mysql
