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

hippocrypt_library(net VECTORIZED ${boost}_mask.cpp COLD ${boost}.cpp . LIBS base boost_network)
