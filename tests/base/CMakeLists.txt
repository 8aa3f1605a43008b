# Its own program, as it replaces the global operators new and delete.
hippocrypt_test(base_allocation_meter_test SOURCES allocation_meter_test.cpp ../support/allocation_meter.cpp LIBS base)
hippocrypt_test(base_test SOURCES . LIBS base)
