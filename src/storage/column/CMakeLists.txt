helios_module(NAME storage/column
              DEPS common/base common/types
              LIBS lz4 zstd
              TEST_DEPS common/sys)
# GCC 12 vectorises every loop only from -O3 on, and these loops are what scans and loads wait for.
set_source_files_properties(internal/bit_packing.cc internal/integer_stream.cc
                            internal/fixed_page.cc internal/page_reader.cc internal/integer_encoder.cc
                            PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
