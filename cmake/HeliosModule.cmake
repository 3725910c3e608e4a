# helios_module(NAME raft DEPS base sys [LIBS RocksDB::rocksdb] [SOURCES a.cc])
#
# A static library from every .cc of the calling folder (and its internal/ and other sub-folders),
# linked with the modules in DEPS and the outside libraries in LIBS and nothing else. `*_test.cc`
# become one GoogleTest binary, `*_fuzz.cc` a libFuzzer binary each (with HELIOS_FUZZ), `*_bench.cc`
# a Google Benchmark binary each. Every header compiles by itself (target `headers`).
#
# LIBS are private: a third-party header stays behind its module's own interface.
add_custom_target(headers)

function(helios_module)
  cmake_parse_arguments(ARG "" "NAME"
                        "DEPS;LIBS;SOURCES;TEST_LIBS;TEST_DEPS" ${ARGN})
  string(REPLACE "/" "_" target "helios_${ARG_NAME}")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cc")
  file(GLOB_RECURSE headers CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.h")
  # A sub-folder with a CMakeLists.txt of its own is a module of its own.
  file(GLOB_RECURSE nested CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*/CMakeLists.txt")
  foreach(inner ${nested})
    get_filename_component(inner "${inner}" DIRECTORY)
    list(FILTER sources EXCLUDE REGEX "^${inner}/")
    list(FILTER headers EXCLUDE REGEX "^${inner}/")
  endforeach()
  set(tests ${sources})
  set(fuzzers ${sources})
  set(benches ${sources})
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  list(FILTER fuzzers INCLUDE REGEX "_fuzz\\.cc$")
  list(FILTER benches INCLUDE REGEX "_bench\\.cc$")
  list(FILTER sources EXCLUDE REGEX "(_test|_fuzz|_bench)\\.cc$")
  list(FILTER sources EXCLUDE REGEX "/main\\.cc$")
  helios_batch(sources "${ARG_NAME}" library)
  helios_batch(tests "${ARG_NAME}" test)

  set(dependencies "")
  foreach(dep ${ARG_DEPS})
    string(REPLACE "/" "_" dep "helios_${dep}")
    list(APPEND dependencies "${dep}")
  endforeach()

  if(NOT sources)  # A module of tests and their fixtures.
    set(sources ${headers})
  endif()
  add_library(${target} STATIC ${sources})
  target_include_directories(${target} PUBLIC "${CMAKE_SOURCE_DIR}/src")
  target_link_libraries(${target} PUBLIC ${dependencies} PRIVATE ${ARG_LIBS})
  target_precompile_headers(${target} REUSE_FROM helios_precompiled)
  set_target_properties(${target} PROPERTIES LINKER_LANGUAGE CXX)

  # Each header by itself: a one-line source per header, never linked.
  set(probes "")
  foreach(header ${headers})
    file(RELATIVE_PATH relative "${CMAKE_SOURCE_DIR}/src" "${header}")
    string(REPLACE "/" "_" probe "${relative}")
    set(probe_file "${CMAKE_BINARY_DIR}/headers/${probe}.cc")
    file(GENERATE OUTPUT "${probe_file}" CONTENT "#include \"${relative}\"\n")
    list(APPEND probes "${probe_file}")
  endforeach()
  if(probes)
    add_library(${target}_headers OBJECT EXCLUDE_FROM_ALL ${probes})
    target_include_directories(${target}_headers PRIVATE "${CMAKE_SOURCE_DIR}/src")
    target_link_libraries(${target}_headers PRIVATE ${dependencies} ${ARG_LIBS})
    add_dependencies(headers ${target}_headers)
  endif()

  if(tests)
    set(test_dependencies "")
    foreach(dep ${ARG_TEST_DEPS})
      string(REPLACE "/" "_" dep "helios_${dep}")
      list(APPEND test_dependencies "${dep}")
    endforeach()
    add_executable(${target}_test ${tests})
    target_link_libraries(${target}_test PRIVATE ${target} ${test_dependencies} ${ARG_LIBS}
                                                 ${ARG_TEST_LIBS} GTest::gmock GTest::gtest_main)
    target_precompile_headers(${target}_test REUSE_FROM helios_precompiled_test)
    target_compile_options(${target}_test PRIVATE ${HELIOS_TEST_OPTIONS})
    add_test(NAME ${target} COMMAND ${target}_test)
  endif()
  if(HELIOS_FUZZ)
    foreach(fuzzer ${fuzzers})
      get_filename_component(name "${fuzzer}" NAME_WE)
      add_executable(${name} "${fuzzer}")
      target_link_libraries(${name} PRIVATE ${target} ${ARG_LIBS})
      target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    endforeach()
  endif()
  if(benches AND NOT HELIOS_SANITIZE)
    find_package(benchmark REQUIRED)
    foreach(bench ${benches})
      get_filename_component(name "${bench}" NAME_WE)
      add_executable(${name} EXCLUDE_FROM_ALL "${bench}")
      target_link_libraries(${name} PRIVATE ${target} ${ARG_LIBS} benchmark::benchmark_main)
    endforeach()
  endif()
endfunction()

# helios_messages(helios_hidb_messages catalog commits)
#
# A library from the calling folder's catalog.proto and commits.proto. The messages are made while
# CMake configures: the linter wants them before anything is built. They are a library of their own,
# since generated code minds neither our warnings nor our rules.
function(helios_messages target)
  find_package(Protobuf REQUIRED)
  set(messages_dir "${CMAKE_CURRENT_BINARY_DIR}/messages")
  file(MAKE_DIRECTORY "${messages_dir}")
  set(protos "")
  set(generated "")
  set(is_old FALSE)
  foreach(name ${ARGN})
    set(proto "${CMAKE_CURRENT_SOURCE_DIR}/${name}.proto")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${proto}")
    list(APPEND protos "${proto}")
    list(APPEND generated "${messages_dir}/${name}.pb.cc")
    if("${proto}" IS_NEWER_THAN "${messages_dir}/${name}.pb.h")
      set(is_old TRUE)
    endif()
  endforeach()
  # All at once: they include each other.
  if(is_old)
    execute_process(COMMAND "${Protobuf_PROTOC_EXECUTABLE}" "--cpp_out=${messages_dir}"
                            "--proto_path=${CMAKE_CURRENT_SOURCE_DIR}" ${protos}
                    COMMAND_ERROR_IS_FATAL ANY)
  endif()
  add_library(${target} STATIC ${generated})
  target_include_directories(${target} SYSTEM PUBLIC "${messages_dir}")
  target_link_libraries(${target} PUBLIC protobuf::libprotobuf-lite)
  target_compile_options(${target} PRIVATE -w)
endfunction()
