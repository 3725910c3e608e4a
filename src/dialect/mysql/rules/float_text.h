// Floating-point numbers as MySQL writes them: 0.00001, 1e15.
#pragma once

#include <string>

namespace helios {

// With the fewest digits that read back as the same number.
void AppendMySqlDouble(double value, std::string* out);
// With six digits at most.
void AppendMySqlFloat(float value, std::string* out);

}  // namespace helios
