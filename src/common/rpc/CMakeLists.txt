# Only the headers: the library is loaded when it is first needed.
find_path(FABRIC_INCLUDE_DIR rdma/fabric.h REQUIRED)
helios_module(NAME common/rpc
              DEPS common/base common/sys)

# With the server's allocator: the C library's would ask the kernel for each large frame.
if(TARGET transport_bench)
  find_package(mimalloc REQUIRED)
  target_link_options(transport_bench PRIVATE -Wl,--no-as-needed)
  target_link_libraries(transport_bench PRIVATE mimalloc)
endif()
