set(roles federation_aggregator federation_client federation_server)
# Its own program, as it replaces the global operators new and delete.
hippocrypt_test(federation_simulation_test COMPUTES
  SOURCES rounds_simulation_test.cpp simulator ../support/allocation_meter.cpp
  LIBS ${roles} LABELS unit federation)
hippocrypt_test(federation_network_test
  SOURCES budget_forecast_test.cpp link_traffic_test.cpp
          report/reported_budgets_test.cpp served_models_test.cpp server_device_test.cpp session
  LIBS ${roles} LABELS unit federation network)
hippocrypt_test(federation_test SOURCES . LIBS ${roles} LABELS unit federation)
