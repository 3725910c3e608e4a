# The library helios_pg_grammar: PostgreSQL's scanner and grammar, from libpg_query's C source in its
# makers' crate. The source is unpacked while CMake configures, because the linter wants the headers.
set(grammar_version 18.1.0)
set(grammar_sha256 457bfe74085c505ecaf5468416450969e2e52a66d26bc1a4b2f6944a2daee73f)
set(grammar_dir "${CMAKE_BINARY_DIR}/pg_query-${grammar_version}/libpg_query")

if(NOT EXISTS "${grammar_dir}/unpacked")
  set(cargo_home "$ENV{HOME}/.cargo")
  if(DEFINED ENV{CARGO_HOME})
    set(cargo_home "$ENV{CARGO_HOME}")
  endif()
  set(crate_pattern "${cargo_home}/registry/cache/*/pg_query-${grammar_version}.crate")
  file(GLOB crates "${crate_pattern}")
  if(NOT crates)  # This downloads the one crate, without those that it depends on.
    execute_process(COMMAND "${CARGO}" info "pg_query@${grammar_version}" OUTPUT_QUIET
                    COMMAND_ERROR_IS_FATAL ANY)
    file(GLOB crates "${crate_pattern}")
  endif()
  list(GET crates 0 crate)
  file(SHA256 "${crate}" found_sha256)
  if(NOT found_sha256 STREQUAL grammar_sha256)
    message(FATAL_ERROR "${crate} has the checksum ${found_sha256}, not ${grammar_sha256}.")
  endif()
  file(ARCHIVE_EXTRACT INPUT "${crate}" DESTINATION "${CMAKE_BINARY_DIR}")
  file(TOUCH "${grammar_dir}/unpacked")
endif()

file(GLOB grammar_sources "${grammar_dir}/src/postgres/*.c")
list(FILTER grammar_sources EXCLUDE REGEX "plpgsql")
add_library(helios_pg_grammar STATIC ${grammar_sources} "${grammar_dir}/src/pg_query.c"
            "${grammar_dir}/src/pg_query_outfuncs_json.c")
target_include_directories(helios_pg_grammar SYSTEM
                           PUBLIC "${grammar_dir}" "${grammar_dir}/src/postgres/include"
                           PRIVATE "${grammar_dir}/src/include" "${grammar_dir}/vendor")
target_compile_options(helios_pg_grammar PRIVATE
                       -w -fno-strict-aliasing -fwrapv -fvisibility=hidden -fno-sanitize=undefined)
# Only tests print trees.
set_source_files_properties("${grammar_dir}/src/pg_query_outfuncs_json.c" PROPERTIES COMPILE_OPTIONS -O0)
# query/sql/parser/internal/grammar.cc says which words are keywords, and how long a name may be.
set_property(SOURCE "${grammar_dir}/src/postgres/src_backend_parser_scan.c"
                    "${grammar_dir}/src/postgres/src_backend_parser_parser.c"
             PROPERTY COMPILE_DEFINITIONS ScanKeywordLookup=HeliosFindKeyword
                      truncate_identifier=HeliosCutName downcase_truncate_identifier=HeliosFoldName)
