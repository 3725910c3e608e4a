#include "dialect/mysql/rules/fit.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/ascii.h"
#include "common/catalog/objects.h"
#include "common/types/integer_range.h"
#include "common/types/numeric/numeric.h"
#include "common/types/sized_types.h"
#include "common/types/text.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/rules/datetime_text.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

// Of numeric, bpchar and varchar: PostgreSQL's modifiers count a header too.
constexpr int32_t kModifierHeader = 4;
constexpr char kZeroDate[] = "-infinity";

// How much of the text is a number.
size_t NumberLength(std::string_view text) {
  size_t at = 0;
  const auto take = [&](std::string_view signs) {
    const bool is_there = at < text.size() && signs.find(text[at]) != std::string_view::npos;
    if (is_there) ++at;
    return is_there;
  };
  const auto take_digits = [&] {
    const size_t begin = at;
    while (take("0123456789")) {
    }
    return at > begin;
  };
  take("+-");
  const bool has_whole = take_digits();
  const bool has_fraction = take(".") && take_digits();
  if (!has_whole && !has_fraction) return 0;
  const size_t mantissa = at;
  if (!take("eE")) return mantissa;
  take("+-");
  return take_digits() ? at : mantissa;
}

struct Bounds {
  Numeric first, last;
  int32_t scale = 0;
};

// Nothing: the type takes all numbers.
std::optional<Bounds> BoundsOf(SqlType type) {
  const auto whole = [](__int128 first, __int128 last) {
    return Bounds{Numeric::FromParts(first, 0), Numeric::FromParts(last, 0)};
  };
  if (const IntegerRange* const range = RangeOf(type)) return whole(range->first, range->last);
  if (type == kUnsigned64) return whole(0, UINT64_MAX);
  if (type.oid == t::kBit && type.typmod > 0 && type.typmod < 64) {
    return whole(0, (int64_t{1} << (type.typmod - 1)) * __int128{2} - 1);
  }
  if (type.oid == t::kInt2) return whole(INT16_MIN, INT16_MAX);
  if (type.oid == t::kInt4) return whole(INT32_MIN, INT32_MAX);
  if (type.oid == t::kInt8) return whole(INT64_MIN, INT64_MAX);
  if (const auto own = FloatDigitsOf(type))
    return BoundsOf({t::kNumeric, (own->precision << 16 | own->scale) + kModifierHeader});
  if (type.oid != t::kNumeric || type.typmod < kModifierHeader) return std::nullopt;
  const int32_t digits = (type.typmod - kModifierHeader) >> 16;
  const int32_t scale = (type.typmod - kModifierHeader) & 0x7ff;
  if (scale > digits) return std::nullopt;
  const Result<Numeric> last =
      Numeric::Parse(fmt::format("{}e-{}", std::string(digits, '9'), scale));
  if (!last.ok()) return std::nullopt;
  return Bounds{last->Negate(), *last, scale};
}

class Fitter {
 public:
  Fitter(std::string_view text, SqlType type, std::string_view column, Fitting fitting)
      : text_(text), type_(type), column_(column), fitting_(fitting) {}

  Fitted Number() const;
  Fitted Letters() const;
  Fitted Bytes(const ByteBound& bound) const;
  Result<Fitted> Day(const TextFormat& format) const;
  Fitted Time() const;
  Fitted Unsigned() const {
    const bool is_negative = text_.starts_with('-') && text_ != "-0";
    return is_negative ? Fitted{"0", OutOfRange()} : Fitted{std::string(text_), {}};
  }
  template <typename Labels, typename TextOf = std::identity>
  Fitted Label(const Labels& labels, TextOf text_of = {}) const;
  Fitted Members(const std::vector<std::string>& members) const;

 private:
  Status Condition(std::string_view sqlstate, uint16_t number, std::string_view what) const {
    return Signaled(sqlstate, number, fmt::format("{} for column '{}' at row 1", what, column_));
  }
  Status Truncated() const { return Condition("01000", 1265, "Data truncated"); }
  Status OutOfRange() const {
    return type_.oid == t::kBit ? TooLong() : Condition("22003", 1264, "Out of range value");
  }
  Status TooLong() const {
    return fitting_.is_strict ? Condition("22001", 1406, "Data too long") : Truncated();
  }
  std::string Incorrect(std::string_view kind) const {
    constexpr size_t kShownMax = 128;
    return fmt::format("Incorrect {} value: '{}'", kind,
                       text_.substr(0, Utf8Offset(text_, std::min(kShownMax, Utf8Length(text_)))));
  }

  const std::string_view text_;
  const SqlType type_;
  const std::string_view column_;
  const Fitting fitting_;
};

