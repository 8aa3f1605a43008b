# Programs of their own: the first replaces the allocation functions, the second says which devices count.
hippocrypt_test(crypto_wiping_test SOURCES wiping_test.cpp LIBS crypto_client)
hippocrypt_test(crypto_gpu_test SOURCES gpu_device_test.cpp failing_opencl.cpp LIBS crypto_gpu ${CMAKE_DL_LIBS})
hippocrypt_test(crypto_statistical_test COMPUTES SOURCES statistical_test.cpp LIBS crypto_client LABELS statistical)
hippocrypt_test(crypto_test COMPUTES SOURCES . LIBS crypto_client crypto_server TIMEOUT 600)
# A machine with AVX2 alone would otherwise never compute hints with doubles.
add_test(NAME HintsTest.WithDoubles COMMAND crypto_test --gtest_filter=HintsTest.*)
set_tests_properties(HintsTest.WithDoubles PROPERTIES ENVIRONMENT HIPPOCRYPT_KERNEL=portable LABELS unit)
