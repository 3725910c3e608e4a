# Its loops over marks are vectorised.
set_source_files_properties(segments/filter_steps.cc PROPERTIES COMPILE_OPTIONS
                                                                "$<$<CONFIG:Release>:-O3>")
helios_module(NAME storage/node
              DEPS common/base common/distance common/sys common/types storage/ann common/expr
                   common/textsearch storage/kv storage_api cluster/raft storage/column storage/txn)
# The longest of the unit tests, which ctest therefore starts first.
set_tests_properties(helios_storage_node PROPERTIES COST 10000)
