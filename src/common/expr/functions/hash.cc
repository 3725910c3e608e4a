// hashtext() and its kin. Their numbers are PostgreSQL's, by which applications spread rows and
// name advisory locks: Bob Jenkins' lookup3 (2006) over the value's bytes. It takes twelve bytes at
// a time into three words, mixes them after each block and again, more thoroughly, at the end.
//
// Hash partitions are chosen by the same functions, with a seed, and the values of a row combined.

#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "common/base/codec.h"
#include "common/expr/kernel/families.h"
#include "common/expr/partition_functions.h"
#include "common/types/datetime/datetime.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "common/types/uuid.h"

namespace helios::expr {
namespace {

struct Words {
  uint32_t a, b, c;

  Words(size_t byte_count, uint64_t seed)
      : a(0x9e3779b9 + static_cast<uint32_t>(byte_count) + 3923095), b(a), c(a) {
    if (seed == 0) return;
    a += static_cast<uint32_t>(seed >> 32);
    b += static_cast<uint32_t>(seed);
    Mix();
  }

  void Mix() {
    Step(&a, &c, b, 4);
    Step(&b, &a, c, 6);
    Step(&c, &b, a, 8);
    Step(&a, &c, b, 16);
    Step(&b, &a, c, 19);
    Step(&c, &b, a, 4);
  }
  uint64_t Finish() {
    c = (c ^ b) - std::rotl(b, 14);
    a = (a ^ c) - std::rotl(c, 11);
    b = (b ^ a) - std::rotl(a, 25);
    c = (c ^ b) - std::rotl(b, 16);
    a = (a ^ c) - std::rotl(c, 4);
    b = (b ^ a) - std::rotl(a, 14);
    c = (c ^ b) - std::rotl(b, 24);
    return uint64_t{b} << 32 | c;
  }

