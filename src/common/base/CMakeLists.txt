find_package(fmt REQUIRED)
# It specialises a template that the precompiled headers use.
set_source_files_properties(fmt_clang.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
helios_module(NAME common/base
              LIBS fmt::fmt roaring lz4 zstd z)
# fmt is the one third-party header that base shows: error messages are formatted everywhere.
target_link_libraries(helios_common_base PUBLIC fmt::fmt)
configure_file(version.cc.in "${CMAKE_CURRENT_BINARY_DIR}/version.cc" @ONLY)
target_sources(helios_common_base PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/version.cc")
