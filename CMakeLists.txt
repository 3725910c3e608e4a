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

# One line a module, lowest level first (docs/architecture.md).
foreach(module base ann/distance sys types textsearch files pl catalog expr kv ann rpc telemetry placement pgclient hub hidb column raft txn
               sql exec storage meta session ddl publisher compute dialect/pg dialect/mysql dialect/warehouse
               dialect/tsql dialect/oracle dialect/all subscriber
               protocol/common protocol/testing protocol/pg protocol/mysql protocol/http protocol/gateway
               protocol/console protocol/databricks protocol/pinecone protocol/snowflake
               protocol/any protocol/drda protocol/oracle protocol/tds
               shell importer archive backup cluster router server/demo server)
  if(EXISTS "${CMAKE_SOURCE_DIR}/src/${module}/CMakeLists.txt")
    add_subdirectory("src/${module}")
  endif()
endforeach()
add_subdirectory(bench/ann)
add_subdirectory(bench/compression)
add_subdirectory(test/sim)
