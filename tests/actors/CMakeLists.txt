hippocrypt_test(actors_network_test SOURCES gateways processes
  LIBS actors_hospital aggregator_process server_process LABELS unit network)
hippocrypt_test(actors_test SOURCES . ${PROJECT_SOURCE_DIR}/benchmarks/round_rig.cpp
  LIBS actors_hospital LABELS unit federation)
