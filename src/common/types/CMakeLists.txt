find_package(date REQUIRED)
helios_module(NAME common/types
              DEPS common/base common/distance
              LIBS date::date-tz icuuc icudata xml2)

find_package(LibXml2 REQUIRED)
set_source_files_properties(xml_document.cc
                            PROPERTIES COMPILE_OPTIONS "-isystem${LIBXML2_INCLUDE_DIR}")
