# Headers that most sources of a module include, compiled once for all modules of their kind. Every
# source still includes what it uses: the presets debug and lint go without.
#
# In quotes, CMake would write a header's whole path, and no two clones could share ccache's work.
set(helios_headers_base
    <algorithm> <atomic> <charconv> <chrono> <cmath> <deque> <functional> <map> <memory> <mutex>
    <numeric> <optional> <set> <span> <string> <unordered_map> <unordered_set> <variant> <vector>
    <fmt/format.h> <common/base/check.h> <common/base/status.h>)
set(helios_headers_values ${helios_headers_base}
    <common/base/memory.h> <common/types/text_format.h> <common/types/value.h> <common/types/vector.h>)
set(helios_headers_plans ${helios_headers_values}
    <common/catalog/objects.h> <common/catalog/snapshot.h> <common/expr/evaluator.h> <common/expr/function_registry.h>
    <storage_api/storage_service.h> <query/sql/ast/dml.h> <query/sql/ast/expr_forms.h> <query/sql/plan/plan.h>)

set(helios_empty_source "${CMAKE_BINARY_DIR}/precompiled.cc")
file(GENERATE OUTPUT "${helios_empty_source}" CONTENT "")
find_package(fmt REQUIRED)

# A precompiled header serves only code with the same options, so each kind has its own. Those that
# no target asks for are not built.
foreach(kind library cold test)
  foreach(headers base values plans)
    set(target helios_precompiled_${kind}_${headers})
    add_library(${target} OBJECT EXCLUDE_FROM_ALL "${helios_empty_source}")
    target_include_directories(${target} PRIVATE "${CMAKE_SOURCE_DIR}/src")
    target_link_libraries(${target} PRIVATE fmt::fmt)
    target_compile_options(${target} PRIVATE ${helios_options_${kind}})
    target_precompile_headers(${target} PRIVATE ${helios_headers_${headers}})
    if(kind STREQUAL "test")
      target_link_libraries(${target} PRIVATE GTest::gmock)
      target_precompile_headers(${target} PRIVATE <gmock/gmock.h> <gtest/gtest.h>)
    endif()
  endforeach()
endforeach()

# helios_compile_as(helios_query_exec library common/types query/sql)
#
# Gives a target the options of a kind (library, cold or test), and the largest precompiled header
# that fits the modules which it uses.
function(helios_compile_as target kind)
  set(modules ${ARGN})
  if("query/session" IN_LIST modules OR ("query/sql" IN_LIST modules AND "common/expr" IN_LIST modules))
    set(headers plans)
  # Without sanitizers, too few cold ones would share it.
  elseif("common/types" IN_LIST modules AND (HELIOS_SANITIZE OR NOT kind STREQUAL "cold"))
    set(headers values)
  else()
    set(headers base)
  endif()
  target_compile_options(${target} PRIVATE ${helios_options_${kind}})
  target_precompile_headers(${target} REUSE_FROM helios_precompiled_${kind}_${headers})
endfunction()
