// The numbers and words that Oracle's clients know for the engine's errors.
#pragma once

#include <cstdint>
#include <string_view>

namespace helios::sql::dialect::oracle {

struct KnownError {
  std::string_view sqlstate;
  int32_t number = 0;
  std::string_view text;
};

// Of errors that Oracle has no number for. Applications raise their own from 20000 to 20999.
inline constexpr int32_t kOtherError = 29800;

inline constexpr KnownError kKnownErrors[] = {
    {"08006", 3113, "end-of-file on communication channel"},
    {"08P01", 3106, "fatal two-task communication protocol error"},
    {"0A000", 3001, "unimplemented feature"},
    {"20000", 6592, "CASE not found while executing CASE statement"},
    {"21000", 1427, "single-row subquery returns more than one row"},
    {"22001", 12899, "value too large for column"},
    {"22003", 1438, "value larger than specified precision allowed for this column"},
    {"22004", 6502, "PL/SQL: numeric or value error"},
    {"22007", 1861, "literal does not match format string"},
    {"22008", 1847, "date or time is out of range"},
    {"2200H", 8004, "sequence exceeds its limit"},
    {"22012", 1476, "divisor is equal to zero"},
    {"2201B", 12725, "invalid regular expression"},
    {"2201E", 1428, "argument is out of range"},
    {"2201F", 1428, "argument is out of range"},
    {"22021", 29275, "partial multibyte character"},
    {"22023", 1428, "argument is out of range"},
    {"22P02", 1722, "invalid number"},
    {"23001", 2292, "integrity constraint violated - child record found"},
    {"23502", 1400, "cannot insert NULL"},
    {"23503", 2291, "integrity constraint violated - parent key not found"},
    {"23505", 1, "unique constraint violated"},
    {"23514", 2290, "check constraint violated"},
    {"24000", 1001, "invalid cursor"},
    {"25001", 1453, "SET TRANSACTION must be first statement of transaction"},
    {"25006", 1456,
     "may not perform insert/delete/update operation inside a READ ONLY transaction"},
    {"25P03", 2396, "exceeded maximum idle time, please connect again"},
    {"28000", 1017, "invalid username/password; logon denied"},
    {"28P01", 1017, "invalid username/password; logon denied"},
    {"2BP01", 2449, "other objects depend on this one"},
    {"2F005", 6503, "PL/SQL: Function returned without value"},
    {"34000", 1001, "invalid cursor"},
    {"3B001", 1086, "savepoint never established in this session or is invalid"},
    {"3D000", 12514, "service is not known"},
    {"3F000", 1918, "user does not exist"},
    {"40001", 8177, "can't serialize access for this transaction"},
    {"40003", 25408, "can not safely replay call"},
    {"40P01", 60, "deadlock detected while waiting for resource"},
    {"42501", 1031, "insufficient privileges"},
    {"42601", 900, "invalid SQL statement"},
    {"42622", 972, "identifier is too long"},
    {"42701", 957, "duplicate column name"},
    {"42702", 918, "column ambiguously defined"},
    {"42703", 904, "invalid identifier"},
    {"42704", 4043, "object does not exist"},
    {"42710", 955, "name is already used by an existing object"},
    {"42723", 955, "name is already used by an existing object"},
    {"42803", 979, "not a GROUP BY expression"},
    {"42804", 932, "inconsistent datatypes"},
    {"42809", 1702, "the object is of the wrong kind"},
    {"42830", 2270, "no matching unique or primary key for this column-list"},
    {"42846", 932, "inconsistent datatypes"},
    {"42883", 904, "invalid identifier"},
    {"428C9", 32795, "cannot insert into a generated always identity column"},
    {"42P01", 942, "table or view does not exist"},
    {"42P02", 1008, "not all variables bound"},
    {"42P06", 1920, "user name conflicts with another user or role name"},
    {"42P07", 955, "name is already used by an existing object"},
    {"44000", 1402, "view WITH CHECK OPTION where-clause violation"},
    {"53100", 1653, "unable to extend table"},
    {"53200", 4030, "out of process memory"},
    {"53300", 18, "maximum number of sessions exceeded"},
    {"54001", 36, "maximum number of recursive SQL levels exceeded"},
    {"55006", 54, "resource busy and acquire with NOWAIT specified or timeout expired"},
    {"55P03", 54, "resource busy and acquire with NOWAIT specified or timeout expired"},
    {"57014", 1013, "user requested cancel of current operation"},
    {"57P01", 28, "your session has been killed"},
    {"57P02", 1089, "immediate shutdown or close in progress"},
    {"57P03", 1033, "initialization or shutdown in progress"},
    {"57P05", 2396, "exceeded maximum idle time, please connect again"},
    {"P0002", 1403, "no data found"},
    {"P0003", 1422, "exact fetch returns more than requested number of rows"},
    {"XX000", 600, "internal error code"},
};

}  // namespace helios::sql::dialect::oracle
