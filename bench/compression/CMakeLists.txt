# What bench/compression measures; `make bench-compression` builds it.
add_executable(segment_bench EXCLUDE_FROM_ALL segment_bench.cc)
target_link_libraries(segment_bench PRIVATE helios_storage_column)
