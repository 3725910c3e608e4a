find_library(PQ_LIBRARY pq REQUIRED)
find_path(PQ_INCLUDE libpq-fe.h PATH_SUFFIXES postgresql REQUIRED)
find_library(READLINE_LIBRARY readline REQUIRED)
helios_module(NAME tools/shell
              DEPS common/base
              LIBS ${PQ_LIBRARY} ${READLINE_LIBRARY})
foreach(target helios_tools_shell helios_tools_shell_headers helios_tools_shell_test)
  target_include_directories(${target} PRIVATE "${PQ_INCLUDE}")
endforeach()
