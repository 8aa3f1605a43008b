hippocrypt_library(crypto_core
  VECTORIZED core/sampler.cpp
  HOT core lwe/core tfhe/core
  LIBS base)
hippocrypt_library(crypto_client
  VECTORIZED client/exact_check.cpp client/rough_check.cpp client/tile_cipher.cpp lwe/client/lwe_secret.cpp
  HOT client lwe/client tfhe/client
  LIBS crypto_core)

find_package(OpenCL REQUIRED)
hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/opencl_source.cpp crypto/server/gpu/opencl_device.hpp
  hippocrypt::crypto opencl_source ${CMAKE_CURRENT_SOURCE_DIR}/server/gpu/product.cl)
hippocrypt_library(crypto_gpu
  HOT server/gpu ${CMAKE_CURRENT_BINARY_DIR}/opencl_source.cpp
  LIBS crypto_server PRIVATE OpenCL::OpenCL)
hippocrypt_library(crypto_server
  HOT server lwe/server tfhe/server
  LIBS crypto_core PRIVATE OpenMP::OpenMP_CXX)
# Loops for the vectoriser, each file with block sizes of its own.
set_source_files_properties(server/exact_double.cpp server/hints.cpp server/other_widths.cpp lwe/server/lwe_product.cpp
  PROPERTIES COMPILE_OPTIONS -O3)

# One translation unit per instruction set; what it may contain is explained in core/lane_transform.inl.
hippocrypt_kernels(core/lane_transform client/tile_kernels server/limb tfhe/server/kernels)
