set(CMAKE_CXX_FLAGS_RELEASE "${HIPPOCRYPT_COLD_FLAGS}")
# One library a role, so that linking shows who knows what: the blind server's links no client code.
hippocrypt_library(actors_common
  HEADERS actor_threads.hpp frame_chunks.hpp interfaces.hpp messages.hpp server_directory.hpp
  PUBLIC hippocrypt::base hippocrypt::federation_common CAF::core)
hippocrypt_library(actors_observer
  HEADERS observer.hpp
  PUBLIC hippocrypt::actors_common hippocrypt::federation_report)
hippocrypt_library(actors_server
  HEADERS blind_server.hpp
  SOURCES blind_server.cpp
  PUBLIC hippocrypt::actors_common hippocrypt::protocol_server)
hippocrypt_library(actors_hospital
  HEADERS caf_transport.hpp hospital_client.hpp hospital_spec.hpp hospital_worker.hpp simulated_link.hpp
  SOURCES caf_transport.cpp hospital_client.cpp hospital_spec.cpp hospital_worker.cpp simulated_link.cpp
  PUBLIC hippocrypt::actors_common hippocrypt::federation_client hippocrypt::federation_session
  PRIVATE hippocrypt::actors_observer)
# Each of these names its own actor Self.
set_source_files_properties(hospital_client.cpp hospital_worker.cpp simulated_link.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
hippocrypt_library(actors_aggregator
  HEADERS aggregator_spec.hpp fedavg_aggregator.hpp secure_terms.hpp
  SOURCES aggregator_spec.cpp fedavg_aggregator.cpp secure_terms.cpp
  PUBLIC hippocrypt::actors_common hippocrypt::federation_aggregator hippocrypt::model_core hippocrypt::secagg_common
  PRIVATE hippocrypt::actors_observer hippocrypt::federation_adapter hippocrypt::federation_strategies hippocrypt::secagg_aggregator)
hippocrypt_library(actors_run
  HEADERS run_folder.hpp run_observer.hpp
  SOURCES run_folder.cpp run_observer.cpp
  PUBLIC hippocrypt::actors_observer hippocrypt::federation_aggregator hippocrypt::model_core
  PRIVATE hippocrypt::federation_adapter hippocrypt::model_files)
hippocrypt_library(actors_simulation
  HEADERS process_memory.hpp simulation.hpp
  SOURCES process_memory.cpp secure_federation.cpp simulated_federation.cpp simulation.cpp simulation_start.cpp
  PUBLIC hippocrypt::actors_run
  PRIVATE hippocrypt::actors_server hippocrypt::actors_hospital hippocrypt::actors_aggregator
          hippocrypt::federation_server hippocrypt::protocol_in_process hippocrypt::secagg_aggregator nlohmann_json::nlohmann_json fmt::fmt)
add_subdirectory(gateways)
add_subdirectory(processes)
