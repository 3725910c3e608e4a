helios_module(NAME tools/console
              DEPS common/base common/sys common/types query/sql protocol/http protocol/gateway
              TEST_DEPS protocol/testing)

file(GLOB_RECURSE web_files CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/web/*")
set(web_source "${CMAKE_CURRENT_BINARY_DIR}/web_files.cc")
add_custom_command(OUTPUT "${web_source}"
                   COMMAND "${CMAKE_COMMAND}" "-DFROM=${CMAKE_CURRENT_SOURCE_DIR}/web"
                           "-DTO=${web_source}" -P "${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake"
                   DEPENDS ${web_files} embed.cmake VERBATIM)
target_sources(helios_tools_console PRIVATE "${web_source}")
