cmake_minimum_required(VERSION 3.25)
project(HeliosDB VERSION 0.2.0 LANGUAGES C CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")
include(HeliosOptions)
include(HeliosModule)

enable_testing()
find_package(GTest REQUIRED)
include(HeliosPrecompiled)
include(HeliosCold)
include(HeliosBatches)
include(HeliosRust)
include(HeliosGrammar)

# A folder with a CMakeLists.txt is a module. tools/check_layers.py has their levels.
file(GLOB_RECURSE modules RELATIVE "${CMAKE_SOURCE_DIR}" CONFIGURE_DEPENDS src/*/CMakeLists.txt)
list(TRANSFORM modules REPLACE "/CMakeLists.txt" "")
if(NOT HELIOS_DIALECTS)
  list(FILTER modules EXCLUDE REGEX "dialect/common|/(mysql|tsql|tds|oracle|db2|drda|snowflake|databricks)")
endif()
list(REMOVE_ITEM modules src/server)
foreach(module ${modules} src/server)  # Last: it names the libraries of all others.
  add_subdirectory("${module}")
endforeach()
add_subdirectory(bench/ann)
add_subdirectory(bench/compression)
add_subdirectory(test/sim)
