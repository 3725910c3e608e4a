# GCC 12's own header of AVX-512 leaves registers undefined on purpose, and GCC 12 warns of it.
set_source_files_properties(internal/kernels_avx512.cc PROPERTIES COMPILE_OPTIONS
                            "-Wno-uninitialized")
helios_module(NAME common/distance
              DEPS common/base
              TEST_DEPS common/sys)