Fitted Fitter::Number() const {
  const std::string_view text = TrimSpaces(text_);
  const size_t length = NumberLength(text);
  if (length == 0) {
    const char* const kind = type_.oid == t::kNumeric && type_ != kUnsigned64 ? "decimal"
                             : BoundsOf(type_).has_value()                    ? "integer"
                                                                              : "double";
    return {"0", Condition("HY000", 1366, Incorrect(kind))};
  }
  Fitted fitted{std::string(text.substr(0, length)),
                length < text.size() ? Truncated() : Status::Ok()};
  const std::optional<Bounds> bounds = BoundsOf(type_);
  if (!bounds.has_value()) return fitted;
  const Result<Numeric> read = Numeric::Parse(fitted.text);
  Numeric number = read.ok() ? read->Round(bounds->scale) : Numeric::Infinity(text[0] == '-');
  const IntegerRange* const range = RangeOf(type_);
  if (range != nullptr && range->name == "year" && read.ok()) {
    const int64_t year = number.ToInt64().ok() ? *number.ToInt64() : -1;
    if (year > 0 && year < 100) return {std::to_string(YearOfTwoDigits(year)), {}};
    if (year != 0 && (year < 1901 || year > range->last)) return {"0", OutOfRange()};
  }
  if (Numeric::Compare(number, bounds->first) < 0) return {bounds->first.ToString(), OutOfRange()};
  if (Numeric::Compare(number, bounds->last) > 0) return {bounds->last.ToString(), OutOfRange()};
  fitted.text = number.ToString();
  return fitted;
}

Fitted Fitter::Letters() const {
  const auto length = static_cast<size_t>(type_.typmod - kModifierHeader);
  if (type_.typmod < kModifierHeader || Utf8Length(text_) <= length) {
    return {std::string(text_), {}};
  }
  const size_t end = Utf8Offset(text_, length);
  const bool loses_blanks = text_.find_first_not_of(' ', end) == std::string_view::npos;
  return {std::string(text_.substr(0, end)), loses_blanks ? Status::Ok() : TooLong()};
}

Fitted Fitter::Bytes(const ByteBound& bound) const {
  auto end = static_cast<size_t>(bound.bytes_max);
  if (text_.size() <= end) return {std::string(text_), {}};
  while (type_.oid == t::kText && end > 0 && (text_[end] & 0xc0) == 0x80) --end;
  return {std::string(text_.substr(0, end)), TooLong()};
}

Result<Fitted> Fitter::Day(const TextFormat& format) const {
  const bool is_zero =
      text_.starts_with('0') && text_.find_first_not_of("0-:. /") == std::string_view::npos;
  if (is_zero && fitting_.allows_zero_date) return Fitted{kZeroDate, {}};
  const std::optional<MySqlDateTime> read = is_zero ? std::nullopt : ReadMySqlDateTime(text_);
  if (read.has_value() && read->timestamp != kTimestampNegativeInfinity) {
    HELIOS_TRY(std::string text,
               FormatTextValue(Value::Fixed({t::kTimestamp}, read->timestamp), format));
    return Fitted{std::move(text), {}};
  }
  // With its zone, as in 2024-01-31T10:00:00+02:00.
  const bool has_zone = text_.size() > 19 && text_.find_first_of("+-", 19) != text_.npos;
  if (has_zone && ParseTextValue({t::kTimestamptz}, text_, format).ok()) {
    return Fitted{std::string(text_), {}};
  }
  // MySQL would keep it. The zero date in its place would lose the year.
  const bool lacks_part = !is_zero && text_.size() >= 10 &&
                          (text_.substr(4, 4) == "-00-" || text_.substr(7, 3) == "-00");
  if (lacks_part && !fitting_.is_strict && fitting_.allows_zero_date) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a date whose month or day is 0 is not supported: '{}'", text_);
  }
  if (!fitting_.is_strict) return Fitted{kZeroDate, is_zero ? OutOfRange() : Truncated()};
  return Condition("22007", 1292, Incorrect(type_.oid == t::kDate ? "date" : "datetime"));
}

Fitted Fitter::Time() const {
  constexpr int64_t kSecond = 1'000'000, kMost = (839 * 3600 - 1) * kSecond;
  const std::optional<int64_t> read = ReadMySqlTime(text_);
  const Status incorrect = Condition("22007", 1292, Incorrect("time"));
  if (!read.has_value()) return {"00:00:00", fitting_.is_strict ? incorrect : Truncated()};
  const int64_t size = std::min(std::abs(*read), kMost), seconds = size / kSecond;
  return {fmt::format("{}{}:{:02}:{:02}.{:06}", *read < 0 ? "-" : "", seconds / 3600,
                      seconds / 60 % 60, seconds % 60, size % kSecond),
          size == std::abs(*read) ? Status::Ok()
          : fitting_.is_strict    ? incorrect
                                  : OutOfRange()};
}

// By its text in any case, or by its number.
template <typename Labels, typename TextOf>
Fitted Fitter::Label(const Labels& labels, TextOf text_of) const {
  for (const auto& label : labels) {
    const std::string& text = std::invoke(text_of, label);
    if (EqualsIgnoringCase(text, TrimTrailingBlanks(text_))) return {text, {}};
  }
  const Result<int64_t> number = ParseInt64(text_);
  if (!number.ok() || *number < 1 || *number > std::ssize(labels)) return {"", Truncated()};
  return {std::invoke(text_of, labels[*number - 1]), {}};
}

