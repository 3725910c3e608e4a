#pragma once

#include "common/expr/function.h"

namespace helios::expr {

class SessionServices;

// (regclass): nextval for the column that the sequence belongs to. Who may insert into the table
// may count, without rights on the sequence. SQL text cannot name it. Lives forever.
const ScalarFunction* NextIdentityValue();

// (regclass, bigint, boolean): the value that a statement gives for such a column, whose numbers go
// on behind it. NULL takes the next number, and 0 does unless the last argument is true. If that is
// NULL, no value takes one. Lives forever.
const ScalarFunction* TakeIdentityValue();

// Tells the session that the rows are about to take a value each, if all name one sequence. It can
// then fetch them at once.
Status AnnounceSequenceValues(SessionServices& session, const Vector& sequences, size_t row_count);

}  // namespace helios::expr
