# The sources that cold_sources.txt names form a library of their own in each module.
set(helios_cold_list "${CMAKE_SOURCE_DIR}/cmake/cold_sources.txt")
if(HELIOS_SANITIZE)
  set(helios_cold_list "${CMAKE_SOURCE_DIR}/cmake/cold_sources_sanitized.txt")
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${helios_cold_list}")
file(STRINGS "${helios_cold_list}" helios_cold_patterns REGEX "^[^#]")

# Moves the cold ones from the list SOURCES_NAME into the list COLD_NAME.
function(helios_take_cold sources_name cold_name)
  string(REPLACE "${CMAKE_SOURCE_DIR}/src/" "" relative "${${sources_name}}")
  set(taken "")
  foreach(pattern ${helios_cold_patterns})
    if(pattern MATCHES "^!(.*)")
      list(FILTER taken EXCLUDE REGEX "^${CMAKE_MATCH_1}")
    else()
      set(matches ${relative})
      list(FILTER matches INCLUDE REGEX "^${pattern}")
      list(APPEND taken ${matches})
    endif()
  endforeach()
  list(TRANSFORM taken PREPEND "${CMAKE_SOURCE_DIR}/src/")
  list(REMOVE_ITEM ${sources_name} "" ${taken})
  set(${sources_name} "${${sources_name}}" PARENT_SCOPE)
  set(${cold_name} "${taken}" PARENT_SCOPE)
endfunction()

# Of the copies of an inline function or a template, mold keeps the one whose library is named first.
# This names the optimised libraries first, so that hot code never calls a cold copy.
function(helios_prefer_optimised_code program)
  get_property(libraries GLOBAL PROPERTY HELIOS_OPTIMISED_LIBRARIES)
  list(REMOVE_ITEM libraries helios_protocol_testing)
  target_link_libraries(${program} PRIVATE ${libraries})
endfunction()
