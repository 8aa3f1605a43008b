hippocrypt_sources(odd odd_file_system.cpp)
add_library(odd_file_system MODULE ${odd})
target_link_libraries(odd_file_system PRIVATE hippocrypt_options ${CMAKE_DL_LIBS})

set(shared SOURCES simulate_fixture.cpp LIBS cli_hospital PkgConfig::EXPAT PkgConfig::SQLITE RUNS hippocrypt)
hippocrypt_test(cli_privacy_test ${shared}
  SOURCES account_program_test.cpp audit_program_test.cpp budget_plan_program_test.cpp budget_view_program_test.cpp
          deidentify_program_test.cpp forward_program_test.cpp ledger_program_test.cpp plot_test.cpp
          released_program_test.cpp token_cipher_program_test.cpp
  RUNS seeded_entropy
  LABELS unit privacy)
hippocrypt_test(cli_federation_test ${shared}
  SOURCES compare_program_test.cpp placement_program_test.cpp plan_program_test.cpp
          report_test.cpp runs_program_test.cpp
  LABELS unit federation)
hippocrypt_test(cli_network_test ${shared}
  SOURCES hospital_part_test.cpp preflight_program_test.cpp provision_program_test.cpp
          reported_budgets_program_test.cpp server_page_test.cpp server_program_test.cpp
  LIBS cli_server RUNS hippocrypt-server
  LABELS unit network)
hippocrypt_test(cli_test ${shared} SOURCES . RUNS odd_file_system
  seeded_entropy)
