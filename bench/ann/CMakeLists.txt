# What bench/ann measures; `make bench-ann` builds it.
add_library(helios_ann_bench SHARED EXCLUDE_FROM_ALL helios_ann_bench.cc)
target_link_libraries(helios_ann_bench PRIVATE helios_storage_ann)
target_include_directories(helios_ann_bench PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
set_target_properties(helios_ann_bench PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/lib")
