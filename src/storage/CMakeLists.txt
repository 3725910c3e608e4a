# Its loops over marks are vectorised.
set_source_files_properties(segments/filter_steps.cc PROPERTIES COMPILE_OPTIONS
                                                                "$<$<CONFIG:Release>:-O3>")
helios_module(NAME storage DEPS base ann/distance sys types ann expr kv hidb raft column txn)