 private:
  static void Step(uint32_t* x, uint32_t* y, uint32_t z, int bits) {
    *x = (*x - *y) ^ std::rotl(*y, bits);
    *y += z;
  }
};

// The functions of 32 bits answer with the lower half of this, without a seed.
uint64_t HashBytes(std::string_view bytes, uint64_t seed) {
  Words words(bytes.size(), seed);
  uint32_t block[3];
  for (; bytes.size() >= sizeof(block); bytes.remove_prefix(sizeof(block))) {
    std::memcpy(block, bytes.data(), sizeof(block));
    words.a += block[0];
    words.b += block[1];
    words.c += block[2];
    words.Mix();
  }
  // The lowest byte of the third word is not for the rest: the length is there.
  char rest[sizeof(block)] = {};
  bytes.copy(rest, 8);
  if (bytes.size() > 8) bytes.copy(rest + 9, 3, 8);
  std::memcpy(block, rest, sizeof(block));
  words.a += block[0];
  words.b += block[1];
  words.c += block[2];
  return words.Finish();
}

// Equal numbers of all widths agree.
uint64_t HashInteger(int64_t value, uint64_t seed) {
  const auto high = static_cast<uint32_t>(static_cast<uint64_t>(value) >> 32);
  Words words(sizeof(uint32_t), seed);
  words.a += static_cast<uint32_t>(value) ^ (value >= 0 ? high : ~high);
  return words.Finish();
}
uint64_t HashFloat(double value, uint64_t seed) {
  if (value == 0) return seed;  // Of either sign.
  if (std::isnan(value)) value = std::numeric_limits<double>::quiet_NaN();
  return HashBytes({reinterpret_cast<const char*>(&value), sizeof(value)}, seed);
}
uint64_t HashChar(std::string_view value, uint64_t seed) {
  return HashInteger(value.empty() ? 0 : static_cast<signed char>(value[0]), seed);
}
uint64_t HashPadded(std::string_view value, uint64_t seed) {
  return HashBytes(TrimTrailingBlanks(value), seed);
}
uint64_t HashUuid(const Uuid& value, uint64_t seed) {
  return HashBytes({reinterpret_cast<const char*>(value.bytes), sizeof(value.bytes)}, seed);
}
// As intervals compare: a month is 30 days.
uint64_t HashInterval(const Interval& value, uint64_t seed) {
  const int64_t days = int64_t{value.months} * 30 + value.days;
  const auto span = static_cast<uint64_t>(days) * static_cast<uint64_t>(kMicrosPerDay) +
                    static_cast<uint64_t>(value.microseconds);
  return HashInteger(static_cast<int64_t>(span), seed);
}

// The digits in groups of four, as the wire has them behind four fields of two bytes.
uint64_t HashNumeric(const Numeric& value, uint64_t seed) {
  if (!value.is_finite()) return seed;
  if (value.is_zero()) return seed - 1;
  std::string wire;
  value.FormatBinary(&wire);
  const auto weight = LoadBigEndian<int16_t>(wire.data() + 2);
  std::string groups;
  for (size_t at = 8; at < wire.size(); at += 2) {
    const auto group = LoadBigEndian<uint16_t>(wire.data() + at);
    groups.append(reinterpret_cast<const char*>(&group), sizeof(group));
  }
  return HashBytes(groups, seed) ^ static_cast<uint64_t>(int64_t{weight});
}

template <typename T, auto kHash>
int32_t Hash(T value) {
  return static_cast<int32_t>(kHash(value, 0));
}
template <typename T, auto kHash>
int64_t HashSeeded(T value, int64_t seed) {
  return static_cast<int64_t>(kHash(value, static_cast<uint64_t>(seed)));
}

#define HELIOS_HASH(name, type, function)                   \
  {"hash" name, Map<Hash<type, function>>}, {               \
    "hash" name "extended", Map<HashSeeded<type, function>> \
  }

uint64_t HashForPartition(const Vector& value, size_t row, uint64_t seed) {
  switch (value.type().oid) {
    case type_oid::kBool:
      return HashInteger(value.At<uint8_t>(row), seed);
    case type_oid::kInt2:
      return HashInteger(value.At<int16_t>(row), seed);
    case type_oid::kInt4:
    case type_oid::kDate:
      return HashInteger(value.At<int32_t>(row), seed);
    case type_oid::kInt8:
    case type_oid::kTime:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
      return HashInteger(value.At<int64_t>(row), seed);
    case type_oid::kOid:
      return HashInteger(value.At<uint32_t>(row), seed);
    case type_oid::kFloat4:
      return HashFloat(value.At<float>(row), seed);
    case type_oid::kFloat8:
      return HashFloat(value.At<double>(row), seed);
    case type_oid::kNumeric:
      return HashNumeric(Numeric::Decode(value.View(row)), seed);
    case type_oid::kChar:
      return HashChar(value.View(row), seed);
    case type_oid::kBpchar:
      return HashPadded(value.View(row), seed);
    case type_oid::kUuid:
      return HashUuid(value.At<Uuid>(row), seed);
    case type_oid::kInterval:
      return HashInterval(value.At<Interval>(row), seed);
    default:  // Text, and bytes.
      return HashBytes(value.View(row), seed);
  }
}

// (parent's OID, modulus, remainder, VARIADIC values): what a hash partition asks of its rows.
Status SatisfiesHashPartition(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  const Arguments keys = arguments.subspan(3);
  for (const Vector* key : keys) {
    if (HasPartitionHash(key->type().oid)) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("hash partitions by values of type {} are not supported",
                 FormatType(key->type(), nullptr));
  }
  for (size_t row = 0; row < row_count; ++row) {
    if (AnyNull(arguments.first(3), row)) {
      out->Set<uint8_t>(row, 0);
      continue;
    }
    const auto modulus = arguments[1]->At<int32_t>(row);
    const auto remainder = arguments[2]->At<int32_t>(row);
    if (modulus <= 0 || remainder < 0 || remainder >= modulus) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("{}",
                   modulus <= 0
                       ? "modulus for hash partition must be an integer value greater than zero"
                   : remainder < 0
                       ? "remainder for hash partition must be an integer value greater than "
                         "or equal to zero"
                       : "remainder for hash partition must be less than modulus");
    }
    const uint64_t found = PartitionHash(keys, row) % static_cast<uint64_t>(modulus);
    out->Set<uint8_t>(row, found == static_cast<uint64_t>(remainder) ? 1 : 0);
  }
  return Status::Ok();
}

constexpr KernelEntry kKernels[] = {
    {"satisfies_hash_partition", SatisfiesHashPartition},
    HELIOS_HASH("text", std::string_view, HashBytes),
    HELIOS_HASH("name", std::string_view, HashBytes),
    HELIOS_HASH("macaddr", std::string_view, HashBytes),
    HELIOS_HASH("macaddr8", std::string_view, HashBytes),
    HELIOS_HASH("bpchar", std::string_view, HashPadded),
    HELIOS_HASH("char", std::string_view, HashChar),
    HELIOS_HASH("int2", int16_t, HashInteger),
    HELIOS_HASH("int4", int32_t, HashInteger),
    HELIOS_HASH("int8", int64_t, HashInteger),
    HELIOS_HASH("oid", uint32_t, HashInteger),
    HELIOS_HASH("float4", float, HashFloat),
    HELIOS_HASH("float8", double, HashFloat),
    {"uuid_hash", Map<Hash<Uuid, HashUuid>>},
    {"uuid_hash_extended", Map<HashSeeded<Uuid, HashUuid>>},
    {"time_hash", Map<Hash<int64_t, HashInteger>>},
    {"time_hash_extended", Map<HashSeeded<int64_t, HashInteger>>},
    {"timestamp_hash", Map<Hash<int64_t, HashInteger>>},
    {"timestamp_hash_extended", Map<HashSeeded<int64_t, HashInteger>>},
    {"interval_hash", Map<Hash<Interval, HashInterval>>},
    {"interval_hash_extended", Map<HashSeeded<Interval, HashInterval>>},
};

}  // namespace

std::span<const KernelEntry> HashKernels() { return kKernels; }

bool HasPartitionHash(Oid type) {
  switch (type) {
    case type_oid::kBool:
    case type_oid::kInt2:
    case type_oid::kInt4:
    case type_oid::kInt8:
    case type_oid::kDate:
    case type_oid::kTime:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
    case type_oid::kOid:
    case type_oid::kFloat4:
    case type_oid::kFloat8:
    case type_oid::kNumeric:
    case type_oid::kChar:
    case type_oid::kBpchar:
    case type_oid::kUuid:
    case type_oid::kInterval:
    case type_oid::kText:
    case type_oid::kVarchar:
    case type_oid::kName:
    case type_oid::kBytea:
      return true;
    default:
      return false;
  }
}

uint64_t PartitionHash(std::span<const Vector* const> keys, size_t row) {
  constexpr uint64_t kSeed = 0x7a5b22367996dcfd;
  uint64_t hash = 0;
  for (const Vector* key : keys) {
    if (key->IsNull(row)) continue;
    hash ^= HashForPartition(*key, row, kSeed) + 0x49a0f4dd15e5a8e3 + (hash << 54) + (hash >> 7);
  }
  return hash;
}

}  // namespace helios::expr
