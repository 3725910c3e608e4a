add_executable(helios_sim bank.cc cluster.cc crashing_store.cc fibers.cc ledger.cc main.cc members.cc
                          moving_table.cc network.cc several_groups.cc)
target_include_directories(helios_sim PRIVATE "${CMAKE_SOURCE_DIR}")
helios_compile_as(helios_sim library common/types)
target_link_libraries(helios_sim PRIVATE helios_hidb_messages helios_cluster_router helios_storage_node)
