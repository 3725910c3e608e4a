helios_module(NAME common/expr
              DEPS common/base common/distance common/sys common/types common/textsearch
              LIBS re2 icui18n icuuc icudata z)

# Hot loops are vectorised in release builds.
set_source_files_properties(
  functions/arithmetic.cc functions/comparison.cc functions/aggregate_numbers.cc
  functions/aggregate_values.cc internal/number_steps.cc
  PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
# Bitwise operators on conditions, so that their loops have no branches; Clang suspects a slip.
target_compile_options(helios_common_expr PRIVATE "$<$<CXX_COMPILER_ID:Clang>:-Wno-bitwise-instead-of-logical>")
