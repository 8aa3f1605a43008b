hippocrypt_library(base_sqlite COLD sqlite LIBS base PRIVATE PkgConfig::SQLITE)
hippocrypt_library(base VECTORIZED gemm/matrix_packing.cpp HOT . LIBS OpenSSL::Crypto Threads::Threads PRIVATE Eigen3::Eigen OpenMP::OpenMP_CXX)

# One translation unit per instruction set; what it may contain is explained in gemm_kernels.hpp.
hippocrypt_kernels(gemm/gemm gemm/gemm_int16 gemm/gemm_int8)
if(HIPPOCRYPT_SANITIZE)
  # Eigen's inner loops take minutes to compile with sanitizers and show nothing of ours.
  foreach(kernel portable avx2 avx512 neon)
    set_property(SOURCE gemm/gemm_${kernel}.cpp APPEND PROPERTY COMPILE_OPTIONS -fno-sanitize=all -O1)
  endforeach()
endif()
