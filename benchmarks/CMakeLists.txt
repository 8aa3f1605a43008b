# One program, hippocrypt-bench; scripts/bench builds and runs it. Peers that are not installed are
# left out, and the program says so.
find_package(dnnl CONFIG QUIET)
pkg_check_modules(OPENBLAS IMPORTED_TARGET openblas)

# terminology.py runs this small program.
hippocrypt_sources(sources codes)
add_executable(match-terms EXCLUDE_FROM_ALL ${sources})
target_link_libraries(match-terms PRIVATE hippocrypt_options task)

# encoder_speed.py runs this one.
hippocrypt_sources(sources peak)
add_executable(int8-peak EXCLUDE_FROM_ALL ${sources})
target_link_libraries(int8-peak PRIVATE hippocrypt_options base)

hippocrypt_sources(sources accounts)
add_executable(account-time EXCLUDE_FROM_ALL ${sources})
target_link_libraries(account-time PRIVATE hippocrypt_options federation_client)

hippocrypt_sources(sources .)
add_executable(hippocrypt-bench ${sources})
target_link_libraries(hippocrypt-bench PRIVATE hippocrypt_options federation_client federation_server OpenMP::OpenMP_CXX)
hippocrypt_paths(hippocrypt-bench)
if(OPENBLAS_FOUND)
  target_link_libraries(hippocrypt-bench PRIVATE PkgConfig::OPENBLAS)
  set_property(SOURCE plain_products.cpp APPEND PROPERTY COMPILE_DEFINITIONS HIPPOCRYPT_HAVE_OPENBLAS)
else()
  message(STATUS "OpenBLAS not found: the benchmarks leave the comparison with sgemm out")
endif()
if(dnnl_FOUND)
  target_link_libraries(hippocrypt-bench PRIVATE DNNL::dnnl)
  # oneDNN's threads come from our static OpenMP runtime, of which only the parts that we call are linked. With the
  # shared runtime's barrier they would not wait for each other.
  target_link_options(hippocrypt-bench PRIVATE LINKER:--undefined=GOMP_barrier)
  set_property(SOURCE onednn_products.cpp APPEND PROPERTY COMPILE_DEFINITIONS HIPPOCRYPT_HAVE_ONEDNN)
else()
  message(STATUS "oneDNN not found: the benchmarks leave the comparison with u8s8s32 and bf16 out")
endif()