// Each once, and in the order of the type. A number has a bit for each.
Fitted Fitter::Members(const std::vector<std::string>& members) const {
  uint64_t bits = 0;
  bool has_stranger = false;
  for (std::string_view rest = text_; !rest.empty();) {
    const std::string_view name = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(name.size() + 1, rest.size()));
    const auto found = std::ranges::find_if(
        members, [name](const std::string& member) { return EqualsIgnoringCase(member, name); });
    const Result<int64_t> number = ParseInt64(name);
    if (found != members.end()) {
      bits |= uint64_t{1} << ((found - members.begin()) % 64);
    } else if (number.ok() && name == text_) {
      bits = static_cast<uint64_t>(*number);
      has_stranger = members.size() < 64 && bits >> members.size() != 0;
    } else {
      has_stranger = true;
    }
  }
  std::vector<std::string_view> chosen;
  for (size_t i = 0; i < members.size() && i < 64; ++i) {
    if ((bits >> i & 1) != 0) chosen.push_back(members[i]);
  }
  return {fmt::format("{}", fmt::join(chosen, ",")), has_stranger ? Truncated() : Status::Ok()};
}

// Behind a blank a number cannot be taken for a label: 1 is the first one, also beside '1'.
std::string LabelOrNumber(std::string_view text, bool is_number) {
  return fmt::format("{}{}", is_number ? " " : "", text);
}

Result<Fitted> Enforce(Fitted fitted, Fitting fitting) {
  if (fitting.is_strict) HELIOS_TRY(fitted.warning);
  return fitted;
}

}  // namespace

Result<Fitted> FitText(std::string_view text, SqlType type, std::string_view column,
                       Fitting fitting, const catalog::CatalogTypeLookup& lookup,
                       const TextFormat& format) {
  const Fitter fitter(text, type, column, fitting);
  const catalog::UserType* const user = lookup.snapshot().FindUserType(type.oid);
  Fitted fitted;
  if (const std::optional<ByteBound> bound = ByteBoundOf(type)) {
    fitted = fitter.Bytes(*bound);
  } else if (type.oid == t::kVarchar || type.oid == t::kBpchar) {
    fitted = fitter.Letters();
  } else if (type.oid == t::kDate || type.oid == t::kTimestamp || type.oid == t::kTimestamptz) {
    HELIOS_TRY(fitted, fitter.Day(format));
  } else if (type.oid == t::kTime || type.oid == t::kInterval) {
    fitted = fitter.Time();
  } else if (type.oid == t::kBit || (ImplicitDefault(type, lookup) == "0" && user == nullptr)) {
    fitted = fitter.Number();
  } else if (user != nullptr && !user->labels.empty()) {
    fitted = fitter.Label(user->labels, &catalog::EnumLabel::label);
    HELIOS_TRY(fitted.warning);  // An enum has no value for what is no label.
  } else if (const auto members = SetMembersOf(type.oid, lookup); !members.empty()) {
    fitted = fitter.Members(members);
  } else {
    fitted.text = text;
  }
  return Enforce(std::move(fitted), fitting);
}

psm::Restriction OnlyLabels(std::vector<std::string> labels, Fitting fitting) {
  return [labels = std::move(labels), fitting](std::string_view variable, std::string_view text,
                                               bool is_number) {
    const std::string given = LabelOrNumber(text, is_number);
    return Enforce(Fitter(given, {t::kText}, variable, fitting).Label(labels), fitting);
  };
}

psm::Restriction OnlyMembers(std::vector<std::string> members, Fitting fitting) {
  return [members = std::move(members), fitting](std::string_view variable, std::string_view text,
                                                 bool is_number) {
    const std::string given = LabelOrNumber(text, is_number);
    return Enforce(Fitter(given, {t::kText}, variable, fitting).Members(members), fitting);
  };
}

psm::Restriction OnlyUnsigned(Fitting fitting) {
  return [fitting](std::string_view variable, std::string_view text, bool /*is_number*/) {
    return Enforce(Fitter(text, {t::kNumeric}, variable, fitting).Unsigned(), fitting);
  };
}

std::string ImplicitDefault(SqlType type, const catalog::CatalogTypeLookup& lookup) {
  switch (type.oid) {
    case t::kInt2:
    case t::kInt4:
    case t::kInt8:
    case t::kNumeric:
    case t::kFloat4:
    case t::kFloat8:
      return "0";
    case t::kBool:
      return "false";
    case t::kBit:
      return std::string(std::max(type.typmod, 1), '0');
    case t::kDate:
    case t::kTimestamp:
    case t::kTimestamptz:
      return kZeroDate;
    case t::kTime:
    case t::kInterval:
      return "00:00:00";
    case t::kJson:
    case t::kJsonb:
      return "null";
    default:
      const catalog::UserType* const user = lookup.snapshot().FindUserType(type.oid);
      return user == nullptr || user->labels.empty() ? "" : user->labels[0].label;
  }
}

std::vector<std::string> SetMembersOf(Oid type, const catalog::CatalogTypeLookup& lookup) {
  const catalog::UserType* const domain = lookup.snapshot().FindUserType(type);
  return domain == nullptr ? std::vector<std::string>() : domain->set_members;
}

}  // namespace helios::sql::mysql
