# Boost's networking is compiled once, not in every source that includes it. Beast masks messages byte by byte
# without -O3.
add_library(boost_network INTERFACE)
target_compile_definitions(boost_network INTERFACE BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION)
target_link_libraries(boost_network INTERFACE OpenSSL::SSL)
if("${HIPPOCRYPT_SANITIZE}" MATCHES "thread")
  # The sanitizer does not know fences; with one thread a context they guard nothing.
  target_compile_definitions(boost_network INTERFACE BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()
set(boost ${CMAKE_CURRENT_BINARY_DIR}/boost)
file(CONFIGURE OUTPUT ${boost}_mask.cpp CONTENT "#include <utility>\n#include <boost/beast/websocket/detail/mask.ipp>\n")
file(CONFIGURE OUTPUT ${boost}.cpp CONTENT [[
#include <utility>
#include <boost/asio/impl/src.hpp>
#include <boost/asio/ssl/impl/src.hpp>
#define BOOST_BEAST_WEBSOCKET_DETAIL_MASK_IPP
#include <boost/beast/src.hpp>
]])

hippocrypt_library(net VECTORIZED ${boost}_mask.cpp COLD ${boost}.cpp net LIBS base boost_network)

hippocrypt_library(base_sqlite COLD sqlite LIBS base PRIVATE PkgConfig::SQLITE)
hippocrypt_library(base VECTORIZED gemm/matrix_packing.cpp HOT . LIBS OpenSSL::Crypto Threads::Threads
  PRIVATE Eigen3::Eigen OpenMP::OpenMP_CXX PkgConfig::UTF8PROC)

# One translation unit per instruction set; what it may contain is explained in gemm_kernels.hpp.
hippocrypt_kernels(gemm/gemm gemm/gemm_int16 gemm/gemm_int8)
if(HIPPOCRYPT_SANITIZE)
  # Eigen's inner loops take minutes to compile with sanitizers and show nothing of ours.
  foreach(kernel portable avx2 avx512 neon)
    set_property(SOURCE gemm/gemm_${kernel}.cpp APPEND PROPERTY COMPILE_OPTIONS -fno-sanitize=all -O1)
  endforeach()
endif()
