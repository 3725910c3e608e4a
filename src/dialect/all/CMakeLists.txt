if(HELIOS_DIALECTS)
  helios_module(NAME dialect/all DEPS expr sql dialect/pg dialect/mysql
                WITHOUT no_dialects.cc register_for_tests.cc TEST_DEPS storage)
else()
  helios_module(NAME dialect/all DEPS expr sql dialect/pg WITHOUT dialects.cc register_for_tests.cc)
endif()
add_library(helios_registered_dialects OBJECT EXCLUDE_FROM_ALL register_for_tests.cc)
target_link_libraries(helios_registered_dialects PUBLIC helios_dialect_all)
