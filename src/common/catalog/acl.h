#pragma once

#include <cstdint>
#include <vector>

#include "common/types/type.h"

namespace helios::catalog {

// What a role may do with an object; the letters are PostgreSQL's (aclitem).
enum class Privilege : uint16_t {
  kInsert = 1 << 0,      // a
  kSelect = 1 << 1,      // r
  kUpdate = 1 << 2,      // w
  kDelete = 1 << 3,      // d
  kTruncate = 1 << 4,    // D
  kReferences = 1 << 5,  // x
  kTrigger = 1 << 6,     // t
  kExecute = 1 << 7,     // X
  kUsage = 1 << 8,       // U
  kCreate = 1 << 9,      // C
  kTemporary = 1 << 10,  // T
  kConnect = 1 << 11,    // c
  kMaintain = 1 << 14,   // m
};
using PrivilegeMask = uint16_t;

struct AclEntry {
  Oid grantee = kInvalidOid;  // kInvalidOid: PUBLIC.
  Oid grantor = kInvalidOid;
  PrivilegeMask privileges = 0;
  PrivilegeMask grantable = 0;
};
using Acl = std::vector<AclEntry>;

// ALTER DEFAULT PRIVILEGES: what objects that the role makes begin with. PostgreSQL's letters for
// their kind: 'r' tables and views, 'S' sequences, 'f' functions, 'T' types, 'n' schemas.
struct DefaultPrivileges {
  Oid role = kInvalidOid;
  char object_type = 'r';
  Acl acl;
};

}  // namespace helios::catalog
