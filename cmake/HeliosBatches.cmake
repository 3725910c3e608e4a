# Compiles several sources of a module as one, which takes a fraction of the time from nothing. Editors
# and linters want a command for each source: the presets for them go without.
option(HELIOS_BATCHES "Compile sources in batches" OFF)
set(HELIOS_BATCH_LINES 10000 CACHE STRING "Larger batches shorten a build from nothing, smaller ones that after an edit")

set(helios_batches "${CMAKE_BINARY_DIR}/batches")
if(HELIOS_BATCHES)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  execute_process(COMMAND "${Python3_EXECUTABLE}" "${CMAKE_SOURCE_DIR}/cmake/batch_sources.py"
                          "${CMAKE_SOURCE_DIR}/src" "${helios_batches}" "${helios_cold_list}" ${HELIOS_BATCH_LINES}
                  COMMAND_ERROR_IS_FATAL ANY)
  # GCC takes an included source for a header, whose classes must not hold types of one source.
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>)
endif()

# Replaces the sources in the list LIST_NAME that the batches of a module and kind include.
function(helios_batch list_name module kind)
  if(NOT HELIOS_BATCHES)
    return()
  endif()
  file(GLOB batches "${helios_batches}/${module}/${kind}-*.cc")
  foreach(batch ${batches})
    file(STRINGS "${batch}" included REGEX "^#include")
    list(TRANSFORM included REPLACE "#include \"(.+)\"" "${CMAKE_SOURCE_DIR}/src/\\1")
    list(REMOVE_ITEM ${list_name} ${included})
  endforeach()
  set(${list_name} ${${list_name}} ${batches} PARENT_SCOPE)
endfunction()
