# Never installed: whoever has its seed knows every secret of its runs.
hippocrypt_program(hippocrypt-testing SOURCES main.cpp LIBS cli_hospital aggregator_process server_process)
hippocrypt_sources(seeded seeded_entropy.cpp)
add_library(seeded_entropy MODULE ${seeded})
target_link_libraries(seeded_entropy PRIVATE hippocrypt_options ${CMAKE_DL_LIBS})

hippocrypt_test(federation_crash_test SOURCES federation_crash_test.cpp RUNS hippocrypt-testing
  LIBS cli_hospital LABELS slow federation TIMEOUT 600)
hippocrypt_test(network_test SOURCES .
  RUNS hippocrypt hippocrypt-aggregator hippocrypt-server
       hippocrypt-testing
  LIBS cli_hospital LABELS slow network TIMEOUT 1800)

add_test(NAME Federation.RandomEvents
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/random_events.py ${PROJECT_BINARY_DIR} --seconds 20)
set_tests_properties(Federation.RandomEvents PROPERTIES LABELS "slow;network" TIMEOUT 600)
add_test(NAME Federation.Environments
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/environments_test.py $<TARGET_FILE_DIR:hippocrypt>)
set_tests_properties(Federation.Environments PROPERTIES LABELS "slow;network" TIMEOUT 900)
