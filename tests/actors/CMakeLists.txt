hippocrypt_test(actors_network_test SOURCES gateways processes
  LIBS actors_hospital aggregator_process server_process LABELS unit network)
hippocrypt_test(actors_test SOURCES . LIBS actors_hospital LABELS unit federation)
