find_package(fmt REQUIRED)
find_package(PkgConfig REQUIRED)
helios_module(NAME base LIBS fmt::fmt roaring lz4 zstd z)
# fmt is the one third-party header that base shows: error messages are formatted everywhere.
target_link_libraries(helios_base PUBLIC fmt::fmt)
configure_file(version.cc.in "${CMAKE_CURRENT_BINARY_DIR}/version.cc" @ONLY)
target_sources(helios_base PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/version.cc")
