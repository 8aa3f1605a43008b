hippocrypt_test(net_http_test SOURCES http_server_test.cpp metrics_page_test.cpp router_test.cpp
  LIBS net LABELS unit federation)
hippocrypt_test(net_socket_test
  SOURCES link/bad_line_test.cpp link/hostile_peer_test.cpp link/hostile_stranger_test.cpp link/link_test.cpp
          link/reach_test.cpp link/tls_stream_test.cpp
  LIBS net LABELS network)
hippocrypt_test(net_test SOURCES . LIBS net LABELS unit network)
