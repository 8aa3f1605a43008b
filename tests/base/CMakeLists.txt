# Its own program, as it replaces the global operators new and delete.
hippocrypt_test(base_allocation_meter_test SOURCES allocation_meter_test.cpp ../support/allocation_meter.cpp LIBS base)
hippocrypt_test(base_test COMPUTES SOURCES . LIBS base)
# Its vectors are wider than the registers, and cross no boundary between translation units.
set_source_files_properties(emulated_int8_kernels.cpp PROPERTIES COMPILE_OPTIONS -Wno-psabi)
