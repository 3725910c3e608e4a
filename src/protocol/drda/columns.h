// How columns and parameters are described to clients.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "protocol/drda/dss.h"
#include "protocol/drda/values.h"
#include "query/session/result.h"

namespace helios::protocol::drda {

// What a client has said of itself at its login.
struct ClientForm {
  ByteOrder order = ByteOrder::kBig;
  // It has asked for SQLAM 10 or later, as pydrda does. Else it reads level 7, as Derby's client.
  // Such a client gets longer descriptions, and each row whole and with its large objects inside.
  bool is_newer = false;
};

enum class ParameterMode : uint8_t { kNone = 0, kIn = 1, kInOut = 2, kOut = 4 };

struct Column {
  std::string name;  // As clients see it, as are the next two.
  std::string table;
  std::string schema;
  WireType type = WireType::kText;
  bool is_padded = false;  // It is a CHAR.
  // The type has no bound of its own. So the first rows choose a decimal's scale, and whether a
  // text travels as a large object.
  bool is_open = false;
  bool is_identity = false;
  ParameterMode mode = ParameterMode::kNone;
  uint32_t length = 0;  // In bytes or characters; of a decimal, in digits.
  uint32_t scale = 0;

  bool is_large() const { return type == WireType::kClob || type == WireType::kBlob; }
};

// Types that DB2 lacks are texts.
Column ColumnOf(const compute::FieldDescription& field);
Column ParameterOf(Oid type, const ClientForm& form);

// What SQLDARD has behind its SQLCA, and all of SQLCINRD.
std::string EncodeDescription(std::span<const Column> columns, const ClientForm& form);
// QRYDSC and FDODSC: how the values of a row travel. Each may be NULL.
std::string EncodeRowLayout(std::span<const Column> columns);
// Further columns need a second triplet in that layout.
inline constexpr size_t kColumnsInTripletMax = 84;

}  // namespace helios::protocol::drda
