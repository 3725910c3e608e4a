# The libraries that are written in Rust.
find_program(CARGO cargo REQUIRED)
set(cargo_version_min 1.85)
execute_process(COMMAND "${CARGO}" --version OUTPUT_VARIABLE cargo_version)
string(REGEX MATCH "[0-9]+\\.[0-9]+" cargo_version "${cargo_version}")
if(cargo_version VERSION_LESS cargo_version_min)
  message(FATAL_ERROR "cargo ${cargo_version} is too old: ${cargo_version_min} is needed. "
                      "Debian 12 has it in the package cargo-web.")
endif()

# helios_rust_library(helios_raft internal/core.h)
#
# The library helios_raft_core from the crate in the calling folder's core/. Rust brings its standard
# library, and mathematical functions under the names of the C library's, which give other answers.
# So all is hidden in one object, but for the functions helios_raft_* that the header declares.
function(helios_rust_library crate header)
  set(archive "${CMAKE_CURRENT_BINARY_DIR}/rust/lib${crate}.a")
  set(object "${CMAKE_CURRENT_BINARY_DIR}/rust/${crate}.o")
  file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/core/src/*.rs")
  file(STRINGS "${header}" names REGEX "${crate}_[a-z_]+\\(")
  list(TRANSFORM names REPLACE ".*(${crate}_[a-z_]+)\\(.*" "-Wl,--undefined=\\1")
  add_custom_command(
    OUTPUT "${object}"
    COMMAND "${CMAKE_SOURCE_DIR}/cmake/cargo.sh" "${CARGO}" "${CMAKE_CURRENT_SOURCE_DIR}/core" "${archive}"
    COMMAND "${CMAKE_C_COMPILER}" -r -nostdlib -fuse-ld=bfd -Wl,--gc-sections ${names} -o "${object}" "${archive}"
    # An archiver with LLVM's plugin would fail to read the bitcode that is joined here.
    COMMAND "${CMAKE_OBJCOPY}" --remove-section=.llvmbc --remove-section=.llvmcmd
            --wildcard --keep-global-symbol=${crate}_* "${object}"
    DEPENDS ${sources} core/Cargo.toml core/Cargo.lock "${header}"
    COMMENT "Building the Rust library ${crate}"
    VERBATIM)
  add_library(${crate}_core STATIC "${object}")
  set_target_properties(${crate}_core PROPERTIES LINKER_LANGUAGE C)
endfunction()
