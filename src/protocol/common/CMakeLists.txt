helios_module(NAME protocol/common
              DEPS protocol/auth common/base common/sys common/types common/expr
              TEST_DEPS protocol/testing)
target_include_directories(helios_protocol_common PUBLIC "${CMAKE_SOURCE_DIR}/src")
